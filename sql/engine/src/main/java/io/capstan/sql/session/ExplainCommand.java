package io.capstan.sql.session;

import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.plan.PlanDocument;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// EXPLAIN. With ANALYZE it runs the statement and shows the rows of each step.
final class ExplainCommand {
    private final SessionContext context;
    private boolean analyze;
    private boolean availability;
    private boolean costs = true;
    private boolean summary = true;
    private String format = "text";

    ExplainCommand(SessionContext context, List<Option> options) {
        this.context = context;
        options.forEach(this::apply);
        if (availability && (analyze || !format.equals("text")))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "EXPLAIN option AVAILABILITY cannot be used with ANALYZE or FORMAT");
        for (Option option : options)
            if (!analyze && option.name().matches("timing|wal") && isOn(option))
                throw SqlErrors.of(
                        SqlState.INVALID_PARAMETER_VALUE,
                        "EXPLAIN option %s requires ANALYZE",
                        option.name().toUpperCase(Locale.ROOT));
    }

    Plan of(RowPlan plan) {
        return new Plan.Described(
                Optional.of(
                        List.of(
                                new ResultColumn(
                                        "QUERY PLAN",
                                        format.equals("json") ? SqlType.JSON : SqlType.TEXT,
                                        0,
                                        0))),
                Optional.of(plan),
                parameters ->
                        availability
                                ? StatementNeeds.explain(plan, context)
                                : run(plan, parameters));
    }

    private void apply(Option option) {
        switch (option.name()) {
            case "analyze" -> analyze = isOn(option);
            case "availability" -> availability = isOn(option);
            case "summary" -> summary = isOn(option);
            case "format" -> format = formatOf(option);
            case "costs" -> costs = isOn(option);
            // They ask for figures that Capstan does not have.
            case "verbose", "buffers", "timing", "wal", "settings" -> {
                var _ = isOn(option);
            }
            default ->
                    throw SqlErrors.of(
                                    SqlState.SYNTAX_ERROR,
                                    "unrecognized EXPLAIN option \"%s\"",
                                    option.name())
                            .at(option.position());
        }
    }

    static boolean isOn(Option option) {
        return option.value() == null
                || (Boolean) TextFormat.parse(SqlType.BOOL, option.value(), TypeContext.UTC);
    }

    private static String formatOf(Option option) {
        String name = Objects.requireNonNullElse(option.value(), "");
        if (name.matches("text|json|yaml")) return name;
        throw (name.equals("xml")
                        ? SqlException.unsupported("EXPLAIN (FORMAT XML)")
                        : SqlErrors.of(
                                SqlState.INVALID_PARAMETER_VALUE,
                                "unrecognized value for EXPLAIN option \"format\": \"%s\"",
                                name))
                .at(option.position());
    }

    /// Whether the query of CREATE TABLE AS can stand for that statement.
    boolean showsOnlyThePlan() {
        return !analyze && !availability;
    }

    private StatementResult run(RowPlan plan, @Nullable Object[] parameters) {
        if (context.database().levelAtHand() != null) plan.announceTables();

        List<@Nullable Object[]> rows = new ArrayList<>();
        for (String line :
                analyze ? measure(plan, parameters) : show(plan.explain(costs, null), null))
            rows.add(new Object[] {line});
        return StatementResult.of("EXPLAIN", rows);
    }

    private List<String> measure(RowPlan plan, @Nullable Object[] parameters) {
        long startMicros = context.environment().unixMicros();
        Execution execution = plan.start(parameters);
        execution.collectStatistics();
        plan.run(execution).skipAll();
        double millis = (context.environment().unixMicros() - startMicros) / 1000.0;
        return show(
                plan.explain(costs, execution.statistics()),
                summary ? String.format(Locale.ROOT, "%.3f", millis) : null);
    }

    private List<String> show(List<String> lines, @Nullable String millis) {
        if (format.equals("text"))
            return millis == null
                    ? lines
                    : Stream.concat(lines.stream(), Stream.of("Execution Time: " + millis + " ms"))
                            .toList();
        var document = new PlanDocument(lines);
        if (millis != null) document.add("Execution Time", new BigDecimal(millis));
        return List.of(format.equals("json") ? document.json() : document.yaml());
    }
}
