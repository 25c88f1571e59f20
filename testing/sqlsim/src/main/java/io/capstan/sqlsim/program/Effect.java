package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import java.util.List;

/// What one statement does with a number, and what its client knows about whether and when.
final class Effect {
    final long value;
    private final long startNanos;
    private long acknowledgedNanos = Long.MAX_VALUE;
    private boolean isPossible = true;

    /// One that may occur at any time from now on.
    Effect(SqlRun run, long value) {
        this.value = value;
        startNanos = run.nowNanos();
    }

    /// Call it before the statement.
    static Effect of(SqlAttempt attempt, long value) {
        var effect = new Effect(attempt.run, value);
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.OK) effect.acknowledgedNanos = attempt.run.nowNanos();
            if (outcome == OperationOutcome.FAIL) effect.cancel();
        });
        return effect;
    }

    /// One that has just occurred.
    static Effect known(SqlRun run, long value) {
        var effect = new Effect(run, value);
        effect.acknowledgedNanos = effect.startNanos;
        return effect;
    }

    /// Those of the assignments of one place that `reader` may have met there until now.
    static List<Effect> visibleTo(Effect reader, List<Effect> assignments) {
        return assignments.stream()
                .filter(each ->
                        each.isPossible
                                && assignments.stream()
                                        .noneMatch(later ->
                                                each.precedes(later) && later.precedes(reader)))
                .toList();
    }

    void cancel() {
        isPossible = false;
    }

    boolean isPossible() {
        return isPossible;
    }

    boolean isAcknowledged() {
        return isPossible && acknowledgedNanos != Long.MAX_VALUE;
    }

    boolean precedes(Effect other) {
        return isPossible && acknowledgedNanos < other.startNanos;
    }

    @Override
    public String toString() {
        return value + " at " + startNanos / 1_000_000 + " ms";
    }
}
