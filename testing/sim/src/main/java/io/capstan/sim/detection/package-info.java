/// Compares failure detectors: each one runs with the same nodes, message losses, crashes and
/// pauses.
///
/// This simulation is smaller than [io.capstan.sim.world]: it has no disks, no replicas and no
/// frames, and runs fifty nodes for an hour in seconds. The detectors are the code that real nodes
/// run.
@NullMarked
package io.capstan.sim.detection;

import org.jspecify.annotations.NullMarked;
