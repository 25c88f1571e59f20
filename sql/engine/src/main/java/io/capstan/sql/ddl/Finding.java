package io.capstan.sql.ddl;

import io.capstan.sql.cell.NodeNeed;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A row of `capstan_advise`. The remedy is empty if there is none.
public record Finding(Kind kind, String object, String text, String remedy) {
    /// In the order of the rows.
    public enum Kind {
        OBSTACLE,
        LOSS,
        CONSTRAINT,
        INDEX,
        TRIGGER,
        POLICY,
        SINK,
        STATEMENT,
        UNCHECKED,
        OPTION,
        RECOMMENDATION,
        SUMMARY
    }

    static Finding obstacle(String object, String text, String remedy) {
        return new Finding(Kind.OBSTACLE, object, text, remedy);
    }

    /// What a recorded statement needs.
    public static Finding of(String statement, NodeNeed need) {
        return new Finding(
                Kind.STATEMENT,
                statement,
                NodeNeed.verdict(List.of(need)) + ": " + need.reason(),
                need.remedy());
    }

    /// One row for several of one kind.
    public static Finding joined(List<Finding> rows) {
        return new Finding(
                rows.getFirst().kind,
                join(rows, Finding::object, ", "),
                join(rows),
                join(rows, Finding::remedy, "; "));
    }

    private static String join(
            List<Finding> rows, Function<Finding, String> part, String separator) {
        return rows.stream().map(part).distinct().collect(Collectors.joining(separator));
    }

    static String join(List<Finding> findings) {
        return join(findings, Finding::text, "; ");
    }
}
