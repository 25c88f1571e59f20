package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;

/// Sessions take one advisory lock, shared or exclusively. Each counts twice the rows that were
/// written in a mode that conflicts with its own, and then writes a row.
///
/// Law: if that write commits, the two counts are equal. So the lock has kept the others out all
/// the time, or else its holder is not allowed to write.
final class SharedLocks implements Program {
    private static final long SHARED = 0;
    private static final long EXCLUSIVE = 1;

    private int sharers;

    @Override
    public List<String> schema() {
        return List.of("CREATE TABLE visits (id bigint PRIMARY KEY, value bigint)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long mode = random.chance(0.6) ? SHARED : EXCLUSIVE;
        attempt.execute(
                mode == SHARED
                        ? "SELECT pg_advisory_lock_shared(9)"
                        : "SELECT pg_advisory_lock(9)");
        if (mode == SHARED && random.chance(0.3) && strengthens(attempt)) mode = EXCLUSIVE;
        if (mode == SHARED && sharers > 0) attempt.markOnCommit(SessionPrograms.Mark.LOCK_SHARED);
        if (mode == SHARED) {
            sharers++;
            attempt.onOutcome(_ -> sharers--);
        }
        visit(attempt, mode);
    }

    private static boolean strengthens(SqlAttempt attempt) {
        boolean has =
                attempt.execute("SELECT pg_try_advisory_lock(9)::int").numbers().getFirst() == 1;
        if (has) attempt.markOnCommit(SessionPrograms.Mark.LOCK_STRENGTHENED);
        return has;
    }

    private static void visit(SqlAttempt attempt, long mode) {
        long before = conflicting(attempt, mode);
        attempt.pause();
        long after = conflicting(attempt, mode);
        attempt.execute("INSERT INTO visits VALUES ($1, $2)", attempt.run.nextNumber(), mode);
        if (before != after)
            attempt.run.report(
                    ViolationCollector.ISOLATION,
                    "session "
                            + attempt.connection().number()
                            + " has written under its advisory lock, although "
                            + (after - before)
                            + " others had written under a conflicting one meanwhile");
    }

    /// It is no block, whose commit would notice a lost lock before the write does.
    private static long conflicting(SqlAttempt attempt, long mode) {
        attempt.execute("SET capstan.consistency = 'linearizable'");
        try {
            return attempt.execute("SELECT count(*) FROM visits WHERE value + $1 > 0", mode)
                    .numbers()
                    .getFirst();
        } finally {
            attempt.execute("RESET capstan.consistency");
        }
    }

    @Override
    public void audit(SqlAudit audit) {}
}
