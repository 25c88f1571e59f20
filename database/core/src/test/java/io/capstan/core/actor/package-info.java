/// Tests of table policies and the guarantees that follow from them.
@NullMarked
package io.capstan.core.actor;

import org.jspecify.annotations.NullMarked;
