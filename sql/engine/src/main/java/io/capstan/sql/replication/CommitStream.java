package io.capstan.sql.replication;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.expression.MemoryBudget;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The published changes of a database after a position, as messages of `pgoutput`.
///
/// Invariants
/// 1. Applied to the database as of the start, the messages up to any commit give the database of
///    that commit's time.
/// 2. A transaction has the same changes at the same positions, wherever a stream with these
///    options has started.
/// 3. It never passes a gap in the history: it throws [SqlHistory.Gap] there.
public final class CommitStream implements AutoCloseable {
    /// The user's rights are checked again after so many changes of one long transaction.
    private static final int CHANGES_PER_CHECK = 10_000;

    private final StreamSession session;
    private final MemoryBudget memory;
    private final ChangeSorter pending;
    private final ChangeCollector collector;
    private final TransactionWriter out = new TransactionWriter();
    private final ChangeWriter writer;
    private @Nullable Supplier<@Nullable PendingChange> taken;
    private long written;
    private long position;

    /// The position after the taken changes.
    private long takenPosition;

    /// `maxPendingBytes`: see [ChangeSorter].
    public CommitStream(
            SqlHistory history,
            StreamSession session,
            StreamOptions options,
            long start,
            MemoryBudget memory,
            long maxPendingBytes) {
        HybridTime time = LogPosition.completeUntil(start);
        this.session = session;
        this.memory = memory;
        position = LogPosition.reachedAt(time);
        takenPosition = position;
        pending = new ChangeSorter(memory, maxPendingBytes);
        collector =
                new ChangeCollector(
                        history, session, options.publications(), time, pending, memory);
        writer = new ChangeWriter(collector::schemaAt, session, out, options.isBinary());
    }

    /// All transactions up to here were returned whole.
    public long position() {
        return position;
    }

    /// Null if no message is ready; then call [#await].
    public @Nullable StreamMessage next() {
        while (out.isEmpty() && taken != null) writeNext(taken.get());
        StreamMessage message = out.poll();
        if (message == null) position = takenPosition;
        else if (message.isCommit()) position = message.position();
        return message;
    }

    private void writeNext(@Nullable PendingChange change) {
        if (change == null) {
            out.commit();
            taken = null;
            return;
        }
        if (++written % CHANGES_PER_CHECK == 0) writer.forgetRights();
        session.check();
        writer.write(change);
    }

    /// Reads further changes, for about `timeout`.
    public void await(Duration timeout) {
        collector.read(timeout);
        takenPosition = LogPosition.reachedAt(collector.complete());
        HybridTime until = LogPosition.completeUntil(takenPosition);
        if (pending.earliest().isAfter(until)) return;
        writer.forgetRights();
        taken = new OrderedChanges(pending.take(until), this::newOrder, session);
    }

    private UniqueOrder newOrder(HybridTime time) {
        return new UniqueOrder(
                time,
                collector.schemaAt(time.previous()),
                collector.schemaAt(time).forRowsOf(time),
                session,
                memory);
    }

    @Override
    public void close() {
        collector.close();
    }
}
