package io.capstan.sql.cell;

import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/// The columns that a CHECK, a foreign key, a generated column, an index or the option `tied` ties
/// together. A write of one writes all, so the merged row keeps the constraint, and has its entry
/// in the index.
final class TiedColumns {
    private TiedColumns() {}

    /// Groups of the numbers of columns beside the key. No column is in two.
    static List<BitSet> of(TableDefinition table) {
        List<BitSet> groups = new ArrayList<>();
        for (CheckConstraint check : table.checks())
            join(
                    groups,
                    table,
                    table.columns().stream()
                            .map(TableColumn::number)
                            .filter(check.condition()::reads));
        for (ForeignKey key : table.foreignKeys()) join(groups, table, key.columns().stream());
        for (TableColumn column : table.columns())
            if (column.defaultValue() instanceof ColumnDefault.Generated generated)
                join(
                        groups,
                        table,
                        Stream.concat(
                                Stream.of(column.number()),
                                generated.expression().columns().stream()));
        join(groups, table, MergedColumns.tiedIn(table).stream());
        for (IndexDefinition index : table.indexes())
            if (index.tiesColumns())
                join(
                        groups,
                        table,
                        CellIndex.usableParts(table, index).stream()
                                .map(IndexDefinition.Part::column));
        return groups;
    }

    private static void join(List<BitSet> groups, TableDefinition table, Stream<Integer> columns) {
        var joined = new BitSet();
        columns.forEach(joined::set);
        // The advisor also asks about tables that lack a key.
        table.primaryKey().ifPresent(key -> key.columns().forEach(joined::clear));
        for (BitSet group : groups) if (group.intersects(joined)) joined.or(group);
        groups.removeIf(joined::intersects);
        if (joined.cardinality() > 1) groups.add(joined);
    }
}
