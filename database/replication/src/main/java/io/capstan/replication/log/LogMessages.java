package io.capstan.replication.log;

import io.capstan.core.Invariant;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import java.util.List;

/// Creates a protocol's own record for each kind of [LogMessage]. A protocol implements the methods
/// of the parts that it uses.
public interface LogMessages {
    default LogMessage.AppendRequest appendRequest(
            long term,
            long previousIndex,
            long previousTerm,
            List<Entry> entries,
            long commit,
            HybridTime closed,
            long closedIndex) {
        throw unused("AppendRequest");
    }

    default LogMessage.AppendResponse appendResponse(long term, long match) {
        throw unused("AppendResponse");
    }

    default LogMessage.AppendRejected appendRejected(
            long term, long rejectedIndex, long hintIndex, long hintTerm, boolean uninitialized) {
        throw unused("AppendRejected");
    }

    default LogMessage.Heartbeat heartbeat(
            long term,
            long round,
            long commit,
            HybridTime closed,
            long closedIndex,
            long lastIndex,
            boolean quiesce) {
        throw unused("Heartbeat");
    }

    default LogMessage.HeartbeatResponse heartbeatResponse(
            long term, long round, long received, long durable, boolean quiesced) {
        throw unused("HeartbeatResponse");
    }

    default LogMessage.ReadIndexRequest readIndexRequest(long term, long correlationId) {
        throw unused("ReadIndexRequest");
    }

    default LogMessage.ReadIndexResponse readIndexResponse(
            long term, long correlationId, long index, boolean granted) {
        throw unused("ReadIndexResponse");
    }

    default LogMessage.SnapshotRequest snapshotRequest(
            long term, long stream, HybridTime floor, SnapshotChunk chunk) {
        throw unused("SnapshotRequest");
    }

    default LogMessage.SnapshotResponse snapshotResponse(long term, long stream, int nextChunk) {
        throw unused("SnapshotResponse");
    }

    default LogMessage.TimeoutNow timeoutNow(long term) {
        throw unused("TimeoutNow");
    }

    private RuntimeException unused(String kind) {
        return Invariant.violation("%s has no message %s", this, kind);
    }
}
