package io.capstan.replication.raft;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.LogMessages;
import java.util.List;

/// Creates the messages of the shared parts as [RaftMessage]s.
enum RaftMessages implements LogMessages {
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
        return new RaftMessage.AppendRequest(
                term, previousIndex, previousTerm, entries, commit, closed, closedIndex);
    }

    @Override
    public LogMessage.AppendResponse appendResponse(long term, long match) {
        return new RaftMessage.AppendResponse(term, match);
    }

    @Override
    public LogMessage.AppendRejected appendRejected(
            long term, long rejectedIndex, long hintIndex, long hintTerm, boolean uninitialized) {
        return new RaftMessage.AppendRejected(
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
        return new RaftMessage.Heartbeat(
                term, round, commit, closed, closedIndex, lastIndex, quiesce);
    }

    @Override
    public LogMessage.HeartbeatResponse heartbeatResponse(
            long term, long round, long received, long durable, boolean quiesced) {
        return new RaftMessage.HeartbeatResponse(term, round, received, durable, quiesced);
    }

    @Override
    public LogMessage.ReadIndexRequest readIndexRequest(long term, long correlationId) {
        return new RaftMessage.ReadIndexRequest(term, correlationId);
    }

    @Override
    public LogMessage.ReadIndexResponse readIndexResponse(
            long term, long correlationId, long index, boolean granted) {
        return new RaftMessage.ReadIndexResponse(term, correlationId, index, granted);
    }

    @Override
    public LogMessage.SnapshotRequest snapshotRequest(
            long term, long stream, HybridTime floor, SnapshotChunk chunk) {
        return new RaftMessage.SnapshotRequest(term, stream, floor, chunk);
    }

    @Override
    public LogMessage.SnapshotResponse snapshotResponse(long term, long stream, int nextChunk) {
        return new RaftMessage.SnapshotResponse(term, stream, nextChunk);
    }

    @Override
    public LogMessage.TimeoutNow timeoutNow(long term) {
        return new RaftMessage.TimeoutNow(term);
    }
}
