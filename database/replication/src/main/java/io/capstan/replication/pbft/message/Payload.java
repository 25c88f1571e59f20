package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.keys.Digests;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.kernel.wire.SnapshotChunkCodec;
import java.util.List;
import java.util.Optional;

/// What one replica tells another. An `epoch` is that of the sender's descriptor.
public sealed interface Payload {
    /// A router has sent the requests with these digests to the sender.
    record Received(List<Bytes> digests) implements Payload {
        public Received {
            digests = List.copyOf(digests);
        }
    }

    /// Requests that the primary seems to lack: encoded commands, and the encoded tags of reads.
    record Forwarded(List<Bytes> commands, List<Bytes> reads) implements Payload {
        public Forwarded {
            commands = List.copyOf(commands);
            reads = List.copyOf(reads);
        }
    }

    /// The primary of the view proposes a batch.
    record PrePrepare(long epoch, long view, Batch batch) implements Payload {}

    /// All of the sender's PREPARE, COMMIT and CHECKPOINT messages that still matter. It replaces
    /// the earlier ones, so a lost one does no harm, and the receiver keeps one per peer.
    ///
    /// - `active`: the view has begun for the sender; otherwise it waits for [NewView].
    /// - `stable`: its low watermark.
    /// - `committed`: CHECKPOINT for each of these batches, which it holds durably.
    /// - `accepted`: PREPARE in this view for each of these.
    /// - `prepared`: COMMIT for those of `accepted` up to this sequence number.
    /// - `asks`: the sender wants the receiver's votes.
    record Votes(
            long epoch,
            long view,
            boolean active,
            long stable,
            Chain committed,
            Chain accepted,
            long prepared,
            boolean asks)
            implements Payload {
        public Votes asking() {
            return new Votes(epoch, view, active, stable, committed, accepted, prepared, true);
        }
    }

    /// The sender wants to go on to this view, but still takes part in its present one.
    record Suspect(long epoch, long view) implements Payload {}

    /// The replica has left all earlier views. It is signed, because the new primary passes it on.
    record ViewChange(
            long epoch,
            long view,
            ReplicaId replica,
            long stable,
            Chain committed,
            List<SlotVote> prePrepared,
            List<SlotVote> prepared,
            Bytes signature)
            implements Payload {
        public ViewChange {
            prePrepared = List.copyOf(prePrepared);
            prepared = List.copyOf(prepared);
        }

        public ViewChange withSignature(Bytes other) {
            return new ViewChange(
                    epoch, view, replica, stable, committed, prePrepared, prepared, other);
        }

        @Override
        public String toString() {
            return "ViewChange["
                    + replica
                    + " view="
                    + view
                    + " stable="
                    + stable
                    + " committed="
                    + committed
                    + " prepared="
                    + prepared
                    + "]";
        }
    }

    /// The primary begins its view. Every replica derives the first batches from `viewChanges`.
    record NewView(long epoch, long view, List<ViewChange> viewChanges) implements Payload {
        public NewView {
            viewChanges = List.copyOf(viewChanges);
        }
    }

    /// Asks for the committed batches after the one with this sequence number and last index.
    record HistoryRequest(long sequence, long index, boolean withBatches) implements Payload {}

    /// `digests` is empty if the sender's log no longer reaches back so far.
    record History(Chain digests, List<Batch> batches) implements Payload {
        public History {
            batches = List.copyOf(batches);
        }
    }

    /// Asks for a batch above the low watermark, committed or not.
    record BatchRequest(long sequence, Bytes digest) implements Payload {}

    record BatchReply(Batch batch) implements Payload {}

    /// Asks for a chunk of the state after the batch `sequence`, which may lie in the future.
    record SnapshotRequest(long sequence, int number, boolean withData) implements Payload {}

    /// `digest` covers the checkpoint and the chunk, also if the chunk is left out.
    record SnapshotReply(
            Checkpoint checkpoint, int number, Bytes digest, Optional<SnapshotChunk> chunk)
            implements Payload {
        public static SnapshotReply of(
                Checkpoint checkpoint, SnapshotChunk chunk, boolean withData) {
            Bytes digest =
                    Digests.sha256(
                            PartCodecs.CHECKPOINT.encode(checkpoint),
                            SnapshotChunkCodec.INSTANCE.encode(chunk));
            return new SnapshotReply(
                    checkpoint,
                    chunk.number(),
                    digest,
                    withData ? Optional.of(chunk) : Optional.empty());
        }

        @Override
        public String toString() {
            return "SnapshotReply["
                    + checkpoint
                    + " #"
                    + number
                    + " "
                    + Chain.abbreviate(digest)
                    + "]";
        }
    }

    /// The sender no longer has the state after the batch `sequence`.
    record SnapshotMissed(long sequence) implements Payload {}

    /// Asks the primary for a batch, if need be an empty one, so that the log's time moves on.
    record AdvanceTime() implements Payload {}
}
