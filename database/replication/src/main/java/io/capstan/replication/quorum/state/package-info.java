/// The state of one replica that all its parts share.
///
/// | type | subject |
/// | --- | --- |
/// | [QuorumState] | descriptor, policy, liveness of the other members, and the current step |
/// | [MutationLog] | the replica's own log; how mutations get their numbers |
/// | [ClosedTimestamps] | up to which time this replica holds what each member has coordinated |
/// | [StabilityTracker] | which mutations every member holds |
/// | [QuorumMark] | what a test campaign must see |
@NullMarked
package io.capstan.replication.quorum.state;

import org.jspecify.annotations.NullMarked;
