package io.capstan.placement.balance;

import io.capstan.core.id.NodeId;

/// A node as the [Planner] sees it. `diskBytes` is the size of its disk.
public record NodeView(NodeId id, String name, State state, long freeBytes, long diskBytes) {
    /// A tenth of a disk stays free of moved replicas, but no more than this.
    private static final long MAX_RESERVE_BYTES = 20L << 30;

    public enum State {
        /// Gives and takes replicas and leaders.
        READY,
        /// Has joined or returned a moment ago. It keeps its share, but nothing moves yet.
        STARTING,
        /// Does not answer. It keeps its share, because it may return.
        AWAY,
        /// Is drained, healed or removed. It has no share, and its own job empties it.
        LEAVING
    }

    /// Whether the disk stays out of its reserve. The bytes count twice: compaction rewrites them.
    boolean hasRoomFor(double bytes) {
        return freeBytes - 2 * bytes >= Math.min(diskBytes / 10, MAX_RESERVE_BYTES);
    }
}
