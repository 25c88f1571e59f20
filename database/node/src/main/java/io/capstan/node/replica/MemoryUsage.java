package io.capstan.node.replica;

/// What the replicas of memory tables take on one node, in bytes.
///
/// @param reserved the sum of their parts of `max_bytes`
/// @param evictedRows by the leaders here, since the node started
/// @param resets how often a replica here has begun its shard again without rows
public record MemoryUsage(
        long limit, long reserved, long rows, long oldVersions, long evictedRows, long resets) {
    public static final MemoryUsage NONE = new MemoryUsage(0, 0, 0, 0, 0, 0);
}
