/// Timestamps and vector clocks.
@NullMarked
package io.capstan.core.time;

import org.jspecify.annotations.NullMarked;
