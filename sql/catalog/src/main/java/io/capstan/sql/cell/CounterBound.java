package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Amounts;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.TypeName;
import io.capstan.sql.type.Values;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// The lower bound that a CHECK gives a counter. What lies above it is counted in **units**, the
/// smallest steps of the column's type.
///
/// @param least the lowest value, in units
public record CounterBound(TableColumn column, CheckConstraint check, int scale, BigInteger least) {
    private static final List<String> INTEGER_TYPES = List.of("int2", "int4", "int8");

    /// The highest of each counter that has one.
    public static List<CounterBound> allOf(TableDefinition table) {
        if (!table.hasCells() || table.checks().isEmpty()) return List.of();
        Map<Integer, CounterBound> byColumn = new TreeMap<>();
        for (CheckConstraint check : table.checks())
            of(table, check)
                    .ifPresent(bound ->
                            byColumn.merge(
                                    bound.number(),
                                    bound,
                                    BinaryOperator.maxBy(
                                            Comparator.comparing(CounterBound::least))));
        return List.copyOf(byColumn.values());
    }

    /// Empty unless the check compares a counter of fixed scale with a constant, as `pieces >= 0`
    /// or `0 < pieces` do.
    public static Optional<CounterBound> of(TableDefinition table, CheckConstraint check) {
        StoredExpression condition = check.condition();
        if (condition.columns().size() != 1
                || !MergedColumns.of(table).counters().containsAll(condition.columns())
                || !condition.bindings().objects().isEmpty()
                || !(Parser.parseExpression(condition.sql())
                        instanceof Expr.Binary(String operator, Expr left, Expr right, int _))
                || !List.of(">=", ">", "<=", "<").contains(operator)) return Optional.empty();
        boolean isFirst = operator.startsWith(">");
        TableColumn column = table.column(condition.columns().getFirst());
        OptionalInt scale = Values.fixedScale(column.type());
        if (scale.isEmpty() || !((isFirst ? left : right) instanceof Expr.ColumnRef))
            return Optional.empty();
        return constant(isFirst ? right : left)
                .map(value -> value.movePointRight(scale.getAsInt()))
                .map(units ->
                        operator.endsWith("=")
                                ? units.setScale(0, RoundingMode.CEILING)
                                : units.setScale(0, RoundingMode.FLOOR).add(BigDecimal.ONE))
                .map(least ->
                        new CounterBound(column, check, scale.getAsInt(), least.toBigInteger()));
    }

    private static Optional<BigDecimal> constant(Expr expression) {
        return switch (expression) {
            case Expr.IntegerLiteral integer -> Optional.of(BigDecimal.valueOf(integer.value()));
            case Expr.DecimalLiteral decimal -> number(decimal.text());
            case Expr.StringLiteral text -> number(text.value());
            case Expr.Unary sign when sign.operator().equals("-") ->
                    constant(sign.operand()).map(BigDecimal::negate);
            case Expr.Cast cast ->
                    constant(cast.operand()).filter(value -> keeps(cast.type(), value));
            default -> Optional.empty();
        };
    }

    private static boolean keeps(TypeName type, BigDecimal value) {
        String name = type.name().name();
        return type.modifiers().isEmpty()
                && (name.equals("numeric") || (INTEGER_TYPES.contains(name) && value.scale() <= 0));
    }

    private static Optional<BigDecimal> number(String text) {
        return Optional.of(text).filter(its -> its.matches("-?\\d*\\.?\\d+")).map(BigDecimal::new);
    }

    public int number() {
        return column.number();
    }

    /// Whether shares that were made for `other` mean the same.
    public boolean countsLike(CounterBound other) {
        return number() == other.number() && scale == other.scale && least.equals(other.least);
    }

    public BigDecimal amountOf(BigInteger units) {
        return new BigDecimal(units, scale);
    }

    BigInteger unitsOf(BigDecimal amount) {
        return amount.movePointRight(scale).toBigInteger();
    }

    /// The units by which a value is above the bound. NULL has none.
    BigInteger supplyOf(@Nullable Object value) {
        return switch (value) {
            case null -> BigInteger.ZERO;
            case Long integer -> BigInteger.valueOf(integer).subtract(least);
            case BigDecimal decimal -> unitsOf(decimal).subtract(least);
            default ->
                    throw SqlErrors.of(
                            SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                            "bounded counter \"%s\" cannot be NaN",
                            column.name());
        };
    }

    /// The same for a row in the format of other tables.
    public BigInteger supplyIn(TableDefinition table, Bytes row) {
        return supplyOf(RowFields.of(table, row).value(column));
    }

    /// What the cells of a write add, in units.
    public BigInteger incrementIn(Cells written) {
        return RowCells.ofColumn(written, number()).stream()
                .filter(cell -> cell.kind() == Cell.Kind.INCREMENT)
                .map(cell -> unitsOf(Amounts.read(cell.value())))
                .reduce(BigInteger.ZERO, BigInteger::add);
    }
}
