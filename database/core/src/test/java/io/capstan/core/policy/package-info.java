/// Tests of table policies and the guarantees that follow from them.
@NullMarked
package io.capstan.core.policy;

import org.jspecify.annotations.NullMarked;
