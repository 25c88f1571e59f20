package io.capstan.node.replica;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.port.Loops;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongUnaryOperator;

/// Limits the bytes of rows that the replicas read in one turn. Answers stay on the heap until the
/// turn ends, so a thousand short requests for long values could otherwise fill it.
///
/// No read is refused: the rest waits for the next turns, in which the replicas alternate.
public final class DueReads {
    private final long limitBytes;
    private final ReplicaSlot.OutcomeReceiver outcomes;
    private final SequencedSet<ReplicaSlot<?>> postponed = new LinkedHashSet<>();
    private final Loops loops;
    private LongUnaryOperator addBytes;

    public DueReads(long limitBytes, ReplicaSlot.OutcomeReceiver outcomes, Loops loops) {
        this.loops = loops;
        addBytes = loops.newCounter();
        this.limitBytes = limitBytes;
        this.outcomes = outcomes;
    }

    /// Begins a turn with the reads that earlier ones have left.
    public void answerPostponed(TouchedReplicas touched) {
        addBytes = loops.newCounter();
        for (int left = postponed.size(); left > 0 && leftBytes() > 0; left--) {
            ReplicaSlot<?> slot = postponed.removeFirst();
            if (!slot.hasDueReads()) continue;
            answer(slot);
            touched.add(slot);
        }
    }

    /// On the replica's loop. Each loop may be reading, so none takes all that is left.
    public void answer(ReplicaSlot<?> slot) {
        long allowed = Math.min(leftBytes(), Math.ceilDiv(limitBytes, loops.count()));
        long read = slot.answerDueReads(allowed, outcomes, () -> postponed.add(slot));
        long _ = addBytes.applyAsLong(read);
        if (read >= allowed && slot.hasDueReads()) slot.stripe().onHost(() -> postponed.add(slot));
    }

    private long leftBytes() {
        return limitBytes - addBytes.applyAsLong(0);
    }

    public boolean hasWork() {
        return !postponed.isEmpty();
    }

    public static long bytesOf(NodeOutcome outcome) {
        if (!(outcome instanceof Outcome.Done done)) return 0;
        List<Row> rows =
                switch (done.result()) {
                    case Result.Rows found -> found.rows();
                    case Result.ConditionFailed failed -> failed.actual();
                    case TransactionResult.RowsRead found -> found.rows();
                    case TransactionResult.PartRead found -> found.rows();
                    default -> List.of();
                };
        long bytes = 0;
        for (Row row : rows) bytes += row.key().length() + row.value().length();
        return bytes;
    }

    static long bytesOf(FetchResult result) {
        List<VersionedRow> rows =
                switch (result) {
                    case FetchResult.Rows found -> found.rows();
                    case FetchResult.LiveRows found -> found.rows();
                    default -> List.of();
                };
        long bytes = 0;
        for (VersionedRow row : rows) bytes += row.weight();
        return bytes;
    }
}
