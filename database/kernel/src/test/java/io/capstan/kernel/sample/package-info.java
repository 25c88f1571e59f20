/// Random values from a seed, for property-based tests.
@NullMarked
package io.capstan.kernel.sample;

import org.jspecify.annotations.NullMarked;
