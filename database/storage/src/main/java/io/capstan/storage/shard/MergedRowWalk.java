package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the rows of a leaderless shard that garbage collection must look at: those that are not
/// [clean][MergedRows#isClean], and all rows behind a head that deletes ranges. Each step reads a
/// snapshot on a reader thread, within the [RowsToClean].
///
/// Invariant: the collector gets each row as it is at the end of the step.
final class MergedRowWalk {
    /// A step ends after rows of this weight.
    private static final int MAX_STEP_BYTES = 1 << 20;

    /// What a seek counts as in a step's limit. The walk passes so many other rows before it seeks.
    private static final int SEEK_COST = 8;

    /// `stored`: what the store has in the row's place. `passed`: the clean rows before it.
    record Found(Bytes routingKey, Bytes stored, VersionedRow row, int passed) {}

    record Step(List<Found> named, List<Found> walked, boolean isLast) {}

    private final KvStore store;
    private final MergedRows rows;
    private @Nullable RowRanges pass;
    private @Nullable StoreJob<Step> job;
    private RecentWrites written = new RecentWrites();

    /// The routing key at which the next step begins; null at the end.
    private @Nullable Bytes from = Bytes.EMPTY;

    private @Nullable Bytes deletingHead;
    private int passed;
    private long bytes;

    MergedRowWalk(KvStore store, MergedRows rows) {
        this.store = store;
        this.rows = rows;
    }

    /// `named`: the routing keys of further rows to read.
    StoreJob<?> beginStep(int limit, List<Bytes> named) {
        if (pass == null) pass = rows.toClean.beginPass();
        RowRanges wanted = pass;
        written = rows.noteWrites();
        job =
                StoreJob.on(
                        store.uncachedSnapshot(),
                        view ->
                                new Step(
                                        named.stream().flatMap(key -> get(view, key, 0)).toList(),
                                        walk(view, wanted, limit),
                                        from == null));
        return job;
    }

    private List<Found> walk(KvStore.View view, RowRanges wanted, int limit) {
        List<Found> found = new ArrayList<>();
        bytes = 0;
        for (int left = limit;
                left > 0 && from != null && bytes < MAX_STEP_BYTES;
                left -= SEEK_COST)
            try (KvStore.Cursor cursor =
                    view.scan(rows.storeKey(from), rows.storeKey(Bytes.EMPTY).prefixEnd())) {
                for (int outside = 0; left > 0 && bytes < MAX_STEP_BYTES; left--) {
                    from = null;
                    if (!cursor.next()) break;
                    Bytes key = cursor.key().slice(StoreKeys.PREFIX, cursor.key().length());
                    from = DeletedRanges.after(key);
                    if (deletingHead != null && !key.startsWith(deletingHead)) deletingHead = null;
                    if (deletingHead != null || wanted.contains(RowsToClean.shortened(key))) {
                        outside = 0;
                        visit(read(view, key, cursor.value(), passed), found);
                    } else if (++outside > SEEK_COST) {
                        skipFrom(key, wanted);
                        break;
                    } else passed++;
                }
            }
        return found;
    }

    private void skipFrom(Bytes key, RowRanges wanted) {
        int next = wanted.reaching(RowsToClean.shortened(key));
        from = next < wanted.count() ? wanted.first(next) : null;
        // Nobody knows how many rows lie in between.
        passed = Integer.MAX_VALUE / 2;
    }

    private void visit(Found next, List<Found> found) {
        bytes += next.row.weight();
        passed++;
        if (rows.deletesRanges(next.row)) deletingHead = next.routingKey;
        if (deletingHead == null && rows.isClean(next.row) && !RowPieces.Summary.isIn(next.stored))
            return;
        found.add(next);
        passed = 0;
    }

    private Stream<Found> get(KvStore.View view, Bytes key, int passedRows) {
        return view
                .get(rows.storeKey(key))
                .map(stored -> read(view, key, stored, passedRows))
                .stream();
    }

    private Found read(KvStore.View view, Bytes key, Bytes stored, int passedRows) {
        VersionedRow row =
                RowPieces.Summary.isIn(stored)
                        ? CellRows.merge(rows.pieces.read(view, key, stored))
                        : MergedRows.decoded(stored);
        return new Found(key, stored, row, passedRows);
    }

    Step endStep() {
        Step old = Objects.requireNonNull(job).result();
        Step present = new Step(present(old.named), present(old.walked), old.isLast);
        written.close();
        return present;
    }

    /// A row that was written meanwhile is in memory, so the loop can read it again.
    private List<Found> present(List<Found> old) {
        return old.stream()
                .flatMap(each ->
                        written.mayInclude(each.routingKey)
                                ? get(store.latest(), each.routingKey, each.passed)
                                : Stream.of(each))
                .toList();
    }

    void endPass() {
        rows.toClean.endPass();
        pass = null;
        from = Bytes.EMPTY;
    }
}
