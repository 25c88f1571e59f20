package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.RoutineMatch;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What binding has found out about the parts of one query's syntax tree, for printing it.
///
/// Parts are equal only if they have the same position. Those that are bound twice, as an inlined
/// WITH query is, mean the same both times.
final class QueryMeaning {
    /// A column as a query names it.
    ///
    /// @param item null if no single item of FROM has it, as after `FULL JOIN USING`
    /// @param index its place among the item's columns, [#WHOLE_ROW] or [#SYSTEM_COLUMN]
    record ColumnUse(@Nullable FromItem item, int index, String name, SqlType type) {}

    /// A parameter of the routine whose body is printed, or a field of it.
    ///
    /// @param qualifiedName for places where a column could have the same name
    record ParameterUse(String name, String qualifiedName, @Nullable String field) {}

    /// The function that a call means. `match` is null for a built-in one.
    record Callee(ResolvedCall function, @Nullable RoutineMatch match) {}

    static final int WHOLE_ROW = -1;
    static final int SYSTEM_COLUMN = -2;

    private record BoundItem(FromItem item, ScopeTable table) {}

    final Map<Expr, Expression> values = new LinkedHashMap<>();
    final Map<Expr, List<ColumnUse>> columns = new LinkedHashMap<>();
    final Map<Expr, ParameterUse> parameters = new LinkedHashMap<>();
    final Map<Expr, Callee> callees = new LinkedHashMap<>();

    /// The calls that were written as `x.f`.
    final List<Expr.FunctionCall> attributeCalls = new ArrayList<>();

    /// The calls that are casts to a user's type, as `mood(x)` is.
    final Map<Expr, SqlType> castCalls = new LinkedHashMap<>();

    final Map<Expr, List<NamedValue>> fields = new LinkedHashMap<>();
    final Map<FromItem, ScopeTable> tables = new LinkedHashMap<>();
    final Map<FromItem, List<String>> naturalColumns = new LinkedHashMap<>();
    final Map<Query.Body, List<NamedValue>> outputs = new LinkedHashMap<>();
    final Set<String> joinColumns = new TreeSet<>();
    private final List<BoundItem> items = new ArrayList<>();

    void noteItem(FromItem item, BoundFrom bound) {
        if (item instanceof FromItem.Join join)
            joinColumns.addAll(naturalColumns.getOrDefault(join, join.using()));
        if (item instanceof FromItem.Join && item.alias() == null) return;
        ScopeTable table = bound.names().tables().getLast();
        tables.put(item, table);
        items.add(new BoundItem(item, table));
    }

    void noteColumn(Expr.ColumnRef reference, NamedValue column, Scope scope) {
        values.put(reference, column.value());
        ColumnUse use = find(column, reference.qualifier(), scope);
        if (use.item() == null && !reference.qualifier().isEmpty())
            use =
                    part(
                            scope.table(reference.qualifier(), reference.position()),
                            SYSTEM_COLUMN,
                            column);
        else if (use.item() == null
                && scope.allTables()
                        .flatMap(table -> table.columns().stream())
                        .noneMatch(other -> other.name().equals(reference.name())))
            use =
                    scope.allTables()
                            .filter(table -> table.name().equals(reference.name()))
                            .findFirst()
                            .map(table ->
                                    table.wholeRow() == ScopeTable.WholeRow.SCALAR
                                            ? part(table, 0, table.columns().getFirst())
                                            : part(table, WHOLE_ROW, column))
                            .orElse(use);
        columns.put(reference, List.of(use));
    }

    /// The call that `x.f` stands for, if it is one.
    Optional<Expr.FunctionCall> asCall(Expr expr) {
        return switch (expr) {
            case Expr.ColumnRef name ->
                    attributeCall(new Expr.Star(name.qualifier(), name.position()), name.name());
            case Expr.FieldAccess access -> attributeCall(access.row(), access.field());
            default -> Optional.empty();
        };
    }

    private Optional<Expr.FunctionCall> attributeCall(Expr argument, @Nullable String name) {
        return attributeCalls.stream()
                .filter(call ->
                        call.name().name().equals(name) && call.arguments().contains(argument))
                .findFirst();
    }

    void noteStar(Expr.Star star, List<NamedValue> expanded, Scope scope) {
        columns.put(
                star,
                expanded.stream().map(column -> find(column, star.qualifier(), scope)).toList());
    }

    void noteValue(Expr expr, Expression value, Scope scope) {
        values.put(expr, value);
        if (expr instanceof Expr.Star star)
            columns.put(
                    star,
                    List.of(
                            part(
                                    scope.table(star.qualifier(), star.position()),
                                    WHOLE_ROW,
                                    new NamedValue("*", value, star.position()))));
    }

    private ColumnUse find(NamedValue column, List<String> qualifier, Scope scope) {
        for (ScopeTable table : scope.allTables().toList()) {
            boolean fits =
                    qualifier.isEmpty()
                            ? !(column.value() instanceof SlotValue slot)
                                    || table.name().equals(slot.table())
                            : table.isNamedBy(qualifier);
            for (int i = 0; fits && i < table.columns().size(); i++) {
                NamedValue candidate = table.columns().get(i);
                if (candidate.name().equals(column.name())
                        && Expressions.same(candidate.value(), column.value()))
                    return part(table, i, column);
            }
        }
        return new ColumnUse(null, 0, column.name(), column.type());
    }

    @SuppressWarnings("ReferenceEquality") // two items of FROM can be alike in everything else
    private ColumnUse part(ScopeTable table, int index, NamedValue column) {
        FromItem item =
                items.reversed().stream()
                        .filter(bound -> bound.table() == table)
                        .map(BoundItem::item)
                        .findFirst()
                        .orElse(null);
        return new ColumnUse(item, index, column.name(), column.type());
    }

    /// The names of the query's columns, tables and schemas.
    Set<String> names() {
        Set<String> names = new TreeSet<>();
        columns.values().forEach(uses -> uses.forEach(use -> names.add(use.name())));
        outputs.values().forEach(values -> values.forEach(value -> names.add(value.name())));
        for (ScopeTable table : tables.values())
            if (table.relation() != null)
                names.addAll(List.of(table.relation().schema(), table.relation().name()));
        return names;
    }

    /// For syntax that the printer does not know. The caller falls back on the author's text.
    static SqlException unprintable(Object part) {
        return SqlException.unsupported("printing " + part.getClass().getSimpleName());
    }

    static <K, V> V require(Map<K, V> known, K part) {
        V found = known.get(part);
        if (found == null) throw unprintable(part);
        return found;
    }
}
