package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;

/// Tells a client which node has just answered for a range of a table's routing keys, and the
/// address that this node advertises. A hint is advice: every node accepts every request.
///
/// The client repeats `tag` in its later requests for the range, so that a node can see whether the
/// hint is still right. Only nodes know how it is computed.
public record LeaderHint(
        TableId table,
        Partitioning partitioning,
        KeyRange range,
        NodeId leader,
        String address,
        long tag) {
    /// Instead of a tag: the client wants no hint. Released clients always send this.
    public static final long NOT_WANTED = 0;

    /// Instead of a tag: the client has no hint for the request's key.
    public static final long NONE_KNOWN = 1;

    public static final long MIN_TAG = 2;
}
