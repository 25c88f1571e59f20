package io.capstan.cql.statement;

import io.capstan.core.Bytes;
import io.capstan.cql.row.RowValues;
import io.capstan.cql.store.PartitionUpdate;
import io.capstan.cql.store.Slice;
import io.capstan.cql.term.Scope;
import io.capstan.kernel.cell.Cell;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A modification with its values: the partitions and rows that it names, and its cells for them.
final class Write {
    final ModificationPlan plan;
    final Scope scope;
    final List<Bytes> partitionKeys;

    /// None if it changes only static columns.
    final List<Slice> slices;

    private final int ttlSeconds;

    Write(ModificationPlan plan, Scope scope) {
        this.plan = plan;
        this.scope = scope;
        partitionKeys = plan.where.partitionKeys(scope);
        slices = plan.onlyStatics ? List.of() : plan.where.slices(scope);
        ttlSeconds = plan.ttlSeconds(scope);
    }

    /// `present` gives the row with a clustering key as it was read, or the static columns for an
    /// empty one.
    void addTo(
            PartitionUpdate update, long timestamp, Function<Bytes, @Nullable RowValues> present) {
        if (plan.deletesRows) {
            for (Slice slice : slices)
                scope.environment()
                        .keep(
                                (long) Scope.OBJECT_BYTES
                                        + update.partitionKey().length()
                                        + slice.from().length()
                                        + slice.until().length());
            if (!plan.where.restrictsClustering()) update.deletePartition(timestamp);
            else for (Slice slice : slices) update.deleteRows(slice, timestamp);
            return;
        }
        if (plan.where.namesRows()) {
            for (Slice slice : slices)
                writeRow(
                        new RowWriter(
                                update,
                                slice.from(),
                                scope,
                                timestamp,
                                ttlSeconds,
                                present.apply(slice.from())));
        }
        if (!plan.table.hasStatics() || (slices.isEmpty() && !plan.onlyStatics)) return;

        // As in Cassandra, a static counter or list changes once for each row that is named.
        for (int left = Math.max(1, slices.size()); left > 0; left--) {
            var statics =
                    new RowWriter(
                            update,
                            Bytes.EMPTY,
                            scope,
                            timestamp,
                            ttlSeconds,
                            present.apply(Bytes.EMPTY));
            for (ColumnChange change : plan.changes)
                if (change.column().isStatic()) change.action().accept(statics);
        }
    }

    private void writeRow(RowWriter row) {
        if (plan.inserts) row.add(Cell.marker(row.timestamp()));
        plan.scaledKeys.forEach((column, value) -> row.set(column, value.evaluate(scope)));
        for (ColumnChange change : plan.changes)
            if (!change.column().isStatic()) change.action().accept(row);
    }
}
