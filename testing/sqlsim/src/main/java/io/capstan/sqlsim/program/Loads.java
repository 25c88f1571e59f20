package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Loads a table anew in two statements, and reads between them, so that the second one writes into
/// ranges that the shard has cached. Some loads are rolled back. Some have no primary key, which
/// the same or a later transaction adds, perhaps after a row has got another id. [Refills] has the
/// loads that need no TRUNCATE.
///
/// Laws
/// 1. A load sees the rows of its statements, by key and through its index.
/// 2. A snapshot has all rows of one load that has not failed, and the index matches them.
/// 3. A read by `id` finds its row.
public final class Loads implements Program {
    private static final int ROWS = 24;

    /// A row's value is its id, and the number of its load times this.
    private static final long VALUES_PER_LOAD = 100;

    /// With so much filler, a load outgrows the shards that the simulated operator sets.
    private static final int FILLER_BYTES = 80;

    private static final int NEGATED_ID = 4;
    private static final String ADD_KEY = "ALTER TABLE lots ADD PRIMARY KEY (id)";

    private final Set<Long> failed = new TreeSet<>();

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE lots (id bigint PRIMARY KEY, value bigint, filler text)",
                "CREATE INDEX ON lots (value)",
                "INSERT INTO lots SELECT n, n FROM generate_series(1, " + ROWS + ") n");
    }

    @Override
    public void run(SqlAttempt attempt) {
        switch (attempt.run.random().below(6)) {
            case 0 -> negateId(attempt);
            case 1 -> {
                attempt.allow(SqlState.INVALID_TABLE_DEFINITION);
                attempt.execute(ADD_KEY);
            }
            default -> load(attempt);
        }
    }

    /// Without a primary key, the row stays under the key of its former id.
    private static void negateId(SqlAttempt attempt) {
        attempt.execute(
                "UPDATE lots SET id = -id, value = value - 2 * id WHERE abs(id) = " + NEGATED_ID);
    }

    private void load(SqlAttempt attempt) {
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
        boolean dropsKey = random.nextBoolean();
        if (dropsKey) attempt.execute("ALTER TABLE lots DROP CONSTRAINT IF EXISTS lots_pkey");
        IntPredicate isInFirstHalf = random.nextBoolean() ? n -> n % 2 == 0 : n -> n <= ROWS / 2;
        String filler = "x".repeat(random.chance(0.2) ? FILLER_BYTES : 0);
        boolean readsByKey = random.nextBoolean();
        insert(attempt, load, isInFirstHalf, filler);
        requireRows(attempt, readsByKey, false);
        insert(attempt, load, isInFirstHalf.negate(), filler);
        requireRows(attempt, readsByKey, true);
        if (dropsKey && random.chance(0.7)) {
            boolean negates = random.nextBoolean();
            if (negates) negateId(attempt);
            attempt.execute(ADD_KEY);
            requireCount(attempt, "id = " + (negates ? -NEGATED_ID : NEGATED_ID), 1);
        }
        if (random.chance(0.2)) attempt.rollBackAtEnd();
        attempt.markOnCommit(SqlMark.TABLE_LOADED);
    }

    private static void insert(SqlAttempt attempt, long load, IntPredicate ids, String filler) {
        List<String> lines =
                IntStream.rangeClosed(1, ROWS)
                        .filter(ids)
                        .mapToObj(id -> id + "," + (load * VALUES_PER_LOAD + id) + "," + filler)
                        .toList();
        attempt.connection().copy("COPY lots FROM STDIN (FORMAT csv)", lines.iterator());
    }

    /// Reads by key and scans fill different caches. Either would make a block update both.
    private static void requireRows(SqlAttempt attempt, boolean byKey, boolean hasSecondHalf) {
        long expected = byKey ? (hasSecondHalf ? 1 : 0) : (hasSecondHalf ? ROWS : ROWS / 2);
        requireCount(attempt, byKey ? "id = " + (ROWS - 1) : "value > 0", expected);
    }

    private static void requireCount(SqlAttempt attempt, String condition, long expected) {
        long found = attempt.execute("SELECT FROM lots WHERE " + condition).count();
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
        long id = rows.containsKey((long) NEGATED_ID) ? NEGATED_ID : -NEGATED_ID;
        long found = audit.query("SELECT FROM lots WHERE id = " + id).count();
        audit.require(
                found == 1, ViolationCollector.INDEX, () -> found + " rows of lots have id " + id);
        List<List<String>> damage = audit.query("CHECK TABLE lots").rows();
        audit.require(
                damage.isEmpty(), ViolationCollector.INDEX, () -> "lots is damaged: " + damage);
    }
}
