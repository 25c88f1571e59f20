package io.capstan.sql.dml;

import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.binder.TargetRelation;
import io.capstan.sql.binder.UpdatableView;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes each run of a statement check the privileges for its target, on the relation that it names
/// and, as the owners of the views, on those below. SELECT is needed only for columns that it
/// reads.
record WriteRights(Destination destination, StatementBinder binder) {
    /// Call it when all of the statement is bound. An INSERT has `insertedValues` in each row.
    void require(Dml statement, int insertedValues) {
        switch (statement) {
            case Dml.Insert insert -> {
                requireForInsert(insert.columns(), insertedValues);
                if (insert.onConflict() != null && !insert.onConflict().assignments().isEmpty())
                    requireForUpdate(insert.onConflict().assignments());
            }
            case Dml.Update update -> requireForUpdate(update.assignments());
            case Dml.Delete _ -> require(SqlPrivilege.DELETE, null);
            case Dml.Merge merge -> merge.clauses().forEach(clause -> requireFor(clause.action()));
        }
        if (readsTarget(statement)) requireSelect();
    }

    boolean readsTarget(Dml statement) {
        return !binder.columnsRead(destination.relation(), true).isEmpty()
                || statement instanceof Dml.Merge
                || (statement instanceof Dml.Insert insert
                        && insert.onConflict() != null
                        && insert.onConflict().constraint() != null);
    }

    private void requireFor(Dml.MergeAction action) {
        switch (action) {
            case Dml.MergeAction.Insert insert ->
                    requireForInsert(
                            insert.columns(),
                            insert.values().stream().anyMatch(Exprs::isStar)
                                    ? Integer.MAX_VALUE
                                    : insert.values().size());
            case Dml.MergeAction.Update update -> requireForUpdate(update.assignments());
            case Dml.MergeAction.Delete _ -> require(SqlPrivilege.DELETE, null);
            case Dml.MergeAction.Nothing _ -> {}
        }
    }

    private void requireForInsert(List<Name> columns, int values) {
        require(
                SqlPrivilege.INSERT,
                () ->
                        TargetColumns.positions(destination.relation().named(), columns).stream()
                                .limit(values)
                                .toList());
    }

    private void requireForUpdate(List<Dml.Assignment> assignments) {
        require(
                SqlPrivilege.UPDATE,
                () ->
                        assignments.stream()
                                .flatMap(each ->
                                        TargetColumns.positions(
                                                destination.relation().named(), each.columns())
                                                .stream())
                                .toList());
    }

    /// `positions` are those of the columns in the named relation.
    private void require(SqlPrivilege privilege, @Nullable Supplier<List<Integer>> positions) {
        List<UpdatableView> views = destination.relation().views();
        for (int level = 0; level <= views.size(); level++) {
            List<UpdatableView> above = views.subList(0, level);
            Relation relation =
                    level < views.size() ? views.get(level).view() : destination.relation().base();
            add(
                    relation,
                    privilege,
                    positions == null
                            ? null
                            : () ->
                                    positions.get().stream()
                                            .map(position ->
                                                    relation.columns()
                                                            .get(
                                                                    ViewRules.positionBelow(
                                                                            above, position))
                                                            .number())
                                            .toList(),
                    above);
        }
    }

    /// The owner of a view must be able to read all that the view reads.
    private void requireSelect() {
        TargetRelation target = destination.relation();
        List<UpdatableView> views = target.views();
        for (int level = 0; level <= views.size(); level++) {
            List<Integer> columns =
                    level == 0
                            ? binder.columnsRead(target, views.isEmpty())
                            : binder.columnsRead(views.get(level - 1));
            Relation relation = level < views.size() ? views.get(level).view() : target.base();
            add(relation, SqlPrivilege.SELECT, () -> columns, views.subList(0, level));
        }
    }

    private void add(
            Relation relation,
            SqlPrivilege privilege,
            @Nullable Supplier<List<Integer>> columns,
            List<UpdatableView> above) {
        binder.require(
                new Need(
                        relation,
                        privilege.bit(),
                        columns,
                        above.isEmpty() ? 0 : above.getLast().view().oid(),
                        false));
    }
}
