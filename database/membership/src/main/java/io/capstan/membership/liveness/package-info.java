/// Failure detection: each node has one actor that tracks the state of every other node, for all
/// its replication groups.
///
/// Two failure detectors run side by side ([io.capstan.membership.phi],
/// [io.capstan.membership.swim]). For each peer exactly one of them decides:
///
/// | peer | detector | reason |
/// | --- | --- | --- |
/// | linked: it shares a shard with this node, or the cluster is small | phi accrual, from the heartbeats received | a group needs to know about its own links, including those that work in one direction only |
/// | any other | SWIM with Lifeguard | its cost does not grow with the size of the cluster |
///
/// | state of a linked peer | event | next state | published reason |
/// | --- | --- | --- | --- |
/// | any | a heartbeat arrives, and the peer receives this node's heartbeats | alive | heard again, if it was not alive |
/// | alive | the peer reports that it receives nothing from this node | suspected | one-way link |
/// | alive | silent until phi is 8, and for `suspectAfter` | suspected | silent |
/// | alive, suspected | silent until phi is 16, and for `deadAfter` | dead | silent |
///
/// Invariants: a linked peer is declared dead after at least `deadAfter` of silence during which
/// this node was awake, and at most three times that. Every change of state is published once, with
/// its reason. Only the catalog decides which nodes are peers.
///
/// Chandra, Toueg, "Unreliable Failure Detectors for Reliable Distributed Systems" (1996): within
/// the stated bounds on delay this is an eventually perfect detector. Beyond them it makes
/// mistakes, but the safety of the groups never depends on it.
@NullMarked
package io.capstan.membership.liveness;

import org.jspecify.annotations.NullMarked;
