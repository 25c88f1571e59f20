/// Judges the health of a node and of its cluster, for `capstan status`, the console and the admin
/// port. The rules do no I/O: their callers collect the reports.
///
/// A node writes its status with `StatusJson`, and others read it as a `NodeReport`; a
/// `ClusterReport` has those of all nodes. `ClusterHealth` decides which replicas keep up.
/// `FaultTolerance` and `StopSafety` follow from that, and `ClusterProblems` says what to repair.
@NullMarked
package io.capstan.server.health;

import org.jspecify.annotations.NullMarked;
