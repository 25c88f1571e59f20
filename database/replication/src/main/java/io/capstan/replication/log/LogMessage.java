package io.capstan.replication.log;

import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.SnapshotChunk;
import java.util.List;

/// The messages that the shared parts exchange. `term` is always the sender's.
///
/// A protocol keeps one sealed type for all its messages. Its records implement these interfaces,
/// and its [LogMessages] creates them.
public sealed interface LogMessage extends Message {
    long term();

    /// The entries directly after (`previousIndex`, `previousTerm`); possibly none.
    ///
    /// No entry after `closedIndex` ever gets a timestamp at or below `closed`.
    non-sealed interface AppendRequest extends LogMessage {
        long previousIndex();

        long previousTerm();

        List<Entry> entries();

        long commit();

        HybridTime closed();

        long closedIndex();
    }

    /// The sender's log is durable and equal to the leader's up to `match`.
    non-sealed interface AppendResponse extends LogMessage {
        long match();
    }

    /// The sender's log does not contain the entry at `rejectedIndex` that the leader named. The
    /// leader goes back to the largest index up to `hintIndex` whose term is at most `hintTerm`.
    ///
    /// `uninitialized`: the replica has no state yet and needs a snapshot.
    non-sealed interface AppendRejected extends LogMessage {
        long rejectedIndex();

        long hintIndex();

        long hintTerm();

        boolean uninitialized();
    }

    /// Starts a round: a replica that answers has seen no newer leader since the round began.
    ///
    /// `quiesce`: the shard is idle; stop your timer if your log ends at `lastIndex` and all of it
    /// is committed.
    non-sealed interface Heartbeat extends LogMessage {
        long round();

        long commit();

        HybridTime closed();

        long closedIndex();

        long lastIndex();

        boolean quiesce();
    }

    /// `received`: the index up to which the sender's log is known to equal the leader's.
    /// `durable`: how much of that would survive a crash. `quiesced`: the sender's timer is
    /// stopped. Round 0 answers a leader of an older term.
    non-sealed interface HeartbeatResponse extends LogMessage {
        long round();

        long received();

        long durable();

        boolean quiesced();
    }

    /// Asks the leader for an index at which a read is linearizable. `correlationId` is never used
    /// twice.
    non-sealed interface ReadIndexRequest extends LogMessage {
        long correlationId();
    }

    /// `granted`: false if the sender is not the leader, or no longer.
    non-sealed interface ReadIndexResponse extends LogMessage {
        long correlationId();

        long index();

        boolean granted();
    }

    /// One chunk of a snapshot. `stream` identifies this transfer; chunks of two transfers never
    /// mix. `floor`: no entry up to the snapshot's index has a later timestamp.
    non-sealed interface SnapshotRequest extends LogMessage {
        long stream();

        HybridTime floor();

        SnapshotChunk chunk();
    }

    /// All chunks of the stream before `nextChunk` have arrived.
    non-sealed interface SnapshotResponse extends LogMessage {
        long stream();

        int nextChunk();
    }

    /// Start an election now, without waiting.
    non-sealed interface TimeoutNow extends LogMessage {}
}
