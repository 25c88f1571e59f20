package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.plan.Source;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Binds one JOIN. USING and NATURAL merge each pair of equally named columns into one, which comes
/// first.
record JoinBinder(BindingState state, FromBinder from, FromItem.Join join) {
    BoundFrom bind(FromBinder.Place place) {
        boolean leftNullable =
                join.kind() == FromItem.JoinKind.RIGHT || join.kind() == FromItem.JoinKind.FULL;
        boolean rightNullable =
                join.kind() == FromItem.JoinKind.LEFT || join.kind() == FromItem.JoinKind.FULL;
        BoundFrom left = side(join.left(), place, leftNullable);
        BindingState.Mark mark = state.mark();
        BoundFrom right =
                side(
                        join.right(),
                        new FromBinder.Place(
                                place.lateral().concat(left.names()), place.nullable()),
                        rightNullable);
        if (leftNullable) {
            refuseLateralReferences(left, mark);
        }
        VisibleNames both = left.names().and(right.names());
        if (join.natural() || !join.using().isEmpty()) {
            return using(left, right, both);
        }
        BindingState.Mark beforeOn = state.mark();
        Expression on =
                new ExpressionBinder(state, from.scopeOf(both), Clause.JOIN).condition(join.on());
        Source.Join joined = source(left.source(), right.source(), state.forPlanning(on));
        state.noteConditions(joined.conditions(), joined, beforeOn);
        return new BoundFrom(joined, both);
    }

    private BoundFrom side(FromItem item, FromBinder.Place place, boolean nullable) {
        BindingState.Mark mark = state.mark();
        BoundFrom side =
                from.bind(
                        item, new FromBinder.Place(place.lateral(), place.nullable() || nullable));
        if (nullable) {
            WithBinder.refuseRecursion(state, mark, "within an outer join");
        }
        return side;
    }

    private void refuseLateralReferences(BoundFrom left, BindingState.Mark mark) {
        for (SlotValue reference : state.outerReferences(mark)) {
            if (left.source().slots().get(reference.slot())) {
                throw NameErrors.invalidReference(
                                SqlState.INVALID_COLUMN_REFERENCE, reference.table())
                        .withDetail(
                                "The combining JOIN type must be INNER or LEFT for a LATERAL"
                                        + " reference.")
                        .at(reference.position());
            }
        }
    }

    private Source.Join source(Source first, Source second, Expression on) {
        return switch (join.kind()) {
            case INNER -> Source.join(Source.JoinKind.INNER, first, second, on);
            case LEFT -> Source.join(Source.JoinKind.LEFT, first, second, on);
            case RIGHT -> Source.join(Source.JoinKind.LEFT, second, first, on);
            case FULL -> Source.join(Source.JoinKind.FULL, first, second, on);
        };
    }

    private BoundFrom using(BoundFrom left, BoundFrom right, VisibleNames both) {
        List<String> names =
                join.natural()
                        ? columnNames(left).stream()
                                .filter(columnNames(right)::contains)
                                .distinct()
                                .toList()
                        : join.using();
        if (join.natural()) {
            state.viewText(from.scopeOf(both)).ifPresent(text -> text.naturalJoin(join, names));
        }
        List<NamedValue> columns = new ArrayList<>();
        List<Expression> equalities = new ArrayList<>();
        for (String name : names) {
            if (names.indexOf(name) < columns.size()) {
                throw new SqlException(
                        SqlState.DUPLICATE_COLUMN,
                        "column name \"" + name + "\" appears more than once in USING clause");
            }
            NamedValue a = find(name, left, "left");
            NamedValue b = find(name, right, "right");
            equalities.add(
                    state.use(
                            state.coercions
                                    .in(from.scopeOf(both).namespace())
                                    .operator("=", a.operand(), b.operand())));
            columns.add(merge(a, b));
        }
        if (join.usingAlias() != null) {
            var merged =
                    new ScopeTable(
                            join.usingAlias(),
                            null,
                            List.copyOf(columns),
                            List.copyOf(columns),
                            ScopeTable.WholeRow.RECORD,
                            null);
            both = both.and(new VisibleNames(List.of(merged), List.of()));
        }
        both.columns().stream()
                .filter(column -> !names.contains(column.name()))
                .forEach(columns::add);
        return new BoundFrom(
                source(left.source(), right.source(), LogicalExpression.and(equalities)),
                new VisibleNames(both.tables(), columns));
    }

    private NamedValue merge(NamedValue left, NamedValue right) {
        List<Operand> sides = List.of(left.operand(), right.operand());
        SqlType type = state.coercions.commonType("JOIN/USING", sides);
        List<Expression> values = state.coercions.implicit(sides, type);
        return switch (join.kind()) {
            case INNER ->
                    !left.type().is(type) && right.type().is(type)
                            ? right
                            : left.with(values.getFirst());
            case LEFT -> left.with(values.getFirst());
            case RIGHT -> right.with(values.getLast());
            case FULL ->
                    new NamedValue(
                            left.name(),
                            new Conditional.Coalesce(values, type),
                            SqlException.NO_POSITION);
        };
    }

    private static List<String> columnNames(BoundFrom side) {
        return side.names().columns().stream().map(NamedValue::name).toList();
    }

    private static NamedValue find(String name, BoundFrom side, String sideName) {
        List<String> names = columnNames(side);
        int index = names.indexOf(name);
        if (index < 0) {
            throw new SqlException(
                    SqlState.UNDEFINED_COLUMN,
                    "column \""
                            + name
                            + "\" specified in USING clause does not exist in "
                            + sideName
                            + " table");
        }
        if (index != names.lastIndexOf(name)) {
            throw new SqlException(
                    SqlState.AMBIGUOUS_COLUMN,
                    "common column name \""
                            + name
                            + "\" appears more than once in "
                            + sideName
                            + " table");
        }
        return side.names().columns().get(index).at(SqlException.NO_POSITION);
    }
}
