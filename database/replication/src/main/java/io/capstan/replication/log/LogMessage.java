package io.capstan.replication.log;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import java.util.List;

/// The messages that the shared parts exchange.
public sealed interface LogMessage extends TermMessage {
    /// The entries directly after (`previousIndex`, `previousTerm`); possibly none.
    ///
    /// No entry after `closedIndex` ever gets a timestamp at or below `closed`.
    record AppendRequest(
            long term,
            long previousIndex,
            long previousTerm,
            List<Entry> entries,
            long commit,
            HybridTime closed,
            long closedIndex)
            implements LogMessage {
        public AppendRequest {
            entries = List.copyOf(entries);
        }
    }

    /// The sender's log is durable and equal to the leader's up to `match`.
    record AppendResponse(long term, long match) implements LogMessage {}

    /// The sender's log does not contain the entry at `rejectedIndex` that the leader named. The
    /// leader goes back to the largest index up to `hintIndex` whose term is at most `hintTerm`.
    ///
    /// `uninitialized`: the replica has no state yet and needs a snapshot.
    record AppendRejected(
            long term, long rejectedIndex, long hintIndex, long hintTerm, boolean uninitialized)
            implements LogMessage {}

    /// Starts a round: a replica that answers has seen no newer leader since the round began.
    ///
    /// `quiesce`: the shard is idle; stop your timer if your log ends at `lastIndex` and all of it
    /// is committed.
    record Heartbeat(
            long term,
            long round,
            long commit,
            HybridTime closed,
            long closedIndex,
            long lastIndex,
            boolean quiesce)
            implements LogMessage {}

    /// `received`: the index up to which the sender's log is known to equal the leader's.
    /// `durable`: how much of that would survive a crash. `quiesced`: the sender's timer is
    /// stopped. Round 0 answers a leader of an older term.
    record HeartbeatResponse(long term, long round, long received, long durable, boolean quiesced)
            implements LogMessage {}

    /// Asks the leader for an index at which a read is linearizable. `correlationId` is never used
    /// twice.
    record ReadIndexRequest(long term, long correlationId) implements LogMessage {}

    /// `granted`: false if the sender is not the leader, or no longer.
    record ReadIndexResponse(long term, long correlationId, long index, boolean granted)
            implements LogMessage {}

    /// One chunk of a snapshot. `stream` identifies this transfer; chunks of two transfers never
    /// mix. `floor`: no entry up to the snapshot's index has a later timestamp.
    record SnapshotRequest(long term, long stream, HybridTime floor, SnapshotChunk chunk)
            implements LogMessage {}

    /// All chunks of the stream before `nextChunk` have arrived.
    record SnapshotResponse(long term, long stream, int nextChunk) implements LogMessage {}

    /// Start an election now, without waiting.
    record TimeoutNow(long term) implements LogMessage {}
}
