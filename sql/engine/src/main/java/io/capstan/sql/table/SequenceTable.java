package io.capstan.sql.table;

import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sequence in FROM: one row with its state.
record SequenceTable(String schema, SequenceDefinition sequence) implements VirtualTable {
    @Override
    public String name() {
        return sequence.name();
    }

    @Override
    public int oid() {
        return sequence.oid();
    }

    @Override
    public List<Column> columns() {
        return List.of(
                new Column("last_value", SqlType.INT8, 1),
                new Column("log_cnt", SqlType.INT8, 2),
                new Column("is_called", SqlType.BOOL, 3));
    }

    @Override
    public List<@Nullable Object[]> rows(StatementContext context) {
        SequenceCounter counter = ((TableContext) context).sequences().read(sequence);
        List<@Nullable Object[]> rows = new ArrayList<>();
        rows.add(new Object[] {counter.lastValue(), 0L, counter.called()});
        return rows;
    }
}
