package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.plan.LogicalQuery;
import io.capstan.sql.plan.Source;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// FOR UPDATE and FOR SHARE of one SELECT: which tables they lock, and how.
final class LockingClauses {
    private final BindingState state;
    private final List<Query.Locking> clauses;
    private final List<LogicalQuery.TableLock> locks = new ArrayList<>();

    LockingClauses(BindingState state, List<Query.Locking> clauses) {
        this.state = state;
        this.clauses = clauses;
    }

    boolean locks(String alias, boolean nullable) {
        return !applyingTo(alias, nullable).isEmpty();
    }

    void lock(Source.Stored table, boolean nullable) {
        List<Query.Locking> applying = applyingTo(table.alias(), nullable);
        if (applying.isEmpty()) {
            return;
        }
        if (table.table().isMaterializedView())
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE,
                    "cannot lock rows in materialized view \"%s\"",
                    table.table().name());
        if (table.primaryKey().isEmpty()) {
            throw cannotLock(table.table());
        }
        Query.LockStrength strength =
                Collections.max(applying.stream().map(Query.Locking::strength).toList());
        boolean exclusive = strength.compareTo(Query.LockStrength.SHARE) > 0;
        boolean concernsKey =
                strength == Query.LockStrength.KEY_SHARE || strength == Query.LockStrength.UPDATE;
        RowLock.WaitPolicy policy =
                switch (Collections.max(
                        applying.stream().map(Query.Locking::waitPolicy).toList())) {
                    case WAIT -> RowLock.WaitPolicy.WAIT;
                    case SKIP_LOCKED -> RowLock.WaitPolicy.SKIP_LOCKED;
                    case NOWAIT -> RowLock.WaitPolicy.NOWAIT;
                };
        table.primaryKey().forEach(state::use);
        state.noteRowLock(table.table());
        if (policy == RowLock.WaitPolicy.WAIT) state.modifications.noteWaitingLock(table.table());

        locks.add(new LogicalQuery.TableLock(table, new RowLock(exclusive, concernsKey, policy)));
    }

    void refuseFor(VirtualTable table, String alias) {
        if (!applyingTo(alias, false).isEmpty()) {
            throw cannotLock(table);
        }
    }

    /// Refuses an OF list that names something without rows of its own.
    void refuseNaming(String alias, String description) {
        for (Query.Locking clause : clauses) {
            for (QualifiedName name : clause.tables()) {
                if (name.name().equals(alias)) {
                    throw error(clause, "cannot be applied to " + description).at(name.position());
                }
            }
        }
    }

    /// Locking a subquery or view means locking all its tables.
    Query pushInto(Query query, String alias, boolean nullable) {
        List<Query.Locking> locking = new ArrayList<>(query.locking());
        if (query.body() instanceof Query.Values) {
            return query;
        }
        applyingTo(alias, nullable)
                .forEach(clause ->
                        locking.add(
                                new Query.Locking(
                                        clause.strength(), List.of(), clause.waitPolicy())));
        return new Query(
                query.with(),
                query.body(),
                query.orderBy(),
                query.limit(),
                query.offset(),
                query.withTies(),
                locking);
    }

    void refuseWith(boolean present, String feature) {
        if (present && !clauses.isEmpty()) {
            throw error(clauses.getFirst(), "is not allowed with " + feature);
        }
    }

    List<LogicalQuery.TableLock> finish(VisibleNames from) {
        for (Query.Locking clause : clauses) {
            for (QualifiedName name : clause.tables()) {
                if (name.schema() != null) {
                    throw new SqlException(
                                    SqlState.SYNTAX_ERROR,
                                    keyword(clause) + " must specify unqualified relation names")
                            .at(name.position());
                }
                if (from.tables().stream().noneMatch(table -> table.name().equals(name.name()))) {
                    throw new SqlException(
                                    SqlState.UNDEFINED_TABLE,
                                    "relation \""
                                            + name
                                            + "\" in "
                                            + keyword(clause)
                                            + " clause not found in FROM clause")
                            .at(name.position());
                }
            }
        }
        return locks;
    }

    private List<Query.Locking> applyingTo(String alias, boolean nullable) {
        List<Query.Locking> applying = new ArrayList<>(clauses);
        applying.removeIf(clause ->
                !clause.tables().isEmpty()
                        && clause.tables().stream().noneMatch(name -> name.name().equals(alias)));
        if (nullable && !applying.isEmpty()) {
            throw error(
                    applying.getFirst(), "cannot be applied to the nullable side of an outer join");
        }
        return applying;
    }

    private static SqlException cannotLock(BaseTable table) {
        return SqlException.unsupported("locking rows of \"" + table.name() + "\"");
    }

    private static SqlException error(Query.Locking clause, String problem) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, keyword(clause) + " " + problem);
    }

    private static String keyword(Query.Locking clause) {
        return "FOR " + clause.strength().name().replace('_', ' ');
    }
}
