package io.capstan.sql.relation;

import io.capstan.sql.function.FunctionDefinition;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the planner needs of the session, beyond its names.
public interface PlanningContext extends StatementContext {
    /// May cost a round trip, so the planner asks only if it has a choice.
    TableStatistics statisticsOf(BaseTable table);

    /// Empty unless row-level security limits the rows for the user, or for the owner of the view.
    Optional<RowPolicies> policiesOf(BaseTable table, int viewOid);

    /// Null if the table has no row-level security. Otherwise a value that stays equal for as long
    /// as [#policiesOf] gives the same answers.
    @Nullable Object policyKey(int tableOid);

    /// False for a view of the past that has another query today.
    boolean hasQuery(int viewOid, String sql);

    /// Whether the statement sees only the next rows of this table, in the order of their storage.
    boolean isReadInBatches(BaseTable table);

    /// The value of a setting such as `enable_hashjoin`.
    boolean isEnabled(String setting);

    /// Fails with 42501 unless the user may call the routine.
    void requireExecute(int routineOid);

    /// The same for a built-in function.
    void requireExecute(FunctionDefinition function);

    /// Fails with 42501 unless the user has USAGE of the routine's schema.
    void requireUsageFor(int routineOid);

    /// Whether the user may call the routine, and has the rights that its body needs. No refusal is
    /// audited.
    boolean mayRun(int routineOid, List<Need> needs, List<Integer> namedOids);

    /// Announces work that may take too long for the event loop.
    void requireThread();
}
