package io.capstan.replication.primarybackup;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.LogMessage;
import java.util.List;

/// The messages between the replicas of a shard. `term` is always the sender's epoch.
public sealed interface PrimaryBackupMessage extends Message {
    long term();

    /// Asks whether the primary is alive, and where the receiver's log ends.
    record LogEndRequest(long term) implements PrimaryBackupMessage {}

    /// `lastIndex`, `lastTerm`: 0 if the sender cannot lead. `hasPrimary`: the sender is the
    /// primary, is about to be, or hears it.
    record LogEndResponse(long term, long lastIndex, long lastTerm, boolean hasPrimary)
            implements PrimaryBackupMessage {}

    /// Asks the primary for the epoch row, because the sender's catalog is behind.
    record RowRequest(long term) implements PrimaryBackupMessage {}

    record RowResponse(long term, Bytes row) implements PrimaryBackupMessage {}

    /// The sender has applied lost entries, up to `commit`, and needs a snapshot of a later index.
    record Diverged(long term, long commit) implements PrimaryBackupMessage {}

    /// The sender's node is stopping, so that writes should not wait for it.
    record Leaving(long term) implements PrimaryBackupMessage {}

    // The others are explained in LogMessage.

    record AppendRequest(
            long term,
            long previousIndex,
            long previousTerm,
            List<Entry> entries,
            long commit,
            HybridTime closed,
            long closedIndex)
            implements PrimaryBackupMessage, LogMessage.AppendRequest {
        public AppendRequest {
            entries = List.copyOf(entries);
        }
    }

    record AppendResponse(long term, long match)
            implements PrimaryBackupMessage, LogMessage.AppendResponse {}

    record AppendRejected(
            long term, long rejectedIndex, long hintIndex, long hintTerm, boolean uninitialized)
            implements PrimaryBackupMessage, LogMessage.AppendRejected {}

    record Heartbeat(
            long term,
            long round,
            long commit,
            HybridTime closed,
            long closedIndex,
            long lastIndex,
            boolean quiesce)
            implements PrimaryBackupMessage, LogMessage.Heartbeat {}

    record HeartbeatResponse(long term, long round, long received, long durable, boolean quiesced)
            implements PrimaryBackupMessage, LogMessage.HeartbeatResponse {}

    record ReadIndexRequest(long term, long correlationId)
            implements PrimaryBackupMessage, LogMessage.ReadIndexRequest {}

    record ReadIndexResponse(long term, long correlationId, long index, boolean granted)
            implements PrimaryBackupMessage, LogMessage.ReadIndexResponse {}

    record SnapshotRequest(long term, long stream, HybridTime floor, SnapshotChunk chunk)
            implements PrimaryBackupMessage, LogMessage.SnapshotRequest {}

    record SnapshotResponse(long term, long stream, int nextChunk)
            implements PrimaryBackupMessage, LogMessage.SnapshotResponse {}

    record TimeoutNow(long term) implements PrimaryBackupMessage, LogMessage.TimeoutNow {}
}
