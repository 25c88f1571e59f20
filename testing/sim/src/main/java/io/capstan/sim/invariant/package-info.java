/// The invariants of every run: those that clients can observe, and those inside the cluster.
///
/// A check never throws. It reports to a collector, which stops the run.
@NullMarked
package io.capstan.sim.invariant;

import org.jspecify.annotations.NullMarked;
