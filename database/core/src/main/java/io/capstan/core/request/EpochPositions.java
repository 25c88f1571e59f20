package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Position;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import java.util.SortedMap;
import java.util.TreeMap;

/// The positions of a log whose end can be lost in a failover. An index alone does not name an
/// entry of such a log, so a position has the last index that was seen in each epoch.
///
/// Example: a session writes entry 9 in epoch 1. Epoch 2 begins at index 8, and the session writes
/// entry 12. Its token has `{1=9, 2=12}`, which still shows the loss; the index 12 would hide it.
@Internal
public final class EpochPositions {
    private EpochPositions() {}

    /// The outcome as it leaves a replica whose last applied entry has this epoch and index.
    public static NodeOutcome mark(NodeOutcome outcome, long epoch, long index) {
        if (!(outcome instanceof Outcome.Done done)
                || done.result() instanceof Result.AdminCompleted) return outcome;
        ReadPosition position = new ReadPosition(at(epoch, index), done.position().time());
        return new Outcome.Done(
                done.result(), done.shard(), position, done.stamp(), done.evidence());
    }

    public static Position at(long epoch, long index) {
        if (epoch == 0 || index == 0) return new Position.SeenEvents(VectorClock.EMPTY);
        Dot entry = new Dot(new WriterIncarnation(ReplicaId.NONE, epoch), index);
        return new Position.SeenEvents(VectorClock.EMPTY.with(entry));
    }

    /// The last index of each epoch; empty for a position of another kind.
    public static SortedMap<Long, Long> indexByEpoch(Position position) {
        SortedMap<Long, Long> indexes = new TreeMap<>();
        if (position instanceof Position.SeenEvents(VectorClock seen))
            seen.counts()
                    .forEach((writer, index) -> indexes.merge(writer.epoch(), index, Math::max));
        return indexes;
    }
}
