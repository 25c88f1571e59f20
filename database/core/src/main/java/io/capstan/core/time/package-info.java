/// Clocks and timestamps: hybrid, interval, Lamport and vector clocks, and the current time that
/// every step receives.
@NullMarked
package io.capstan.core.time;

import org.jspecify.annotations.NullMarked;
