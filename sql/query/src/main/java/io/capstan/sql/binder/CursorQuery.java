package io.capstan.sql.binder;

import io.capstan.sql.execution.Subplan;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.plan.QueryPlan;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.BaseTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The query of a cursor. After the values of its columns, each row has the primary keys of the
/// table rows that WHERE CURRENT OF can change.
///
/// @param tables those whose keys follow, in this order: the locked tables, or else the only one
/// @param hasVersion whether the `xmin` of that only one comes last
public record CursorQuery(QueryPlan plan, List<BaseTable> tables, boolean hasVersion) {
    static CursorQuery of(BoundQuery bound, BindingState state) {
        List<Source.Stored> sources = changeable(bound.query());
        List<Expression> outputs = new ArrayList<>(NamedValue.values(bound.columns()));
        for (Source.Stored source : sources) outputs.addAll(source.primaryKey());
        Optional<Expression> version =
                sources.stream()
                        .findFirst()
                        .filter(_ -> bound.query().locks().isEmpty())
                        .flatMap(FetchedRowCheck::versionOf);
        version.ifPresent(outputs::add);
        Expressions.references(outputs).forEach(value -> state.slots.markUsed(value.slot()));
        var subplan = new Subplan(bound.plan(state.planner).root(), outputs);
        return new CursorQuery(
                new QueryPlan(NamedValue.describe(bound.columns()), subplan),
                sources.stream().map(Source.Stored::table).toList(),
                version.isPresent());
    }

    private static List<Source.Stored> changeable(LogicalQuery query) {
        if (!query.locks().isEmpty())
            return query.locks().stream().map(LogicalQuery.TableLock::table).toList();
        boolean hasTableRows =
                query.grouping() == null && query.distinct() == null && query.windows().isEmpty();
        return hasTableRows
                        && query.from() instanceof Source.Stored source
                        && !source.primaryKey().isEmpty()
                ? List.of(source)
                : List.of();
    }

    /// The key that `row` has for the table at this index of [#tables].
    public List<@Nullable Object> key(@Nullable Object[] row, int index) {
        int start = plan.columns().size();
        for (BaseTable earlier : tables.subList(0, index)) start += keyLength(earlier);
        return Arrays.asList(row).subList(start, start + keyLength(tables.get(index)));
    }

    private static int keyLength(BaseTable table) {
        return table.primaryIndex().orElseThrow().parts().size();
    }
}
