package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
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

    Promise<Nothing> write(List<RowWrite> writes, Level level, StoreOutcome.Step step) {
        return writes.size() == 1
                ? send(writes.getFirst(), level, step)
                : writeAll(writes, level, step, false);
    }

    /// Asks whether the rows have room, before a batch or register stores the writes. It writes
    /// nothing.
    Promise<Nothing> askForRoom(List<RowWrite> writes, Level level) {
        List<RowWrite> asking =
                hasPromises()
                        ? writes.stream()
                                .filter(write ->
                                        write.mayFillARow()
                                                || write.isLate(
                                                        requests.node().loop().wallMillis()))
                                .map(write -> write.withContext(RowRoom.ASKING))
                                .toList()
                        : List.of();
        return StoreFailure.restated(
                new Parts(asking, level, StoreOutcome.Step.READ, false).start(),
                outcome ->
                        outcome instanceof StoreOutcome.Timeout silence
                                ? new StoreOutcome.Unavailable(
                                        level, silence.required(), silence.received())
                                : outcome);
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
    Promise<Nothing> complete(List<RowWrite> writes, Level level) {
        return writeAll(promised(writes), level, StoreOutcome.Step.SIMPLE, true);
    }

    private Promise<Nothing> writeAll(
            List<RowWrite> writes, Level level, StoreOutcome.Step step, boolean completes) {
        List<RowWrite> entries =
                writes.stream()
                        .filter(write -> write.role() == RowWrite.Role.INDEX_ENTRIES)
                        .toList();
        List<RowWrite> rows =
                writes.stream()
                        .filter(write -> write.role() != RowWrite.Role.INDEX_ENTRIES)
                        .toList();
        return new Parts(entries, level, step, completes)
                .start()
                .then(_ -> new Parts(rows, level, step, completes).start());
    }

    private Promise<Nothing> send(RowWrite write, Level level, StoreOutcome.Step step) {
        return switch (write.role()) {
            case ROWS -> sendOnce(write, level, step);
            case INDEX_ENTRIES -> sendEntries(write, level, step);
            case INCREMENTS -> sendIncrements(write, level, requests.deadlineNanos());
        };
    }

    /// The former keys of a map can fill an entry. That must not refuse a row which has room.
    private Promise<Nothing> sendEntries(RowWrite write, Level level, StoreOutcome.Step step) {
        return sendOnce(write, level, step)
                .recover(
                        StoreFailure.class,
                        failure -> {
                            if (!(failure.outcome() instanceof StoreOutcome.Invalid)) throw failure;
                            return sendOnce(IndexEntries.withJoinedElements(write), level, step);
                        });
    }

    /// The replica that they name refuses them while it starts; then they have not counted.
    private Promise<Nothing> sendIncrements(RowWrite write, Level level, long untilNanos) {
        return sendOnce(write, level, StoreOutcome.Step.COUNTER)
                .recover(
                        StoreFailure.class,
                        failure -> {
                            if (!(failure.outcome() instanceof StoreOutcome.Unavailable)
                                    || shortage(List.of(write), level) != null
                                    || requests.isPast(untilNanos)) throw failure;
                            return requests.node()
                                    .loop()
                                    .pause(INCREMENT_PAUSE)
                                    .then(_ -> sendIncrements(write, level, untilNanos));
                        });
    }

    private Promise<Nothing> sendOnce(RowWrite write, Level level, StoreOutcome.Step step) {
        return requests.table(write.table())
                .then(table -> {
                    var command = Requests.operation(List.of(), puts(table, write, level));
                    return requests.submit(table, write.firstKey(), command, level, step);
                })
                .map(_ -> Nothing.NOTHING);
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
        private final Promise<Nothing> done = new Promise<>();
        private int inFlight;
        private boolean mayHaveWritten;
        private @Nullable StoreOutcome failure;

        Parts(List<RowWrite> writes, Level level, StoreOutcome.Step step, boolean completes) {
            unsent = writes.iterator();
            this.level = level;
            this.step = step;
            this.completes = completes;
        }

        /// It counts itself as in flight, because a failure may be reported at once.
        Promise<Nothing> start() {
            inFlight++;
            while (failure == null && inFlight <= MAX_IN_FLIGHT && unsent.hasNext()) {
                RowWrite write = unsent.next();
                inFlight++;
                StoreFailure.outcomeOf(send(write, level, step))
                        .whenDone(done.guard(outcome -> ended(write, outcome)), done::fail);
            }
            if (--inFlight > 0) return done;
            if (failure == null) done.complete(Nothing.NOTHING);
            else
                done.fail(
                        new StoreFailure(
                                mayHaveWritten ? uncertain(failure, level, step) : failure));
            return done;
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
