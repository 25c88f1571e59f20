package io.capstan.sqlstore;

import io.capstan.client.net.ClientRuntime;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Cells;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The totals that this process keeps in the counters of rows. A commit adds its increments to a
/// total and writes the sum, so a replay counts nothing twice.
///
/// Invariants
/// 1. One commit at a time holds a total, so a sum has no increments of a commit that may still
///    fail.
/// 2. After an unknown outcome nobody uses that total again: the next sum could neither include the
///    increment nor leave it out.
/// 3. A row that is inserted again, or restored, has other totals.
final class CounterTotals {
    /// Beyond so many rows the oldest is forgotten, and the totals of unknown rows are read again.
    private static final int MAX_ROWS = 32_768;

    /// A further commit on the row waits for a while, because each total stays in the row.
    private static final int USUAL_TOTALS = 4;

    /// `insertedAt` is the timestamp of the row's marker.
    record CountedRow(TableId table, Bytes key, long insertedAt, Bytes elementPrefix) {}

    /// One element in each counter of a row. Only its holder uses it.
    static final class Total {
        final CountedRow row;
        final Bytes element;

        /// Its cells as they are stored; null if they must be read.
        @Nullable Cells stored;

        private boolean isHeld;

        private Total(CountedRow row, Bytes element, @Nullable Cells stored) {
            this.row = row;
            this.element = element;
            this.stored = stored;
        }

        void note(Cells cells) {
            Cells own =
                    Cells.of(
                            cells.all().stream()
                                    .filter(cell -> cell.element().equals(element))
                                    .toList());
            // A copy, because slices would keep their whole answer in memory.
            stored = Cells.decode((stored == null ? own : stored.merge(own)).encode());
        }
    }

    private final ClientRuntime runtime;
    private final LinkedHashMap<CountedRow, List<Total>> rows = new LinkedHashMap<>();

    /// Who waits for each busy row: at most one for each session.
    private final Map<CountedRow, Deque<CompletableFuture<Boolean>>> waiters =
            new LinkedHashMap<>();

    private long name;
    private boolean hasForgotten;

    CounterTotals(ClientRuntime runtime) {
        this.runtime = runtime;
    }

    /// A total for each row; empty if one is busy and the caller `mayWait`.
    synchronized Optional<List<Total>> take(List<CountedRow> wanted, boolean mayWait) {
        if (mayWait && wanted.stream().anyMatch(this::isBusy)) return Optional.empty();
        List<Total> taken = wanted.stream().map(this::takeOne).toList();
        for (var oldest = rows.values().iterator(); rows.size() > MAX_ROWS && oldest.hasNext(); ) {
            if (oldest.next().stream().anyMatch(total -> total.isHeld)) break;
            oldest.remove();
            hasForgotten = true;
        }
        return Optional.of(taken);
    }

    /// Completes when it is the caller's turn at the first busy row. A caller that stops waiting
    /// completes it.
    synchronized CompletableFuture<Boolean> turnAt(List<CountedRow> wanted) {
        CompletableFuture<Boolean> turn = runtime.newFuture();
        wanted.stream()
                .filter(this::isBusy)
                .findFirst()
                .ifPresentOrElse(
                        row -> waiters.computeIfAbsent(row, _ -> new ArrayDeque<>()).add(turn),
                        () -> turn.complete(true));
        return turn;
    }

    private void wakeNext(CountedRow row) {
        Deque<CompletableFuture<Boolean>> queue = waiters.get(row);
        if (queue == null) return;
        queue.removeIf(CompletableFuture::isDone);
        CompletableFuture<Boolean> next = queue.poll();
        if (queue.isEmpty()) waiters.remove(row);
        if (next != null) runtime.execute(() -> next.complete(true));
    }

    private boolean isBusy(CountedRow row) {
        List<Total> totals = rows.getOrDefault(row, List.of());
        return totals.size() >= USUAL_TOTALS && totals.stream().allMatch(total -> total.isHeld);
    }

    private Total takeOne(CountedRow row) {
        List<Total> totals = rows.computeIfAbsent(row, _ -> new ArrayList<>(1));
        rows.putLast(row, totals);
        Total free = totals.stream().filter(total -> !total.isHeld).findFirst().orElse(null);
        if (free == null) {
            if (name == 0) name = runtime.randomLong() ^ runtime.wallMillis();
            long element =
                    KeyHash.of(
                            new WireWriter()
                                    .i64(name)
                                    .i64(row.table.value())
                                    .i64(row.insertedAt)
                                    .i32(totals.size())
                                    .take());
            free =
                    new Total(
                            row,
                            row.elementPrefix.concat(Bytes.ofLong(element)),
                            hasForgotten ? null : Cells.NONE);
            totals.add(free);
        }
        free.isHeld = true;
        return free;
    }

    synchronized void release(Total total) {
        total.isHeld = false;
        wakeNext(total.row);
    }

    /// Later totals get another name, so that none has this one's element.
    synchronized void retire(Total total) {
        rows.getOrDefault(total.row, new ArrayList<>()).remove(total);
        name = 0;
        hasForgotten = false;
        wakeNext(total.row);
    }
}
