package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/// Loads a table anew in two statements, and reads between them, so that the second one writes into
/// ranges that the shard has cached. Some loads are rolled back.
///
/// Laws
/// 1. A load sees the rows of its statements, by key and through its index.
/// 2. A snapshot has all rows of one load that has not failed, and the index matches them.
public final class Loads implements Program {
    private static final int ROWS = 24;

    /// A row's value is its id, and the number of its load times this.
    private static final long VALUES_PER_LOAD = 100;

    private final Set<Long> failed = new TreeSet<>();

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE lots (id bigint PRIMARY KEY, value bigint)",
                "CREATE INDEX ON lots (value)",
                "INSERT INTO lots SELECT n, n FROM generate_series(1, " + ROWS + ") n");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long load = attempt.run.nextNumber() + 1;
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.FAIL) failed.add(load);
        });
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        attempt.execute("SET LOCAL capstan.staging_threshold = 2");
        attempt.execute("SET LOCAL capstan.commit = '2pc'");
        attempt.execute("SET LOCAL enable_seqscan = off");
        attempt.execute("TRUNCATE lots");
        String firstHalf = random.nextBoolean() ? "n % 2 = 0" : "n <= " + ROWS / 2;
        boolean readsByKey = random.nextBoolean();
        insert(attempt, load, firstHalf);
        requireRows(attempt, readsByKey, false);
        insert(attempt, load, "NOT (" + firstHalf + ")");
        requireRows(attempt, readsByKey, true);
        if (random.chance(0.2)) attempt.rollBackAtEnd();
        attempt.markOnCommit(SqlMark.TABLE_LOADED);
    }

    private static void insert(SqlAttempt attempt, long load, String condition) {
        attempt.execute(
                "INSERT INTO lots SELECT n, $1 + n FROM generate_series(1, "
                        + ROWS
                        + ") n WHERE "
                        + condition,
                load * VALUES_PER_LOAD);
    }

    /// Reads by key and scans fill different caches. Either would make a block update both.
    private static void requireRows(SqlAttempt attempt, boolean byKey, boolean hasSecondHalf) {
        long expected = byKey ? (hasSecondHalf ? 1 : 0) : (hasSecondHalf ? ROWS : ROWS / 2);
        long found =
                attempt.execute(
                                "SELECT FROM lots WHERE "
                                        + (byKey ? "id = " + (ROWS - 1) : "value > 0"))
                        .count();
        if (found == expected) return;
        attempt.onCommit(() ->
                attempt.run.report(
                        ViolationCollector.LOST_WRITE,
                        "session "
                                + attempt.connection().number()
                                + " expected to count "
                                + expected
                                + " of its loaded rows, and found "
                                + found));
    }

    @Override
    public void audit(SqlAudit audit) {
        SortedMap<Long, String> rows = audit.rows("lots");
        Set<Long> loads = new TreeSet<>();
        rows.forEach((id, value) -> loads.add((Long.parseLong(value) - id) / VALUES_PER_LOAD));
        audit.require(
                rows.size() == ROWS && loads.size() == 1 && !failed.containsAll(loads),
                ViolationCollector.LOST_WRITE,
                () -> "lots has " + rows + ", and the loads " + failed + " have failed");
        List<List<String>> damage = audit.query("CHECK TABLE lots").rows();
        audit.require(
                damage.isEmpty(), ViolationCollector.INDEX, () -> "lots is damaged: " + damage);
    }
}
