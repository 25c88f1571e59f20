package io.capstan.sql.relation;

/// What the planner needs of the session, beyond its names.
public interface PlanningContext extends StatementContext {
    /// May cost a round trip, so the planner asks only if it has a choice.
    TableStatistics statisticsOf(BaseTable table);

    /// The value of a setting such as `enable_hashjoin`.
    boolean isEnabled(String setting);
}
