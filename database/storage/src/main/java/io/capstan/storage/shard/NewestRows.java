package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.program.RowSource;
import io.capstan.kernel.protocol.RowVisitor;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The newest rows of a range table, with those that the store does not have yet, for a program on
/// the host's loop.
final class NewestRows implements RowSource {
    /// Ends a run that has passed too many deleted rows for the loop.
    static final class TooManyDeleted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        TooManyDeleted() {
            super("too many deleted rows", null, false, false);
        }
    }

    /// Passing so many deleted rows takes a command some milliseconds.
    static final int MAX_DELETED_ON_LOOP = 4_096;

    private final PointInTimeView view;
    private final SnapshotRows stored;
    private final Supplier<NavigableMap<Bytes, Optional<Row>>> unflushed;
    private long deletedLeft = Long.MAX_VALUE;

    NewestRows(
            PointInTimeView view,
            SnapshotRows stored,
            Supplier<NavigableMap<Bytes, Optional<Row>>> unflushed) {
        this.view = view;
        this.stored = stored;
        this.unflushed = unflushed;
    }

    /// Replicas keep different deleted rows, so they may decide only where a program runs.
    NewestRows passingAtMost(long deletedRows) {
        deletedLeft = deletedRows;
        return this;
    }

    @Override
    public Optional<Row> get(Bytes key) {
        return view.get(key);
    }

    @Override
    public void scan(KeyRange keys, boolean backward, Predicate<Row> visitor) {
        if (backward) new BackwardScan(keys, visitor).run();
        else
            view.scanFrom(
                    keys.from(),
                    new RowVisitor() {
                        @Override
                        public boolean row(Row row) {
                            return keys.contains(row.key()) && visitor.test(row);
                        }

                        @Override
                        public boolean deletedRow(Bytes key) {
                            return --deletedLeft >= 0 && keys.contains(key);
                        }
                    });
        // Only now, so that the view remembers the rows that it has passed.
        if (deletedLeft < 0) throw new TooManyDeleted();
    }

    private void passDeleted() {
        if (--deletedLeft < 0) throw new TooManyDeleted();
    }

    private final class BackwardScan implements Predicate<Row> {
        private final KeyRange keys;
        private final Predicate<Row> visitor;
        private final NavigableMap<Bytes, Optional<Row>> changes = unflushed.get();
        private Map.@Nullable Entry<Bytes, Optional<Row>> change;
        private boolean goesOn = true;

        BackwardScan(KeyRange keys, Predicate<Row> visitor) {
            this.keys = keys;
            this.visitor = visitor;
            change =
                    keys.until().isEmpty() ? changes.lastEntry() : changes.lowerEntry(keys.until());
        }

        void run() {
            stored.scan(keys, true, this, NewestRows.this::passDeleted);
            visitChangesFrom(keys.from());
        }

        @Override
        public boolean test(Row row) {
            visitChangesFrom(row.key());
            if (goesOn && !changes.containsKey(row.key())) goesOn = visitor.test(row);
            return goesOn;
        }

        private void visitChangesFrom(Bytes lowest) {
            while (goesOn && change != null && change.getKey().compareTo(lowest) >= 0) {
                Optional<Row> row = change.getValue();
                change = changes.lowerEntry(change.getKey());
                if (row.isPresent()) goesOn = visitor.test(row.get());
            }
        }
    }
}
