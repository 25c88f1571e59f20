package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.AggregateCall;
import io.capstan.sql.execution.OrderedSetResult;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.FunctionKind;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds `f(direct) WITHIN GROUP (ORDER BY keys)` as an aggregate that collects the sorted keys,
/// and an [OrderedSetResult] over it. So the direct arguments are evaluated once for each group.
record OrderedSetBinder(ExpressionBinder binder, Expr.FunctionCall call) {
    /// Also a call that should have had the clause.
    static boolean handles(Expr.FunctionCall call) {
        if (call.withinGroup()) return true;
        OrderedSetResult.Kind kind = kindOf(call);
        return kind != null
                && call.arguments().size()
                        > (kind == OrderedSetResult.Kind.MODE || kind.isHypothetical() ? 0 : 1);
    }

    private static OrderedSetResult.@Nullable Kind kindOf(Expr.FunctionCall call) {
        if (call.name().schema() != null && !call.name().schema().equals("pg_catalog")) return null;
        for (OrderedSetResult.Kind kind : OrderedSetResult.Kind.values())
            if (kind.sqlName().equals(call.name().name())) return kind;
        return null;
    }

    Expression bind() {
        if (!call.withinGroup())
            throw wrongType("WITHIN GROUP is required for ordered-set aggregate %s", call);
        BindingState.Mark mark = binder.state().mark();
        List<Operand> direct = new ArrayList<>(binder.operands(call.arguments()));
        List<Operand> keys =
                new ArrayList<>(
                        binder.operands(call.orderBy().stream().map(SortKey::expr).toList()));
        OrderedSetResult.Kind kind = kindOf(call);
        if (kind == null) {
            ResolvedCall other = functions().function(call.name().name(), allTypes(direct, keys));
            throw wrongType(
                    other.kind() == FunctionKind.AGGREGATE
                            ? "%s is not an ordered-set aggregate, so it cannot have WITHIN GROUP"
                            : other.kind() == FunctionKind.WINDOW
                                    ? "window function %s cannot have WITHIN GROUP"
                                    : "WITHIN GROUP specified, but %s is not an aggregate function",
                    call);
        }
        if (kind.isHypothetical()) matchColumns(direct, keys);
        else convertArguments(kind, direct, keys);
        if (call.over() != null)
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "OVER is not supported for ordered-set aggregate %s",
                    call.name());
        List<Expression> arguments = direct.stream().map(Operand::value).toList();
        binder.calls()
                .refuse(
                        FunctionKind.AGGREGATE,
                        arguments,
                        SqlState.GROUPING_ERROR,
                        "aggregate function calls cannot be nested");
        List<Ordering> order = new ArrayList<>();
        for (SortKey key : call.orderBy())
            order.add(
                    SortKeys.ordering(
                            binder.coercions().sortable(keys.get(order.size())),
                            key,
                            binder.coercions()));
        return new OrderedSetResult(kind, arguments, order, collect(order, mark));
    }

    private Expression collect(List<Ordering> order, BindingState.Mark mark) {
        List<Expression> values = Ordering.values(order);
        var row =
                new Composite.NewRow(
                        values,
                        SqlType.rowOf(
                                0,
                                values.stream()
                                        .map(value -> new SqlType.Field("key", value.type()))
                                        .toList()));
        var aggregate =
                new AggregateCall(
                        functions().function("array_agg", List.of(row.type())),
                        List.of(row),
                        false,
                        order,
                        binder.in(Clause.FILTER).condition(call.filter()),
                        binder.state().slots.allocate());
        return new FunctionBinder(binder).aggregate(aggregate, call, mark);
    }

    private void matchColumns(List<Operand> direct, List<Operand> keys) {
        if (direct.size() != keys.size())
            throw undefined(direct, keys)
                    .withHint(
                            SqlErrors.format(
                                    "To use the hypothetical-set aggregate %s, the number of hypothetical direct arguments (here %s) must match the number of ordering columns (here %s).",
                                    call.name(), direct.size(), keys.size()));
        for (int i = 0; i < keys.size(); i++) {
            SqlType type =
                    binder.coercions()
                            .commonType("WITHIN GROUP", List.of(keys.get(i), direct.get(i)));
            direct.set(i, direct.get(i).with(binder.coercions().implicit(direct.get(i), type)));
            keys.set(i, keys.get(i).with(binder.coercions().implicit(keys.get(i), type)));
        }
    }

    private void convertArguments(
            OrderedSetResult.Kind kind, List<Operand> direct, List<Operand> keys) {
        SqlException undefined = undefined(direct, keys);
        if (keys.size() != 1 || direct.size() != (kind == OrderedSetResult.Kind.MODE ? 0 : 1))
            throw undefined;
        if (!direct.isEmpty())
            direct.set(
                    0,
                    convert(direct.getFirst(), SqlType.FLOAT8, SqlType.FLOAT8.array())
                            .orElseThrow(() -> undefined));
        if (kind == OrderedSetResult.Kind.PERCENTILE_CONT)
            keys.set(
                    0,
                    convert(keys.getFirst(), SqlType.FLOAT8, SqlType.INTERVAL)
                            .orElseThrow(() -> undefined));
    }

    private Optional<Operand> convert(Operand operand, SqlType first, SqlType second) {
        return binder.coercions()
                .convert(operand, first, CastContext.IMPLICIT)
                .or(() -> binder.coercions().convert(operand, second, CastContext.IMPLICIT))
                .map(operand::with);
    }

    private static List<SqlType> allTypes(List<Operand> direct, List<Operand> keys) {
        return Stream.concat(direct.stream(), keys.stream()).map(Operand::type).toList();
    }

    private SqlException undefined(List<Operand> direct, List<Operand> keys) {
        return SqlErrors.of(
                SqlState.UNDEFINED_FUNCTION,
                "function %s(%s) does not exist",
                call.name(),
                allTypes(direct, keys).stream()
                        .map(SqlType::displayName)
                        .collect(Collectors.joining(", ")));
    }

    private static SqlException wrongType(String format, Expr.FunctionCall call) {
        return SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, format, call.name());
    }

    private FunctionCatalog functions() {
        return binder.scope().namespace().functions();
    }
}
