package io.capstan.cql.store;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Increments;
import io.capstan.kernel.cell.RowRoom;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends [RowWrite]s: first the entries of indexes, then the rows. So a row that is written has its
/// entries; an entry without its row does no harm.
record RowWriter(TableRequests requests) {
    /// The most writes of one call that are in flight.
    private static final int MAX_IN_FLIGHT = 64;

    private static final Duration INCREMENT_PAUSE = Duration.ofMillis(50);

    /// Why the rows cannot be written at this level now; null if they may.
    @Nullable StoreOutcome shortage(List<RowWrite> writes, Level level) {
        for (RowWrite write : writes) {
            TableEntry table = requests.node().view().table(write.table()).orElse(null);
            StoreOutcome shortage =
                    table == null
                            ? null
                            : requests.replicas().shortage(table, write.firstKey(), level);
            if (shortage != null) return shortage;
        }
        return null;
    }

    void write(
            List<RowWrite> writes,
            Level level,
            StoreOutcome.Step step,
            Consumer<StoreOutcome> done) {
        if (writes.size() == 1) send(writes.getFirst(), level, step, done);
        else writeAll(writes, level, step, false, done);
    }

    /// Asks whether the rows have room, before a batch or register stores the writes. It writes
    /// nothing.
    void askForRoom(
            List<RowWrite> writes, Level level, Runnable granted, Consumer<StoreOutcome> refused) {
        List<RowWrite> asking =
                hasPromises()
                        ? writes.stream()
                                .filter(RowWrite::mayFillARow)
                                .map(write -> write.withContext(RowRoom.ASKING))
                                .toList()
                        : List.of();
        new Parts(
                        asking,
                        level,
                        StoreOutcome.Step.READ,
                        false,
                        outcome -> {
                            if (outcome instanceof StoreOutcome.Done) granted.run();
                            else if (outcome instanceof StoreOutcome.Timeout silence)
                                refused.accept(
                                        new StoreOutcome.Unavailable(
                                                level, silence.required(), silence.received()));
                            else refused.accept(outcome);
                        })
                .start();
    }

    /// The writes as they are sent once they are stored.
    List<RowWrite> promised(List<RowWrite> writes) {
        return hasPromises()
                ? writes.stream().map(write -> write.withContext(RowRoom.PROMISED)).toList()
                : writes;
    }

    private boolean hasPromises() {
        return requests.node().view().allows(Feature.PROMISED_CELLS);
    }

    /// Writes what a batch or a register has stored, except to dropped tables. The outcome is
    /// `Invalid` while a row has no room even so.
    void complete(List<RowWrite> writes, Level level, Consumer<StoreOutcome> done) {
        writeAll(promised(writes), level, StoreOutcome.Step.SIMPLE, true, done);
    }

    private void writeAll(
            List<RowWrite> writes,
            Level level,
            StoreOutcome.Step step,
            boolean completes,
            Consumer<StoreOutcome> done) {
        List<RowWrite> entries =
                writes.stream()
                        .filter(write -> write.role() == RowWrite.Role.INDEX_ENTRIES)
                        .toList();
        List<RowWrite> rows =
                writes.stream()
                        .filter(write -> write.role() != RowWrite.Role.INDEX_ENTRIES)
                        .toList();
        new Parts(
                        entries,
                        level,
                        step,
                        completes,
                        indexed -> {
                            if (indexed instanceof StoreOutcome.Done)
                                new Parts(rows, level, step, completes, done).start();
                            else done.accept(indexed);
                        })
                .start();
    }

    private void send(
            RowWrite write, Level level, StoreOutcome.Step step, Consumer<StoreOutcome> done) {
        if (write.role() == RowWrite.Role.INCREMENTS)
            sendIncrements(write, level, requests.deadlineNanos(), done);
        else sendOnce(write, level, step, done);
    }

