/// Simulated clients that run transactions, and the check of what they observed.
@NullMarked
package io.capstan.sim.transaction;

import org.jspecify.annotations.NullMarked;
