package io.capstan.sql.plan;

import io.capstan.sql.execution.ExplainDescription;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.Pushdown;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.ExecutionStatistics;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.parser.SqlShape;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Writes a plan in the layout of PostgreSQL's EXPLAIN.
public final class PlanPrinter {
    private static final String ARROW = "->  ";
    private static final Estimate ONE_ROW = Estimate.of(1, 0, 0, Costs.HANDLED_ROW);

    private final List<String> lines = new ArrayList<>();
    private final List<Operator> printed = new ArrayList<>();
    private final List<CandidatePlan> plans;
    private final boolean showsCosts;
    private final @Nullable ExecutionStatistics statistics;
    private UnaryOperator<String> shown = UnaryOperator.identity();

    /// With `statistics` of a run, it also shows what really happened.
    public PlanPrinter(
            Estimates estimates, boolean showsCosts, @Nullable ExecutionStatistics statistics) {
        this.plans = showsCosts ? estimates.all() : List.of();
        this.showsCosts = showsCosts;
        this.statistics = statistics;
    }

    /// Hides the constants in the plan, which may be data.
    public PlanPrinter withoutConstants() {
        shown = SqlShape::ofExpression;
        return this;
    }

    public List<String> print(Operator root) {
        printOperator(root, "");
        return lines;
    }

    /// A plan below the step that writes its rows, such as `Update on t`.
    public List<String> printWrite(String title, List<String> details, Operator input) {
        Estimate rows = estimate(input);
        Estimate writing = rows.after(Costs.ROUND_TRIP).plus(rows.rows() * Costs.SEEK);
        lines.add(title + costs(writing, 0, 0));
        details.forEach(detail -> lines.add("  " + shown.apply(detail)));
        printOperator(input, "  " + ARROW);
        return lines;
    }

    private void printOperator(Operator operator, String prefix) {
        printed.add(operator);
        ExplainDescription description = operator.describe();
        Estimate estimate = estimate(operator);
        lines.add(
                prefix
                        + description.title()
                        + costs(estimate, estimate.rows(), estimate.width())
                        + (statistics == null ? "" : " " + statistics.of(operator).summary()));
        String indent = " ".repeat(prefix.length() + 2);
        description.details().forEach(detail -> lines.add(indent + shown.apply(detail)));
        if (statistics != null) {
            for (TableColumns table : description.tables())
                statistics
                        .of(table)
                        .traffic()
                        .summary()
                        .ifPresent(text -> lines.add(indent + text));
        }
        String atShards = showsCosts ? Pushdown.describe(operator) : "";
        if (!atShards.isEmpty()) lines.add(indent + "At Shards: " + shown.apply(atShards));
        long loops = statistics == null ? 0 : statistics.of(operator).loopsAtShards();
        if (showsCosts && loops > 0) lines.add(indent + "Loops at Shards: " + loops);
        for (Operator input : description.inputs()) {
            if (isNew(input)) printOperator(input, indent + ARROW);
        }
        description.alternatives().forEach(alternative -> printAlternative(alternative, indent));
        for (Expression expression : description.expressions())
            Expressions.forEach(expression, node -> printSubquery(node, indent));
    }

    private String costs(Estimate estimate, double rows, int width) {
        if (!showsCosts) return "";

        return String.format(
                Locale.ROOT,
                "  (cost=%.2f..%.2f rows=%.0f width=%d)",
                estimate.startup(),
                estimate.total(),
                rows,
                width);
    }

    /// The operators that the binder makes only pass on the rows of their inputs.
    @SuppressWarnings("ReferenceEquality")
    private Estimate estimate(Operator operator) {
        if (!showsCosts) return ONE_ROW;
        for (CandidatePlan plan : plans) {
            if (plan.operator() == operator) return plan.estimate();
        }
        if (operator instanceof SourceOperator.OfValues values)
            return Estimate.of(
                    values.rows().size(), 0, 0, values.rows().size() * Costs.HANDLED_ROW);
        return operator.describe().inputs().stream()
                .map(this::estimate)
                .reduce((first, next) ->
                        first.plus(next.total()).withRows(first.rows() + next.rows()))
                .orElse(ONE_ROW);
    }

    /// After a run, only if it has taken over.
    private void printAlternative(ExplainDescription.Alternative alternative, String indent) {
        if (statistics != null && !statistics.of(alternative.operator()).hasRun()) return;
        lines.add(indent + alternative.condition());
        printOperator(alternative.operator(), indent + "  " + ARROW);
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
