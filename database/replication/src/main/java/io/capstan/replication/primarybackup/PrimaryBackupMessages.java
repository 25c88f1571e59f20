package io.capstan.replication.primarybackup;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogMessages;
import java.util.List;

/// Creates the messages of the shared parts as [PrimaryBackupMessage]s.
enum PrimaryBackupMessages implements LogMessages {
    INSTANCE;

    @Override
    public LogMessage.AppendRequest appendRequest(
            long term,
            long previousIndex,
            long previousTerm,
            List<Entry> entries,
            long commit,
            HybridTime closed,
            long closedIndex) {
        return new PrimaryBackupMessage.AppendRequest(
                term, previousIndex, previousTerm, entries, commit, closed, closedIndex);
    }

    @Override
    public LogMessage.AppendResponse appendResponse(long term, long match) {
        return new PrimaryBackupMessage.AppendResponse(term, match);
    }

    @Override
    public LogMessage.AppendRejected appendRejected(
            long term, long rejectedIndex, long hintIndex, long hintTerm, boolean uninitialized) {
        return new PrimaryBackupMessage.AppendRejected(
                term, rejectedIndex, hintIndex, hintTerm, uninitialized);
    }

    @Override
    public LogMessage.Heartbeat heartbeat(
            long term,
            long round,
            long commit,
            HybridTime closed,
            long closedIndex,
            long lastIndex,
            boolean quiesce) {
        return new PrimaryBackupMessage.Heartbeat(
                term, round, commit, closed, closedIndex, lastIndex, quiesce);
    }

    @Override
    public LogMessage.HeartbeatResponse heartbeatResponse(
            long term, long round, long received, long durable, boolean quiesced) {
        return new PrimaryBackupMessage.HeartbeatResponse(term, round, received, durable, quiesced);
    }

    @Override
    public LogMessage.ReadIndexRequest readIndexRequest(long term, long correlationId) {
        return new PrimaryBackupMessage.ReadIndexRequest(term, correlationId);
    }

    @Override
    public LogMessage.ReadIndexResponse readIndexResponse(
            long term, long correlationId, long index, boolean granted) {
        return new PrimaryBackupMessage.ReadIndexResponse(term, correlationId, index, granted);
    }

    @Override
    public LogMessage.SnapshotRequest snapshotRequest(
            long term, long stream, HybridTime floor, SnapshotChunk chunk) {
        return new PrimaryBackupMessage.SnapshotRequest(term, stream, floor, chunk);
    }

    @Override
    public LogMessage.SnapshotResponse snapshotResponse(long term, long stream, int nextChunk) {
        return new PrimaryBackupMessage.SnapshotResponse(term, stream, nextChunk);
    }

    @Override
    public LogMessage.TimeoutNow timeoutNow(long term) {
        return new PrimaryBackupMessage.TimeoutNow(term);
    }
}
