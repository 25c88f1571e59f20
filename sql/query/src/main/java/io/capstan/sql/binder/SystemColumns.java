package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.expression.SystemColumn;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Index;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The columns `tableoid`, `ctid` and `xmin` of a stored table, which `*` leaves out.
final class SystemColumns {
    static final String XMIN = "xmin";

    private SystemColumns() {}

    /// `values` has one for each column of the table, the hidden ones included.
    static List<NamedValue> of(BaseTable table, List<? extends Expression> values) {
        int position = table.columns().indexOf(Column.VERSION);
        if (position < 0 || !(values.get(position) instanceof SlotValue version))
            return locating(table, values);

        List<NamedValue> all = new ArrayList<>(locating(table, values));
        all.add(
                new NamedValue(
                        XMIN,
                        new SlotValue(
                                version.slot(),
                                version.type(),
                                version.table(),
                                XMIN,
                                version.position()),
                        SqlException.NO_POSITION,
                        table.oid(),
                        Column.VERSION.number()));
        return all;
    }

    private static List<NamedValue> locating(BaseTable table, List<? extends Expression> values) {
        Index primary = table.primaryIndex().orElse(null);
        if (primary == null) return List.of();
        List<Expression> key =
                primary.parts().stream()
                        .<Expression>map(part -> values.get(part.column()))
                        .toList();
        if (table.hasDescendants())
            return List.of(
                    named(Column.TABLEOID, key.getFirst(), table),
                    ctid(table, key.getLast(), values));
        return List.of(
                named(
                        Column.TABLEOID,
                        new SystemColumn(
                                Column.TABLEOID.name(), SqlType.OID, key, _ -> (long) table.oid()),
                        table),
                ctid(table, key.getFirst(), values));
    }

    private static NamedValue ctid(
            BaseTable table, Expression neverNull, List<? extends Expression> values) {
        List<Expression> operands = new ArrayList<>(values);
        operands.addFirst(neverNull);
        return named(
                Column.CTID,
                new SystemColumn(
                        Column.CTID.name(),
                        SqlType.TID,
                        operands,
                        row -> table.tidOf(Arrays.copyOfRange(row, 1, row.length))),
                table);
    }

    private static NamedValue named(Column column, Expression value, BaseTable table) {
        return new NamedValue(
                column.name(), value, SqlException.NO_POSITION, table.oid(), column.number());
    }
}
