package io.capstan.sql.plan;

import io.capstan.sql.execution.Append;
import io.capstan.sql.execution.CommonTableScan;
import io.capstan.sql.execution.Distinct;
import io.capstan.sql.execution.HashSetOperation;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.RecursiveUnion;
import io.capstan.sql.execution.Subplan;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.PlanningContext;
import io.capstan.sql.relation.TableStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the planner assumed for one statement: the statistics that it read, and its estimates of
/// the operators that it chose.
public final class Estimates {
    private record Consulted(BaseTable table, TableStatistics statistics) {}

    private final List<Consulted> consulted = new ArrayList<>();
    private final List<CandidatePlan> queries = new ArrayList<>();
    private final Assumptions assumptions;
    private boolean hasExpired;

    Estimates(Assumptions assumptions) {
        this.assumptions = assumptions;
    }

    public Assumptions assumptions() {
        return assumptions;
    }

    public boolean hasExpired() {
        return hasExpired;
    }

    /// The plan is good for one run only.
    public void expire() {
        hasExpired = true;
    }

    /// Whether the statement should be planned again. It is free for one that needed no statistics.
    public boolean areOutdated(PlanningContext context) {
        for (int i = 0; i < consulted.size(); i++) {
            Consulted earlier = consulted.get(i);
            if (context.statisticsOf(earlier.table()).differsMuchFrom(earlier.statistics()))
                return true;
        }
        return hasExpired;
    }

    /// Null if the planner has not asked for them yet.
    @Nullable TableStatistics consulted(BaseTable table) {
        for (Consulted earlier : consulted) {
            if (earlier.table().oid() == table.oid()
                    && earlier.table().hasDescendants() == table.hasDescendants())
                return earlier.statistics();
        }
        return null;
    }

    void addConsulted(BaseTable table, TableStatistics statistics) {
        consulted.add(new Consulted(table, statistics));
    }

    void addQuery(CandidatePlan plan) {
        queries.add(plan);
    }

    /// The plan of the whole query or subquery with this root.
    @SuppressWarnings("ReferenceEquality") // Equal operators in two places are estimated apart.
    Optional<CandidatePlan> query(Operator root) {
        return queries.reversed().stream().filter(plan -> plan.operator() == root).findFirst();
    }

    /// The plans of all operators, each before its inputs.
    List<CandidatePlan> all() {
        List<CandidatePlan> all = new ArrayList<>(queries);
        for (int i = 0; i < all.size(); i++) all.addAll(all.get(i).inputs());
        return all;
    }

    /// What the queries cost that an operator of the binder combines, such as those of a UNION.
    double costWithin(Operator operator) {
        return switch (operator) {
            case Distinct distinct -> costWithin(distinct.input());
            case Append union -> cost(union.left()) + cost(union.right());
            case HashSetOperation sides -> cost(sides.left()) + cost(sides.right());
            case RecursiveUnion union ->
                    cost(union.initial()) + Costs.UNKNOWN_COUNT * cost(union.step());
            case CommonTableScan scan -> cost(scan.query());
            default -> 0;
        };
    }

    private double cost(Subplan query) {
        return query(query.root()).map(plan -> plan.estimate().total()).orElse(0.0);
    }
}