    /// The replica that they name refuses them while it starts; then they have not counted.
    private void sendIncrements(
            RowWrite write, Level level, long untilNanos, Consumer<StoreOutcome> done) {
        sendOnce(
                write,
                level,
                StoreOutcome.Step.COUNTER,
                outcome -> {
                    if (outcome instanceof StoreOutcome.Unavailable
                            && shortage(List.of(write), level) == null
                            && !requests.isPast(untilNanos))
                        requests.after(
                                INCREMENT_PAUSE,
                                () -> sendIncrements(write, level, untilNanos, done));
                    else done.accept(outcome);
                });
    }

    private void sendOnce(
            RowWrite write, Level level, StoreOutcome.Step step, Consumer<StoreOutcome> done) {
        requests.withTable(
                write.table(),
                table ->
                        requests.submit(
                                table,
                                write.firstKey(),
                                Requests.operation(List.of(), puts(table, write, level)),
                                level,
                                step,
                                _ -> done.accept(StoreOutcome.DONE),
                                done),
                done);
    }

    private List<Mutation> puts(TableEntry table, RowWrite write, Level level) {
        if (write.role() != RowWrite.Role.INCREMENTS) return List.copyOf(write.rows());
        Bytes context =
                Increments.context(requests.replicas().coordinator(table, write.firstKey(), level));
        return write.rows().stream()
                .<Mutation>map(row ->
                        Increments.areIn(Cells.decode(row.value()))
                                ? new Mutation.Put(row.key(), row.value(), context)
                                : row)
                .toList();
    }

    /// The same failure for a call of which another part has, or may have, taken effect.
    static StoreOutcome.Timeout uncertain(
            StoreOutcome failure, Level level, StoreOutcome.Step step) {
        return switch (failure) {
            case StoreOutcome.Timeout timeout ->
                    new StoreOutcome.Timeout(
                            level, timeout.received(), timeout.required(), step, timeout.reason());
            case StoreOutcome.Unavailable few ->
                    new StoreOutcome.Timeout(
                            level, few.alive(), few.required(), step, "too few replicas are alive");
            case StoreOutcome.Overloaded(String message) ->
                    new StoreOutcome.Timeout(level, 0, 1, step, message);
            case StoreOutcome.Invalid(String message) ->
                    new StoreOutcome.Timeout(level, 0, 1, step, message);
            case StoreOutcome.TableMissing(String table) ->
                    new StoreOutcome.Timeout(level, 0, 1, step, "table " + table + " was dropped");
            case StoreOutcome.Done _ -> throw Invariant.violation("a success is not uncertain");
        };
    }

    /// Writes that are independent of each other. After a failure no further one is sent.
    private final class Parts {
        private final Iterator<RowWrite> unsent;
        private final Level level;
        private final StoreOutcome.Step step;
        private final boolean completes;
        private final Consumer<StoreOutcome> done;
        private int inFlight;
        private boolean mayHaveWritten;
        private @Nullable StoreOutcome failure;

        Parts(
                List<RowWrite> writes,
                Level level,
                StoreOutcome.Step step,
                boolean completes,
                Consumer<StoreOutcome> done) {
            unsent = writes.iterator();
            this.level = level;
            this.step = step;
            this.completes = completes;
            this.done = done;
        }

        /// It counts itself as in flight, because a failure may be reported at once.
        void start() {
            inFlight++;
            while (failure == null && inFlight <= MAX_IN_FLIGHT && unsent.hasNext()) {
                RowWrite write = unsent.next();
                inFlight++;
                send(write, level, step, outcome -> ended(write, outcome));
            }
            if (--inFlight > 0) return;
            if (failure == null) done.accept(StoreOutcome.DONE);
            else done.accept(mayHaveWritten ? uncertain(failure, level, step) : failure);
        }

        private void ended(RowWrite write, StoreOutcome outcome) {
            inFlight--;
            mayHaveWritten |=
                    step != StoreOutcome.Step.READ
                            && !completes
                            && (outcome instanceof StoreOutcome.Done
                                    || outcome instanceof StoreOutcome.Timeout);
            boolean isPassedOver =
                    outcome instanceof StoreOutcome.TableMissing
                            && (completes || write.role() == RowWrite.Role.INDEX_ENTRIES);
            if (failure == null && !isPassedOver && !(outcome instanceof StoreOutcome.Done))
                failure = outcome;
            start();
        }
    }
}
