package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.row.ElementCells;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.syntax.Statement.Assignment;
import io.capstan.cql.term.Operations;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import io.capstan.kernel.cell.Cell;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a statement does to one column. Some changes of lists need the row as it is.
record ColumnChange(Column column, boolean needsRow, Consumer<RowWriter> action) {
    static ColumnChange set(Column column, Term value) {
        return with(column, value, (row, bytes) -> row.set(column, bytes));
    }

    /// A change that does nothing if its value is not set.
    private static ColumnChange with(
            Column column, Term value, BiConsumer<RowWriter, @Nullable Bytes> action) {
        return new ColumnChange(
                column,
                false,
                row -> {
                    if (!value.isUnset(row.scope()))
                        action.accept(row, value.evaluate(row.scope()));
                });
    }

    private ColumnChange needingRow() {
        return new ColumnChange(column, true, action);
    }

    static Column columnOf(Expression target, Table table) {
        Expression whole =
                target instanceof Expression.Element element
                        ? element.of()
                        : target instanceof Expression.Field field ? field.of() : target;
        return table.require(whole.toString());
    }

    static ColumnChange assign(Assignment assignment, TermCompiler compiler, boolean conditional) {
        Column column = columnOf(assignment.target(), compiler.table());
        CqlType type = column.type();
        check(!column.isKey(), "PRIMARY KEY part {} found in SET part", column);
        Expression value = assignment.value();
        String refusal = "Invalid operation (" + text(assignment) + ")";
        if (assignment.target() instanceof Expression.Element element) {
            checkCollection(column, refusal);
            check(!(type instanceof CqlType.SetType), "{} for set column {}", refusal, column);
            return element(
                    column,
                    key(column, element.key(), compiler),
                    compiler.compile(value, "value(" + column + ")", type.parts().getLast()),
                    true);
        }
        if (assignment.target() instanceof Expression.Field field) {
            int position = fieldPosition(column, field.name(), refusal);
            return with(
                    column,
                    compiler.compile(value, field.toString(), type.partAt(position)),
                    (row, bytes) -> row.put(column, ElementCells.fieldPath(position), bytes));
        }
        return switch (assignment.change()) {
            case SET -> {
                Term term = compiler.compile(value, column.name(), type);
                check(
                        type != Scalar.COUNTER,
                        "Cannot set the value of counter column {} (counters can only be incremented/decremented, not set)",
                        column);
                yield set(column, term);
            }
            case PREPEND -> {
                Term term = compiler.compile(value, column.name(), type);
                check(
                        type instanceof CqlType.ListType,
                        "{} for non list column {}",
                        refusal,
                        column);
                check(type.isMultiCell(), "{} for frozen list column {}", refusal, column);
                yield with(column, term, (row, bytes) -> row.extend(column, bytes, true));
            }
            case ADD, SUBTRACT -> {
                boolean adds = assignment.change() == Statement.Change.ADD;
                if (type == Scalar.COUNTER)
                    yield increment(column, compiler.compile(value, column.name(), type), adds);
                if (conditional
                        && adds
                        && type instanceof Scalar scalar
                        && (scalar.isNumber() || scalar.isText()))
                    yield addTo(column, value, compiler);
                check(
                        type.isCollection(),
                        "{} for {} column {}",
                        refusal,
                        type instanceof CqlType.TupleType && adds ? "tuple" : "non counter",
                        column);
                checkCollection(column, refusal);
                yield adds
                        ? with(
                                column,
                                compiler.compile(value, column.name(), type),
                                (row, bytes) -> row.extend(column, bytes, false))
                        : subtract(column, value, compiler);
            }
        };
    }

    private static String text(Assignment assignment) {
        Expression target = assignment.target();
        return target
                + " = "
                + switch (assignment.change()) {
                    case SET -> assignment.value();
                    case ADD -> target + " + " + assignment.value();
                    case SUBTRACT -> target + " - " + assignment.value();
                    // Cassandra's message has a minus here.
                    case PREPEND -> assignment.value() + " - " + target;
                };
    }

    static ColumnChange delete(Expression target, TermCompiler compiler) {
        Column column = columnOf(target, compiler.table());
        check(
                !column.isKey(),
                "Invalid identifier {} for deletion (should not be a PRIMARY KEY part)",
                column);
        if (target instanceof Expression.Element element) {
            checkCollection(column, "Invalid deletion operation");
            return element(
                    column,
                    key(column, element.key(), compiler),
                    new Term.Constant(Scalar.BLOB, null),
                    false);
        }
        if (target instanceof Expression.Field field) {
            check(
                    column.type().isMultiCell() || !(column.type() instanceof CqlType.UserType),
                    "Frozen UDT column {} does not support field deletions",
                    column);
            Bytes path =
                    ElementCells.fieldPath(
                            fieldPosition(column, field.name(), "Invalid deletion operation"));
            return new ColumnChange(column, false, row -> row.put(column, path, null));
        }
        boolean manyCells = column.type().isMultiCell() || column.type() == Scalar.COUNTER;
        return new ColumnChange(
                column,
                false,
                row ->
                        row.add(
                                manyCells
                                        ? Cell.columnDeletion(column.id(), row.timestamp())
                                        : Cell.tombstone(
                                                column.id(), Bytes.EMPTY, row.timestamp())));
    }

