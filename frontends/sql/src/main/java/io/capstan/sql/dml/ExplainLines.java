package io.capstan.sql.dml;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.table.write.WritableTable;
import java.util.ArrayList;
import java.util.List;

/// Shows a plan below the step that writes its rows.
final class ExplainLines {
    private ExplainLines() {}

    static List<String> of(
            String verb, WritableTable table, List<String> details, List<String> input) {
        List<String> lines = new ArrayList<>();
        lines.add(verb + " on " + Identifiers.quote(table.stored().name()));
        details.forEach(detail -> lines.add("  " + detail));
        for (int i = 0; i < input.size(); i++)
            lines.add((i == 0 ? "  ->  " : "      ") + input.get(i));
        return lines;
    }
}
