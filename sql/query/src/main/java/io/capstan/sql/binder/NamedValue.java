package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.OutputColumn;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// A column that a query can refer to, or that it returns. `tableOid` and `columnNumber` are 0
/// unless it comes straight from a relation.
record NamedValue(String name, Expression value, int position, int tableOid, int columnNumber) {
    NamedValue(String name, Expression value, int position) {
        this(name, value, position, 0, 0);
    }

    SqlType type() {
        return value.type();
    }

    Operand operand() {
        return new Operand(value, position);
    }

    NamedValue named(String newName) {
        return new NamedValue(newName, value, position, tableOid, columnNumber);
    }

    NamedValue with(Expression newValue) {
        return new NamedValue(name, newValue, position, tableOid, columnNumber);
    }

    NamedValue at(int newPosition) {
        return new NamedValue(
                name,
                value instanceof SlotValue slot ? slot.at(newPosition) : value,
                newPosition,
                tableOid,
                columnNumber);
    }

    static List<Expression> values(List<NamedValue> columns) {
        return columns.stream().map(NamedValue::value).toList();
    }

    static List<Operand> operands(List<NamedValue> columns) {
        return columns.stream().map(NamedValue::operand).toList();
    }

    static SlotList slots(List<NamedValue> columns) {
        return SlotList.of(Expressions.references(values(columns)));
    }

    static List<OutputColumn> describe(List<NamedValue> columns) {
        return columns.stream()
                .map(column ->
                        new OutputColumn(
                                column.name, column.type(), column.tableOid, column.columnNumber))
                .toList();
    }

    /// Gives the first columns the names of an alias list.
    static List<NamedValue> rename(List<NamedValue> columns, List<String> names, String owner) {
        if (names.size() > columns.size()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_REFERENCE,
                    owner
                            + " has "
                            + columns.size()
                            + " columns available but "
                            + names.size()
                            + " columns specified");
        }
        List<NamedValue> renamed = new ArrayList<>(columns);
        for (int i = 0; i < names.size(); i++) {
            renamed.set(i, columns.get(i).named(names.get(i)));
        }
        return renamed;
    }
}
