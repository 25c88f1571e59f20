package io.capstan.sql.ddl;

import java.util.List;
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
        SUMMARY
    }

    static Finding obstacle(String object, String text, String remedy) {
        return new Finding(Kind.OBSTACLE, object, text, remedy);
    }

    static String join(List<Finding> findings) {
        return findings.stream().map(Finding::text).collect(Collectors.joining("; "));
    }
}
