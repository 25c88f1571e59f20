/// Tests of the basic types.
@NullMarked
package io.capstan.core;

import org.jspecify.annotations.NullMarked;
