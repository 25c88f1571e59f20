/// The simulated world: one thread, virtual time, real hosts with simulated ports, and clients.
///
/// A node can be paused or crash in the middle of a turn, and this is simulated exactly: a call
/// into one of its ports returns late, after other nodes have made progress, or not at all.
@NullMarked
package io.capstan.sim.world;

import org.jspecify.annotations.NullMarked;
