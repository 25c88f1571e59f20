package io.capstan.sql.dml;

import io.capstan.sql.execution.Operator;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.plan.PlanPrinter;
import java.util.List;

/// Shows a plan below the step that writes its rows.
final class ExplainLines {
    private ExplainLines() {}

    static List<String> of(
            String verb,
            Destination destination,
            List<String> details,
            Operator input,
            PlanPrinter printer) {
        return printer.printWrite(
                verb + " on " + Identifiers.quote(destination.relation().base().name()),
                details,
                input);
    }
}
