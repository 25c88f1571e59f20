package io.capstan.sql.routine;

import io.capstan.sql.binder.Variables;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Statement;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A statement in the body of a function, with its plan.
public final class EmbeddedStatement extends Embedded {
    private final Statement syntax;
    private final int prefixLength;
    private RoutineSession.@Nullable CachedPlan plan;

    public EmbeddedStatement(
            String text, Statement syntax, VariableScope scope, @Nullable String contextLabel) {
        this(text, syntax, scope, contextLabel, 0);
    }

    /// `syntax` was parsed from the text with `prefixLength` characters before it.
    public EmbeddedStatement(
            String text,
            Statement syntax,
            VariableScope scope,
            @Nullable String contextLabel,
            int prefixLength) {
        super(text, scope, contextLabel);
        this.syntax = syntax;
        this.prefixLength = prefixLength;
    }

    public Statement syntax() {
        return syntax;
    }

    public boolean hasPlan() {
        return plan != null;
    }

    /// Null unless the last plan was made for the present names and types.
    public RoutineSession.@Nullable CachedPlan cachedPlan(Frame frame) {
        return plan != null && isBoundFor(frame) ? plan : null;
    }

    public <T extends RoutineSession.CachedPlan> T plan(
            Frame frame, Function<Variables, T> planner) {
        plan = null;
        T fresh = bind(frame, planner);
        plan = fresh;
        return fresh;
    }

    /// Adds the first `maxRows` rows to `rows`; the others need not be computed.
    public RoutineSession.Outcome run(
            Frame frame, long maxRows, @Nullable List<@Nullable Object[]> rows) {
        frame.setRunning(hasDescription() ? this : null);
        try {
            return frame.session().run(this, frame, maxRows, rows);
        } catch (SqlException error) {
            throw located(error, prefixLength);
        } finally {
            frame.setRunning(null);
        }
    }

    public RoutineSession.Outcome run(Frame frame) {
        return run(frame, Long.MAX_VALUE, null);
    }
}
