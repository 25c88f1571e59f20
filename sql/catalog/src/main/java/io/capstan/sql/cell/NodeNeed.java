package io.capstan.sql.cell;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SqlCatalog;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// One reason why an operation may not work on every side of a partition. Cards, `EXPLAIN
/// (AVAILABILITY)` and `capstan_advise` print these.
///
/// @param condition under which the operation does without that level, such as `unless it changes
///   code`; empty if it never does
/// @param remedy if there is a command, it comes last, as [#withCommand] writes it
public record NodeNeed(Level level, String condition, String reason, String remedy) {
    /// A statement has the last of those that it always needs.
    public enum Level {
        UNKNOWN("unknown"),
        QUORUM("needs a quorum"),
        MAJORITY("needs a majority"),
        ALL_REPLICAS("needs all replicas"),
        REFUSED("refused");

        final String words;

        Level(String words) {
            this.words = words;
        }

        public NodeNeed because(String reason, String remedy) {
            return new NodeNeed(this, "", reason, remedy);
        }
    }

    public NodeNeed waived(String newCondition) {
        return new NodeNeed(level, newCondition, reason, remedy);
    }

    public boolean isConditional() {
        return !condition.isEmpty();
    }

    /// The line that programs read.
    public static String verdict(List<NodeNeed> needs) {
        if (needs.isEmpty()) return "available";
        return needs.stream()
                .filter(need -> !need.isConditional())
                .map(NodeNeed::level)
                .max(Comparator.naturalOrder())
                .map(level -> level.words)
                .orElseGet(() ->
                        needs.stream()
                                .map(NodeNeed::condition)
                                .distinct()
                                .collect(
                                        Collectors.joining("; ", "conditionally available: ", "")));
    }

    public static String withCommand(String advice, String command) {
        return advice + "; run: " + command;
    }

    /// As a command must name it under any search path.
    public static String sqlName(SqlCatalog catalog, int schemaOid, String name) {
        return Identifiers.quote(catalog.schema(schemaOid).name()) + "." + Identifiers.quote(name);
    }
}
