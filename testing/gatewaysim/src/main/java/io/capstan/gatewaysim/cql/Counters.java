package io.capstan.gatewaysim.cql;

import io.capstan.cql.store.Level;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Increments of counters. Each adds a power of four of its own, so a total shows how often it has
/// counted.
///
/// Law: once if it was acknowledged at `QUORUM`, never if it was refused, and otherwise at most
/// once.
final class Counters implements Program {
    private static final int INCREMENTS_PER_COUNTER = 30;

    private final CqlRun run;
    private final List<Attempt> increments = new ArrayList<>();

    Counters(CqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        return List.of("CREATE TABLE IF NOT EXISTS k.counters (p int PRIMARY KEY, n counter)");
    }

    @Override
    public void step(Runnable then) {
        if (run.random().chance(0.2)) {
            audit(false, _ -> then.run());
            return;
        }
        int number = increments.size();
        String text =
                "UPDATE k.counters SET n = n + "
                        + (1L << shift(number))
                        + " WHERE p = "
                        + number / INCREMENTS_PER_COUNTER;
        increments.add(
                new Attempt(
                        run,
                        run.random().pick(List.of(Level.ONE, Level.QUORUM, Level.QUORUM)),
                        text,
                        _ -> then.run()));
    }

    @Override
    public void audit(boolean isLastTry, Consumer<Boolean> then) {
        long start = run.now();
        run.execute(
                Level.QUORUM,
                "SELECT p, n FROM k.counters",
                answer -> {
                    if (answer instanceof Answer.Rows found)
                        for (int i = 0; i < increments.size(); i++) check(i, found, start);
                    then.accept(answer instanceof Answer.Rows);
                });
    }

    private static int shift(int number) {
        return 2 * (number % INCREMENTS_PER_COUNTER);
    }

    private void check(int number, Answer.Rows found, long start) {
        long total = 0;
        for (List<@Nullable Long> row : found.rows())
            if (Objects.equals(row.getFirst(), (long) (number / INCREMENTS_PER_COUNTER)))
                total = Objects.requireNonNullElse(row.getLast(), 0L);
        long times = (total >>> shift(number)) & 3;
        Attempt increment = increments.get(number);
        if (times > (increment.isRefused() ? 0 : 1) || (times == 0 && increment.isOwedAt(start)))
            run.report(
                    ViolationCollector.LOST_WRITE,
                    "an increment has counted " + times + " times: " + increment);
    }
}
