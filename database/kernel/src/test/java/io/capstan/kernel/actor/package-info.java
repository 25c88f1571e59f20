/// Tests of table policies and the guarantees that follow from them.
@NullMarked
package io.capstan.kernel.actor;

import org.jspecify.annotations.NullMarked;