    private static void checkCollection(Column column, String refusal) {
        check(column.type().isCollection(), "{} for non collection column {}", refusal, column);
        check(column.type().isMultiCell(), "{} for frozen collection column {}", refusal, column);
    }

    private static int fieldPosition(Column column, String field, String refusal) {
        if (!(column.type() instanceof CqlType.UserType type))
            throw invalid("{} for non-UDT column {}", refusal, column);
        check(type.isMultiCell(), "{} for frozen UDT column {}", refusal, column);
        check(
                type.names().contains(field),
                "UDT column {} does not have a field named {}",
                column,
                field);
        return type.names().indexOf(field);
    }

    static Term key(Column column, Expression key, TermCompiler compiler) {
        if (column.type() instanceof CqlType.ListType)
            return compiler.compile(key, "idx(" + column + ")", Scalar.INT);
        return compiler.compile(
                key,
                (column.type() instanceof CqlType.MapType ? "key(" : "value(") + column + ")",
                column.type().partAt(0));
    }

    private static ColumnChange element(Column column, Term key, Term value, boolean sets) {
        if (column.type() instanceof CqlType.ListType)
            return new ColumnChange(
                    column, true, row -> listElement(row, column, key, value, sets));
        String what = column.type() instanceof CqlType.MapType ? "map key" : "set element";
        return with(
                column,
                value,
                (row, bytes) -> {
                    check(!key.isUnset(row.scope()), "Invalid unset {}", what);
                    Bytes wanted = key.evaluate(row.scope());
                    if (wanted == null) throw invalid("Invalid null {}", what);
                    if (bytes == null) row.put(column, OrderedBytes.of(key.type(), wanted), null);
                    else row.add(ElementCells.entry(column, wanted, bytes, row.timestamp()));
                });
    }

    private static void listElement(
            RowWriter row, Column column, Term index, Term value, boolean sets) {
        if (index.isUnset(row.scope())) {
            check(!sets, "Invalid unset value for list index");
            return;
        }
        Bytes position = index.evaluate(row.scope());
        if (position == null || position.isEmpty())
            throw invalid("Invalid null value for list index");
        List<Cell> cells = row.presentCells(column);
        check(
                !cells.isEmpty(),
                "Attempted to {} a list which is null",
                sets ? "set an element on" : "delete an element from");
        int at = position.intAt(0);
        check(
                at >= 0 && at < cells.size(),
                "List index {} out of bound, list has size {}",
                at,
                cells.size());
        if (!value.isUnset(row.scope()))
            row.put(column, cells.get(at).element(), value.evaluate(row.scope()));
    }

    private static ColumnChange subtract(Column column, Expression value, TermCompiler compiler) {
        CqlType element = column.type().partAt(0);
        var keys = new CqlType.SetType(element, false);
        check(
                !(column.type() instanceof CqlType.MapType
                        && (value instanceof Expression.MapLiteral
                                || value instanceof Expression.ListLiteral)),
                "Value for a map substraction has to be a set, but was: '{}'",
                value);
        if (!(column.type() instanceof CqlType.ListType)) {
            return with(
                    column,
                    compiler.compile(value, column.name(), keys),
                    (row, bytes) ->
                            Elements.of(keys, bytes)
                                    .forEach(key ->
                                            row.put(column, OrderedBytes.of(element, key), null)));
        }
        return with(
                        column,
                        compiler.compile(value, column.name(), column.type()),
                        (row, bytes) -> {
                            var unwanted = new TreeSet<>(Elements.of(column.type(), bytes));
                            for (Cell cell : row.presentCells(column))
                                if (unwanted.contains(cell.value()))
                                    row.put(column, cell.element(), null);
                        })
                .needingRow();
    }

    /// Only a conditional statement may add to a number or text. Null stays null.
    private static ColumnChange addTo(Column column, Expression operand, TermCompiler compiler) {
        Term amount = compiler.compile(operand, column.name(), column.type());
        Term result =
                Operations.combine(
                        new Expression.Arithmetic(
                                '+', new Expression.ColumnName(column.name()), operand),
                        compiler.column(column),
                        amount);
        return with(
                        column,
                        amount,
                        (row, _) -> {
                            row.scope().moveTo(row.present(), List.of());
                            Bytes value = result.evaluate(row.scope());
                            if (value != null) row.set(column, value);
                        })
                .needingRow();
    }

    private static ColumnChange increment(Column column, Term amount, boolean adds) {
        return with(
                column,
                amount,
                (row, bytes) -> {
                    if (bytes == null || bytes.isEmpty())
                        throw invalid("Invalid null value for counter increment/decrement");
                    long delta = bytes.longAt(0);
                    check(
                            adds || delta != Long.MIN_VALUE,
                            "The negation of {} overflows supported counter precision (signed 8 bytes integer)",
                            delta);
                    row.add(Cell.increment(column.id(), adds ? delta : -delta, row.timestamp()));
                });
    }
}
