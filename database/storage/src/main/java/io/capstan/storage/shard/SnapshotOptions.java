package io.capstan.storage.shard;

import io.capstan.core.Invariant;
import java.time.Duration;

/// The limits of a node's outgoing snapshots.
///
/// - `chunkBytes`: a chunk ends with the first row at which it has this many bytes. Default 256
///   KiB.
/// - `maxOpen`: the most snapshots open at once, over all shards. A further one replaces a snapshot
///   whose last chunk has been read. If there is none, the request is answered with `Missing`.
///   Default 4.
/// - `idle`: a snapshot is closed if no chunk was requested for this long. Default 30 s.
public record SnapshotOptions(int chunkBytes, int maxOpen, Duration idle) {
    public static final SnapshotOptions DEFAULT =
            new SnapshotOptions(256 << 10, 4, Duration.ofSeconds(30));

    public SnapshotOptions {
        Invariant.check(
                chunkBytes > 0 && maxOpen > 0, "chunks of %s, %s open", chunkBytes, maxOpen);
    }
}
