package io.capstan.replication.multiprimary;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import io.capstan.kernel.actor.Message;
import io.capstan.replication.merge.MerkleTree;
import io.capstan.replication.merge.RowDifferences;
import java.util.List;

/// The messages between the replicas of a shard. A replica acts only on those of its own epoch.
sealed interface MultiPrimaryMessage extends Message {
    /// The epoch of the shard's descriptor that the sender uses.
    long epoch();

    /// What a replica says of itself.
    ///
    /// - `held`: the writes that are durable there.
    /// - `closed`: `held` has all its own writes up to this time.
    /// - `answeredRound`: the receiver's latest round that it had got by then.
    /// - `sealed`: it accepts no more writes in this epoch, and `held` has all its own.
    record Progress(VersionVector held, HybridTime closed, long answeredRound, boolean sealed) {}

    /// `round`: if not 0, the receiver is to answer. `wantsSeal`: the sender is ready to replace
    /// the receiver.
    record Report(long epoch, Progress progress, long round, boolean wantsSeal)
            implements MultiPrimaryMessage {}

    /// Writes to deliver in this order, once the receiver holds `requires`. `pulled`: they answer a
    /// [Pull].
    record Writes(
            long epoch,
            Progress progress,
            VersionVector requires,
            List<Delivery> writes,
            boolean pulled)
            implements MultiPrimaryMessage {
        public Writes {
            writes = List.copyOf(writes);
        }

        long bytes() {
            long bytes = 0;
            for (Delivery each : writes) bytes += each.body().length();
            return bytes;
        }
    }

    /// Asks for the next writes that a replica with `held` lacks.
    record Pull(long epoch, VersionVector held) implements MultiPrimaryMessage {}

    /// The answer to a [Pull] if the next writes are not in the sender's log.
    record Forgotten(long epoch) implements MultiPrimaryMessage {}

    /// Compares the rows after the routing key `after`, as in [RowDifferences#find].
    record Compare(
            long epoch,
            long correlationId,
            Bytes after,
            List<MerkleTree.Range> ranges,
            boolean rootOnly)
            implements MultiPrimaryMessage {
        public Compare {
            ranges = List.copyOf(ranges);
        }
    }

    /// The answer to a [Compare]. The rows include all writes in `atLeast`, none beyond `atMost`,
    /// and depend on `past`.
    record Differences(
            long epoch,
            long correlationId,
            RowDifferences found,
            VersionVector atLeast,
            VersionVector atMost,
            LatestWrites past)
            implements MultiPrimaryMessage {}

    /// The answer to any message of an earlier epoch.
    record NewDescriptor(ShardDescriptor descriptor) implements MultiPrimaryMessage {
        @Override
        public long epoch() {
            return descriptor.epoch();
        }
    }
}
