/// Tests of seeded random numbers.
@NullMarked
package io.capstan.core.random;

import org.jspecify.annotations.NullMarked;
