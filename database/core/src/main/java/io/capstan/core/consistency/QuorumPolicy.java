package io.capstan.core.consistency;

import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.quorum.Replies;
import io.capstan.core.version.Conflict;
import io.capstan.core.version.ConflictRule;
import java.time.Duration;

/// The part of a table's policy that only `replication=quorum` has.
///
/// - `readQuorum`, `writeQuorum`: how many replicas must answer a read or hold a write, unless the
///   request names another number.
/// - `conflict`: how to resolve concurrent writes to one row.
/// - `ttl`: how long a value lives; [Duration#ZERO] means until it is replaced.
/// - `conditional`: every row is a register with its own consensus, so writes may have conditions.
/// - `sloppy`: if replicas are unreachable, spares count for a write in their place.
public record QuorumPolicy(
        ReplicaCount readQuorum,
        ReplicaCount writeQuorum,
        ConflictRule conflict,
        Duration ttl,
        boolean conditional,
        boolean sloppy) {
    /// A policy without conditional writes and without spares.
    public QuorumPolicy(
            ReplicaCount read, ReplicaCount write, ConflictRule conflict, Duration ttl) {
        this(read, write, conflict, ttl, false, false);
    }

    /// @deprecated use [ReplicaCount] and [ConflictRule]
    @Deprecated
    public QuorumPolicy(Replies read, Replies write, Conflict conflict, Duration ttl) {
        this(read, write, conflict, ttl, false, false);
    }

    /// @deprecated use [ReplicaCount] and [ConflictRule]
    @Deprecated
    public QuorumPolicy(
            Replies read,
            Replies write,
            Conflict conflict,
            Duration ttl,
            boolean conditional,
            boolean sloppy) {
        this(
                read.toReplicaCount(),
                write.toReplicaCount(),
                ConflictRule.valueOf(conflict.name()),
                ttl,
                conditional,
                sloppy);
    }

    /// @deprecated use [#readQuorum]
    @Deprecated
    public Replies read() {
        return readQuorum;
    }

    /// @deprecated use [#writeQuorum]
    @Deprecated
    public Replies write() {
        return writeQuorum;
    }
}
