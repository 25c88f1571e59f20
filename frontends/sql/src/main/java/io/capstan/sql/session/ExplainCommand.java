package io.capstan.sql.session;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// EXPLAIN, in text form. With ANALYZE it runs the statement and shows the rows of each step.
final class ExplainCommand {
    private final SessionContext context;
    private boolean analyze;
    private boolean costs = true;
    private boolean summary = true;

    ExplainCommand(SessionContext context, List<Option> options) {
        this.context = context;
        options.forEach(this::apply);
    }

    Plan of(RowPlan plan) {
        return new Plan.Described(
                Plan.textColumns("QUERY PLAN"),
                Optional.of(plan),
                parameters -> run(plan, parameters));
    }

    private void apply(Option option) {
        switch (option.name()) {
            case "analyze" -> analyze = isOn(option);
            case "summary" -> summary = isOn(option);
            case "format" ->
                    refuseIf(!"text".equals(option.value()), "FORMAT " + option.value(), option);
            case "costs" -> costs = isOn(option);
            case "verbose", "buffers", "timing", "wal", "settings" ->
                    refuseIf(isOn(option), option.name(), option);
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

    private static void refuseIf(boolean asked, String feature, Option option) {
        if (asked)
            throw SqlException.unsupported("EXPLAIN (" + feature.toUpperCase(Locale.ROOT) + ")")
                    .at(option.position());
    }

    private StatementResult run(RowPlan plan, @Nullable Object[] parameters) {
        context.transaction().verifyCatalog();
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (String line : analyze ? measure(plan, parameters) : plan.explain(costs, null))
            rows.add(new Object[] {line});
        return StatementResult.of("EXPLAIN", rows);
    }

    private List<String> measure(RowPlan plan, @Nullable Object[] parameters) {
        long startMicros = context.functions().clockUnixMicros();
        Execution execution = plan.start(parameters);
        execution.collectStatistics();
        plan.run(execution).skipAll();
        double millis = (context.functions().clockUnixMicros() - startMicros) / 1000.0;
        List<String> lines = new ArrayList<>(plan.explain(costs, execution.statistics()));
        if (summary) lines.add(String.format(Locale.ROOT, "Execution Time: %.3f ms", millis));
        return lines;
    }
}
