package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Ordering;
import io.capstan.sql.execution.WindowFrame;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.Window;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds what follows OVER, and the WINDOW clause.
record WindowBinder(ExpressionBinder binder) {
    /// The most items of a WINDOW clause. More fail with 54001.
    private static final int MAX_DEFINITIONS = 100;

    /// A window with everything that it inherits.
    record BoundWindow(List<Expression> partition, List<Ordering> order, WindowFrame frame) {}

    /// Reports the errors of the WINDOW clause, also in windows that no call uses.
    void checkDefinitions() {
        Set<String> names = new LinkedHashSet<>();
        for (Window.Definition definition : binder.calls().windowDefinitions()) {
            int position = definition.specification().position();
            if (!names.add(definition.name())) {
                throw error("window \"" + definition.name() + "\" is already defined").at(position);
            }
            bind(new Window.Named(definition.name(), position));
        }
    }

    BoundWindow bind(Window window) {
        List<Window.Definition> definitions = binder.calls().windowDefinitions();
        if (definitions.size() > MAX_DEFINITIONS) {
            throw new SqlException(
                    SqlState.STATEMENT_TOO_COMPLEX,
                    "a query can define at most " + MAX_DEFINITIONS + " windows");
        }
        Window.Specification specification = resolve(window, definitions);
        List<Ordering> order = new ArrayList<>();
        for (SortKey key : specification.orderBy()) {
            order.add(
                    SortKeys.ordering(
                            binder.coercions().sortable(binder.operand(key.expr())),
                            key,
                            binder.coercions()));
        }
        List<Expression> partition =
                binder.operands(specification.partitionBy()).stream()
                        .map(binder.coercions()::groupable)
                        .toList();
        try {
            return new BoundWindow(partition, order, frame(specification.frame(), order));
        } catch (SqlException e) {
            throw e.at(specification.position());
        }
    }

    private static Window.Specification resolve(Window window, List<Window.Definition> visible) {
        return switch (window) {
            case Window.Named named -> find(named.name(), named.position(), visible);
            case Window.Specification own ->
                    own.base() == null
                            ? own
                            : inherit(own, find(own.base(), own.position(), visible));
        };
    }

    private static Window.Specification find(
            String name, int position, List<Window.Definition> visible) {
        for (int i = 0; i < visible.size(); i++) {
            if (visible.get(i).name().equals(name)) {
                return resolve(visible.get(i).specification(), visible.subList(0, i));
            }
        }
        throw new SqlException(SqlState.UNDEFINED_OBJECT, "window \"" + name + "\" does not exist")
                .at(position);
    }

    private static Window.Specification inherit(
            Window.Specification own, Window.Specification base) {
        String window = "window \"" + own.base() + "\"";
        if (!own.partitionBy().isEmpty()) {
            throw error("cannot override PARTITION BY clause of " + window).at(own.position());
        }
        if (!own.orderBy().isEmpty() && !base.orderBy().isEmpty()) {
            throw error("cannot override ORDER BY clause of " + window).at(own.position());
        }
        if (base.frame() != null) {
            throw error("cannot copy " + window + " because it has a frame clause")
                    .at(own.position());
        }
        return new Window.Specification(
                null,
                base.partitionBy(),
                own.orderBy().isEmpty() ? base.orderBy() : own.orderBy(),
                own.frame(),
                own.position());
    }

    private WindowFrame frame(Window.@Nullable Frame frame, List<Ordering> order) {
        if (frame == null) {
            return WindowFrame.DEFAULT;
        }
        if (frame.unit() == Window.Unit.GROUPS && order.isEmpty()) {
            throw error("GROUPS mode requires an ORDER BY clause");
        }
        return new WindowFrame(
                frame.unit(),
                bound(frame.unit(), frame.start(), order),
                bound(frame.unit(), frame.end(), order),
                frame.exclusion());
    }

    private WindowFrame.Bound bound(Window.Unit unit, Window.Bound bound, List<Ordering> order) {
        if (bound.offset() == null) {
            return bound.kind() == Window.BoundKind.CURRENT_ROW
                    ? new WindowFrame.Bound.CurrentRow()
                    : new WindowFrame.Bound.Unbounded();
        }
        boolean preceding = bound.kind() == Window.BoundKind.PRECEDING;
        Operand offset = binder.in(Clause.FRAME).rowIndependent(unit.name(), bound.offset());
        if (unit != Window.Unit.RANGE) {
            return new WindowFrame.Bound.Count(
                    binder.coercions().argumentOf(unit.name(), offset, SqlType.INT8), preceding);
        }
        if (order.size() != 1) {
            throw error(
                    "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column");
        }
        return distance(order.getFirst(), offset, preceding);
    }

    private WindowFrame.Bound distance(Ordering order, Operand written, boolean preceding) {
        Coercions coercions = binder.coercions();
        SqlType keyType = order.value().type();
        Operand offset = written.with(coercions.implicit(written, offsetType(keyType, written)));
        if (keyType.is(SqlType.TIME)) {
            offset = withoutDays(offset);
        }
        Operand key =
                written.with(
                        coercions.implicit(written.with(order.value()), arithmeticType(keyType)));
        Call limit =
                coercions.operator(
                        FunctionCatalog.builtIn(preceding == order.descending() ? "+" : "-"),
                        key,
                        offset);
        Call negative =
                coercions.operator(
                        FunctionCatalog.builtIn("<"),
                        offset,
                        written.with(new Constant("0", SqlType.UNKNOWN)));
        return new WindowFrame.Bound.Distance(
                order.withValue(coercions.implicit(key, limit.type())),
                offset.value(),
                preceding,
                limit,
                negative);
    }

    /// A time of day ignores the days and months of an interval.
    private Operand withoutDays(Operand interval) {
        var day = interval.with(new Constant("day", SqlType.TEXT));
        Operand days = interval.with(binder.coercions().function("date_trunc", day, interval));
        return interval.with(
                binder.coercions().operator(FunctionCatalog.builtIn("-"), interval, days));
    }

    /// A type in which adding the offset neither overflows nor wraps around midnight.
    private static SqlType arithmeticType(SqlType key) {
        if (key.isInteger()) {
            return SqlType.NUMERIC;
        }
        return key.is(SqlType.TIME) ? SqlType.INTERVAL : key;
    }

    private static SqlType offsetType(SqlType key, Operand offset) {
        SqlType type =
                switch (key.name()) {
                    case "int2", "int4", "int8" -> SqlType.INT8;
                    case "numeric" -> SqlType.NUMERIC;
                    case "float4", "float8" -> SqlType.FLOAT8;
                    case "date", "time", "timestamp", "timestamptz", "interval" -> SqlType.INTERVAL;
                    default -> throw unsupportedRange(key.displayName()).at(offset.position());
                };
        if (!Casts.isImplicit(offset.type(), type)) {
            throw unsupportedRange(
                            key.displayName() + " and offset type " + offset.type().displayName())
                    .at(offset.position());
        }
        return type;
    }

    private static SqlException unsupportedRange(String types) {
        return new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED,
                "RANGE with offset PRECEDING/FOLLOWING is not supported for column type " + types);
    }

    private static SqlException error(String message) {
        return new SqlException(SqlState.WINDOWING_ERROR, message);
    }
}
