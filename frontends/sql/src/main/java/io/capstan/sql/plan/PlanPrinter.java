package io.capstan.sql.plan;

import io.capstan.sql.execution.ExplainDescription;
import io.capstan.sql.execution.HashLookup;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.ExecutionStatistics;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a plan in the layout of PostgreSQL's `EXPLAIN (COSTS OFF)`.
public final class PlanPrinter {
    private static final String ARROW = "->  ";

    private final List<String> lines = new ArrayList<>();
    private final List<Operator> printed = new ArrayList<>();
    private final @Nullable ExecutionStatistics statistics;

    private PlanPrinter(@Nullable ExecutionStatistics statistics) {
        this.statistics = statistics;
    }

    public static List<String> print(Operator root, @Nullable Execution analyzed) {
        var printer = new PlanPrinter(analyzed == null ? null : analyzed.statistics());
        printer.printOperator(root, "");
        return printer.lines;
    }

    private void printOperator(Operator operator, String prefix) {
        printed.add(operator);
        ExplainDescription description = operator.describe();
        lines.add(
                prefix
                        + description.title()
                        + (statistics == null ? "" : " " + statistics.of(operator).summary()));
        String indent = " ".repeat(prefix.length() + 2);
        description.details().forEach(detail -> lines.add(indent + detail));
        for (Operator input : description.inputs()) {
            if (isNew(input)) {
                printOperator(input, indent + ARROW);
            }
        }
        if (operator instanceof HashLookup lookup && lookup.indexed() != null) {
            printIndexed(lookup.indexed(), indent);
        }
        for (Expression expression : description.expressions()) {
            Expressions.forEach(expression, node -> printSubquery(node, indent));
        }
    }

    /// Shows the index that takes over if a hash table does not fit; after a run, only if it did.
    private void printIndexed(Operator indexed, String indent) {
        if (statistics == null || statistics.of(indexed).hasRun()) {
            lines.add(indent + (statistics == null ? "If Too Large" : "Too Large") + " for Memory");
            printOperator(indexed, indent + "  " + ARROW);
        }
    }

    private void printSubquery(Expression expression, String indent) {
        if (expression instanceof Subquery subquery && isNew(subquery.root())) {
            lines.add(indent + "SubPlan " + subquery.number());
            printOperator(subquery.root(), indent + "  " + ARROW);
        }
    }

    /// A query of WITH is shown only below its first scan.
    @SuppressWarnings("ReferenceEquality")
    private boolean isNew(Operator operator) {
        return printed.stream().noneMatch(earlier -> earlier == operator);
    }
}
