package io.capstan.sql.dml;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TargetRelation;
import io.capstan.sql.binder.UpdatableView;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.RowMarkers;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.ViewOptions;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.write.ConstraintErrors;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.table.write.RowCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What views add to a write that passes through them: the defaults of their columns, and WITH
/// CHECK OPTION.
///
/// @param defaults those of outer views first
/// @param conditions those of inner views first, in which order PostgreSQL reports them
record ViewRules(List<Default> defaults, List<Condition> conditions) {
    private static final ViewRules NONE = new ViewRules(List.of(), List.of());

    record Default(int position, RowExpression value) {}

    record Condition(View view, Relation base, RowExpression test) {}

    static UpdatableView requireUpdatable(View view, WriteOperation operation, Namespace names) {
        String refusal =
                UpdatableView.refusal(view, names, operation != WriteOperation.DELETE).orElse(null);
        if (refusal == null) return UpdatableView.of(view, names);
        List<String> verb =
                switch (operation) {
                    case INSERT -> List.of("insert into", "inserting into");
                    case UPDATE -> List.of("update", "updating");
                    case DELETE, TRUNCATE -> List.of("delete from", "deleting from");
                };
        throw SqlErrors.of(
                        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot %s view \"%s\"",
                        verb.getFirst(),
                        view.name())
                .withDetail(refusal)
                .withHint(
                        SqlErrors.format(
                                "To enable %s the view, provide an INSTEAD OF %s trigger or an unconditional ON %s DO INSTEAD rule.",
                                verb.getLast(), operation, operation));
    }

    static ViewRules of(
            TargetRelation target,
            WriteOperation operation,
            StatementBinder binder,
            SqlCatalog catalog) {
        if (operation == WriteOperation.DELETE || !(target.named() instanceof View)) return NONE;
        return new ViewRules(
                defaults(target, binder, catalog), conditions(target, binder, catalog));
    }

    private static List<Default> defaults(
            TargetRelation target, StatementBinder binder, SqlCatalog catalog) {
        List<Default> defaults = new ArrayList<>();
        List<UpdatableView> views = target.views();
        for (int level = 0; level <= views.size(); level++) {
            Relation relation = level < views.size() ? views.get(level).view() : target.base();
            if (!(catalog.entry(relation.oid()).orElse(null) instanceof ViewDefinition view))
                continue;
            for (int i = 0; i < view.columns().size(); i++) {
                int position = positionBelow(views.subList(level, views.size()), i);
                if (position < 0
                        || !(view.columns().get(i).defaultValue()
                                instanceof ColumnDefault.Value value)) continue;

                defaults.add(
                        new Default(
                                position,
                                binder.emptyScope()
                                        .assignment(
                                                value.expression(),
                                                relation.columns().get(i),
                                                Clause.COLUMN_DEFAULT)));
            }
        }
        return defaults;
    }

    static int positionBelow(List<UpdatableView> views, int position) {
        for (int i = 0; i < views.size() && position >= 0; i++)
            position = views.get(i).columns().get(position).position();
        return position;
    }

    private static List<Condition> conditions(
            TargetRelation target, StatementBinder binder, SqlCatalog catalog) {
        List<Condition> conditions = new ArrayList<>();
        List<RowExpression> tests = null;
        boolean cascades = false;
        for (int i = 0; i < target.views().size(); i++) {
            View view = target.views().get(i).view();
            ViewOptions.CheckOption option = ViewOptions.of(catalog, view.oid()).checkOption();
            cascades |= option == ViewOptions.CheckOption.CASCADED;
            if (!cascades && option == ViewOptions.CheckOption.NONE) continue;
            if (tests == null) tests = binder.viewConditions(target);
            conditions.addFirst(new Condition(view, target.base(), tests.get(i)));
        }
        return conditions;
    }

    void applyDefaults(@Nullable Object[] row, Execution execution) {
        for (int i = 0; i < defaults.size(); i++) {
            Default each = defaults.get(i);
            if (RowMarkers.DEFAULT.equals(row[each.position()]))
                row[each.position()] = each.value().evaluate(execution, row);
        }
    }

    List<RowCheck> checks(Execution execution) {
        if (conditions.isEmpty()) return List.of();
        return List.of(
                new RowCheck() {
                    @Override
                    public void afterWrite(RowChange change) {
                        for (Condition condition : conditions)
                            require(condition, change.result(), execution);
                    }
                });
    }

    private static void require(Condition condition, @Nullable Object[] row, Execution execution) {
        if (Objects.equals(condition.test().evaluate(execution, row), true)) return;
        throw SqlErrors.of(
                        SqlState.WITH_CHECK_OPTION_VIOLATION,
                        "new row violates check option for view \"%s\"",
                        condition.view().name())
                .withRow(ConstraintErrors.failingRow(condition.base(), row, execution.functions()));
    }
}
