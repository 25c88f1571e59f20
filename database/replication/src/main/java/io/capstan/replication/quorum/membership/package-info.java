/// Which replicas of a shard count: the rules for quorums, the steps from one set of members to the
/// next, and what replicas leave behind when they go. Pure functions of the shard's descriptor.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [Quorums] | which replicas are enough for a read or a write, also while members change | Raft thesis 4.3 |
/// | [MembershipTransition] | the next descriptor for a requested change, or why there is none | |
/// | [DepartedReplicas] | markers for the mutations of replicas that are no longer members | |
@NullMarked
package io.capstan.replication.quorum.membership;

import org.jspecify.annotations.NullMarked;
