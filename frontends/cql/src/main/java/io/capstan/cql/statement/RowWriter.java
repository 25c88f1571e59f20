package io.capstan.cql.statement;

import io.capstan.core.Bytes;
import io.capstan.cql.row.ElementCells;
import io.capstan.cql.row.RowValues;
import io.capstan.cql.schema.Column;
import io.capstan.cql.store.PartitionUpdate;
import io.capstan.cql.term.Scope;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds the cells of one statement to one row. `present` is the row as it was read, if it was.
record RowWriter(
        PartitionUpdate update,
        Bytes clustering,
        Scope scope,
        long timestamp,
        int ttlSeconds,
        @Nullable RowValues present,
        List<Cell> added) {
    RowWriter(
            PartitionUpdate update,
            Bytes clustering,
            Scope scope,
            long timestamp,
            int ttlSeconds,
            @Nullable RowValues present) {
        this(update, clustering, scope, timestamp, ttlSeconds, present, new ArrayList<>());
    }

    void add(Cell cell) {
        long keyBytes = (long) update.partitionKey().length() + clustering.length();
        long placeBytes = (long) Scope.OBJECT_BYTES + cell.element().length();
        // An entry of an index repeats the row's key.
        scope.environment()
                .keep(
                        (added.isEmpty() ? keyBytes : 0)
                                + placeBytes
                                + cell.value().length()
                                + (update.table().indexes().isEmpty() ? 0 : keyBytes + placeBytes));
        added.add(cell);
        boolean expires = ttlSeconds > 0 && cell.kind() == Cell.Kind.VALUE;
        update.add(
                clustering,
                expires ? cell.expiring(ttlSeconds, scope.environment().nowMillis() / 1000) : cell);
    }

    /// Replaces all of a column; null deletes it.
    void set(Column column, @Nullable Bytes value) {
        if (!column.type().isMultiCell()) {
            put(column, Bytes.EMPTY, value);
            return;
        }
        add(Cell.columnDeletion(column.id(), timestamp - 1));
        extend(column, value, false);
    }

    void put(Column column, Bytes element, @Nullable Bytes value) {
        add(
                value == null
                        ? Cell.tombstone(column.id(), element, timestamp)
                        : Cell.value(column.id(), element, value, timestamp));
    }

    void extend(Column column, @Nullable Bytes value, boolean inFront) {
        if (value == null) return;
        Scope.Environment node = scope.environment();
        ElementCells.of(
                        column,
                        value,
                        timestamp,
                        () ->
                                ElementCells.listPrefix(
                                        (inFront ? -1 : 1) * node.nextMicros(), node.randomLong()))
                .forEach(this::add);
    }

    /// With what the statement has changed so far.
    List<Cell> presentCells(Column column) {
        Stream<Cell> before = present == null ? Stream.of() : present.cells(column).stream();
        return Cells.of(
                        Stream.concat(
                                        before,
                                        added.stream().filter(cell -> cell.column() == column.id()))
                                .toList())
                .live(0)
                .all();
    }
}
