package io.capstan.storage.shard;

/// The result of installing a snapshot chunk.
public sealed interface InstallResult {
    /// The chunk's rows are in the batch. The next chunk is `number + 1`.
    record ChunkInstalled(int number) implements InstallResult {}

    /// The chunk had already been installed. The last installed chunk is `number`.
    record AlreadyInstalled(int number) implements InstallResult {}

    /// This was the last chunk. Once the batch is written, the shard has the state at `index`. The
    /// host then reopens the shard, flushes the store and resets the log.
    record SnapshotComplete(long index, long term) implements InstallResult {}

    /// The chunk was refused and changes nothing: it is older than the applied state, out of order,
    /// or malformed.
    record Refused(String reason) implements InstallResult {}
}
