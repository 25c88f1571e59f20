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
        if (operator instanceof HashLookup lookup && lookup.overflow() != null) {
            printOverflow(lookup.overflow(), indent);
        }
        for (Expression expression : description.expressions()) {
            Expressions.forEach(expression, node -> printSubquery(node, indent));
        }
    }

    /// Shows where the rows come from if a hash table does not fit: before the run, an index; after
    /// it, whatever was used. Passes for batches appear as the loops of the table's input.
    private void printOverflow(HashLookup.Overflow overflow, String indent) {
        if (statistics == null ? overflow.usesIndex() : statistics.of(overflow.direct()).hasRun()) {
            lines.add(indent + (statistics == null ? "If Too Large" : "Too Large") + " for Memory");
            printOperator(overflow.direct(), indent + "  " + ARROW);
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
