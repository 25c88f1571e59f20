package io.capstan.sql.cell;

import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a statement may do to the rows of one table, whatever its storage is.
///
/// @param columns by their numbers: those that an update names, or that an insert gives a value or
///   its default
/// @param maxRows [#MANY] if the statement does not tell
public record TableWrite(
        TableDefinition table,
        WriteOperation operation,
        SortedMap<Integer, Value> columns,
        int maxRows) {
    public static final int MANY = Integer.MAX_VALUE;

    /// Where the new value of a column comes from.
    public enum Value {
        GIVEN,
        /// Its default, or a given value.
        DEFAULT,
        /// The old value and a constant that is not negative.
        INCREASED,
        /// The old value plus or minus anything.
        ADDED,
        /// Any other expression that reads the old value.
        COMPUTED;

        public boolean readsColumn() {
            return this != GIVEN && this != DEFAULT;
        }
    }

    public static TableWrite of(
            TableDefinition table, WriteOperation operation, List<Integer> columns, Value value) {
        SortedMap<Integer, Value> all = new TreeMap<>();
        columns.forEach(column -> all.put(column, value));
        return new TableWrite(table, operation, all, MANY);
    }

    public static TableWrite deletion(TableDefinition table) {
        return of(table, WriteOperation.DELETE, List.of(), Value.GIVEN);
    }

    public TableWrite on(TableDefinition other) {
        return new TableWrite(other, operation, columns, maxRows);
    }

    public TableWrite ofAtMost(int rows) {
        return new TableWrite(table, operation, columns, rows);
    }

    /// Whether it may give one of these columns a value, also through a column that is tied to it.
    public boolean sets(List<Integer> numbers) {
        if (operation != WriteOperation.UPDATE) return operation == WriteOperation.INSERT;
        var written = new BitSet();
        for (int number : columns.keySet()) {
            written.set(number);
            table.columnsGeneratedFrom(number).forEach(column -> written.set(column.number()));
        }
        if (table.hasCells())
            for (BitSet tied : TiedColumns.of(table))
                if (tied.intersects(written)) written.or(tied);
        return numbers.stream().anyMatch(written::get);
    }

    /// Whether it may take a parent from the children of this key.
    public boolean removesParentOf(ForeignKey key) {
        return operation == WriteOperation.DELETE
                || (operation == WriteOperation.UPDATE && sets(key.parentColumns()));
    }
}
