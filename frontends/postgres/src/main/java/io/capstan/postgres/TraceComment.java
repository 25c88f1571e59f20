package io.capstan.postgres;

import io.capstan.core.trace.TraceContext;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the W3C trace context that instrumented drivers append to a statement, in the sqlcommenter
/// form `/*traceparent='00-TRACE-SPAN-01'*/`. Only sampled traces count.
final class TraceComment {
    private static final String KEY = "traceparent='";
    private static final Pattern SAMPLED =
            Pattern.compile(KEY + "00-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f][13579bdf]'[^*]*+\\*/");

    private TraceComment() {}

    static Optional<TraceContext> find(String statement) {
        if (!statement.contains(KEY)) return Optional.empty();
        Matcher comment = SAMPLED.matcher(statement);
        return comment.find(statement.lastIndexOf(KEY))
                ? TraceContext.parse(comment.group(1), comment.group(2))
                : Optional.empty();
    }
}
