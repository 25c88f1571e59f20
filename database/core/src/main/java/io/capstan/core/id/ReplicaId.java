package io.capstan.core.id;

/// The id of one copy of a shard. Ids are never reused: a replica that lost persisted data comes
/// back under a new id.
///
/// Whoever adds the replica draws the id, and the shard's own configuration confirms it. It is
/// unique within the shard. 0 means no replica.
public record ReplicaId(long value) implements Comparable<ReplicaId> {
    public static final ReplicaId NONE = new ReplicaId(0);

    public boolean isNone() {
        return value == 0;
    }

    @Override
    public int compareTo(ReplicaId other) {
        return Long.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return "r" + Long.toUnsignedString(value);
    }
}
