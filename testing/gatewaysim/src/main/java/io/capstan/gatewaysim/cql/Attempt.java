package io.capstan.gatewaysim.cql;

import io.capstan.cql.store.Level;
import java.time.Duration;
import java.util.function.Consumer;

/// A write of a client. Times are those of the simulation, in nanoseconds.
final class Attempt {
    final String text;
    final Level level;
    final long startNanos;
    private long endNanos = Long.MAX_VALUE;
    private Answer answer = new Answer.Unknown("it is in progress");

    Attempt(CqlRun run, Level level, String text, Consumer<Answer> then) {
        this.text = text;
        this.level = level;
        startNanos = run.now();
        run.execute(
                level,
                text,
                its -> {
                    answer = its;
                    if (!(its instanceof Answer.Unknown)) endNanos = run.now();
                    then.accept(its);
                });
    }

    boolean isRefused() {
        return answer instanceof Answer.Refused;
    }

    /// Whether every read of a majority that begins at this time must see it.
    boolean isOwedAt(long nanos) {
        return answer instanceof Answer.Rows && level != Level.ONE && endNanos < nanos;
    }

    boolean mayHaveTakenLongerThan(Duration time) {
        return endNanos - startNanos > time.toNanos();
    }

    @Override
    public String toString() {
        return text + " at " + level + " from " + startNanos / 1_000_000 + " ms: " + answer;
    }
}
