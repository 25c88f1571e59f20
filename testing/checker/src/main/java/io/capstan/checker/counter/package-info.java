/// Checks histories of a counter: additions, which may be negative, and reads.
@NullMarked
package io.capstan.checker.counter;

import org.jspecify.annotations.NullMarked;
