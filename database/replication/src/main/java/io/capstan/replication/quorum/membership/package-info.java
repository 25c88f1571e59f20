/// Which replicas of a shard count: the rules for quorums, and what replicas leave behind when they
/// go. Pure functions of the shard's descriptor.
///
/// | type | subject | source |
/// | --- | --- | --- |
/// | [Quorums] | which replicas are enough for a read or a write, also while members change | Raft thesis 4.3 |
/// | [DepartedReplicas] | markers for the mutations of replicas that are no longer members | |
@NullMarked
package io.capstan.replication.quorum.membership;

import org.jspecify.annotations.NullMarked;
