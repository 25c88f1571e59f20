package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.List;

/// Builds, rebuilds and drops indexes concurrently, while other sessions change the few rows of
/// their table quickly. Sometimes it loads the table anew, in small batches.
///
/// Laws: every valid index matches its table, and a load keeps exactly the rows that it was given.
public final class IndexBuilds implements Program {

    /// What a campaign with distributed builds must have done at least once.
    public enum Mark implements CoverageMark {
        INDEX_BUILT_BY_OTHER_NODES,
        INDEX_BUILD_CONTINUED
    }

    private static final int KEYS = 6;
    private static final int VALUES = 12;
    private static final int WRITES_PER_SESSION = 8;
    private static final int LOADED_ROWS = 5;

    private static final List<String> INDEXES =
            List.of(
                    "INDEX CONCURRENTLY IF NOT EXISTS by_value ON parts (value)",
                    "UNIQUE INDEX CONCURRENTLY IF NOT EXISTS by_value ON parts (value)",
                    "UNIQUE INDEX CONCURRENTLY IF NOT EXISTS by_value ON parts ((-value)) WHERE value > 3");

    private final boolean distributes;
    private boolean isBuilding;

    /// If it `distributes`, other nodes build the indexes, in tasks of one row.
    public IndexBuilds(boolean distributes) {
        this.distributes = distributes;
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE parts (id bigint PRIMARY KEY, value bigint)",
                "INSERT INTO parts SELECT n, n FROM generate_series(1, 4) n");
    }

    /// Mostly one of the sessions that run together changes the schema.
    @Override
    public void run(SqlAttempt attempt) {
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        Randomness random = attempt.run.random();
        if (!random.chance(isBuilding ? 0.1 : 0.7)) {
            for (int i = 0; i < WRITES_PER_SESSION; i++) write(attempt);
            return;
        }
        isBuilding = true;
        attempt.onOutcome(_ -> isBuilding = false);
        if (distributes && random.chance(0.9)) changeIndexAtOtherNodes(attempt);
        else if (random.chance(0.25)) load(attempt);
        else changeIndex(attempt);
        audit(new SqlAudit(attempt, false));
    }

    private static void write(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long key = random.between(1, KEYS);
        // Outside a block, a short write takes no locks.
        boolean isBlock = random.nextBoolean();
        if (isBlock) attempt.begin();
        try {
            if (random.chance(0.2)) attempt.execute("DELETE FROM parts WHERE id = $1", key);
            else if (random.nextBoolean())
                attempt.execute(
                        "UPDATE parts SET value = $2 WHERE id = $1",
                        key,
                        random.between(1, VALUES));
            else
                attempt.execute(
                        "INSERT INTO parts VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET value = excluded.value",
                        key,
                        random.between(1, VALUES));
            attempt.connection().process().sleep(random.below(30));
        } catch (SqlException failure) {
            if (failure.state() != SqlState.UNIQUE_VIOLATION) throw failure;
        }
        if (isBlock) attempt.execute("COMMIT");
    }

    private static void changeIndexAtOtherNodes(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        SqlProcess process = attempt.connection().process();
        long tasksBefore = process.sentBuildTasks();
        attempt.execute("SET capstan.distributed_build_rows = 0");
        if (random.chance(0.3)) takeForAbandoned(process, random.below(2_000));
        if (random.chance(0.3)) {
            attempt.execute("DROP INDEX IF EXISTS by_value");
            attempt.execute("CREATE " + random.pick(INDEXES).replace(" CONCURRENTLY", ""));
        } else if (random.nextBoolean()) changeIndex(attempt);
        else interruptAndContinue(attempt);
        if (process.sentBuildTasks() > tasksBefore)
            attempt.run.mark(Mark.INDEX_BUILT_BY_OTHER_NODES);
    }

    /// The node continues any build that is running by then, although its session may live.
    private static void takeForAbandoned(SqlProcess process, long afterMillis) {
        process.startThread(
                0,
                () -> {
                    process.sleep(afterMillis);
                    process.continueIndexBuilds(Duration.ZERO);
                },
                () -> {});
    }

    private static void interruptAndContinue(SqlAttempt attempt) {
        attempt.execute("SET statement_timeout = " + attempt.run.random().between(100, 2_000));
        try {
            changeIndex(attempt);
            return;
        } catch (SqlException failure) {
            if (failure.state() != SqlState.QUERY_CANCELED) throw failure;
        } finally {
            attempt.execute("RESET statement_timeout");
        }
        attempt.execute("REINDEX INDEX CONCURRENTLY by_value");
        attempt.run.mark(Mark.INDEX_BUILD_CONTINUED);
    }

    private static void changeIndex(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        // A new cluster raises its version only after a while.
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.allow(SqlState.UNDEFINED_OBJECT);
        attempt.allow(SqlState.UNDEFINED_TABLE);
        if (random.chance(0.3)) {
            attempt.execute("REINDEX INDEX CONCURRENTLY by_value");
            attempt.run.mark(SqlMark.INDEX_REBUILT_CONCURRENTLY);
            return;
        }
        attempt.execute("DROP INDEX CONCURRENTLY IF EXISTS by_value");
        attempt.execute("CREATE " + random.pick(INDEXES));
        attempt.run.mark(SqlMark.INDEX_BUILT_CONCURRENTLY);
    }

    /// The keys ascend for the first batches, and one of the later ones may repeat an earlier one.
    private static void load(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        attempt.execute("SET LOCAL capstan.staging_threshold = 2");
        attempt.execute("SET LOCAL capstan.commit = '2pc'");
        attempt.execute("TRUNCATE parts");
        attempt.execute(
                "INSERT INTO parts SELECT CASE n WHEN $1 THEN $2 ELSE n END, 9 - n FROM generate_series(1, $1) n",
                (long) LOADED_ROWS,
                random.pick(List.of(0L, 1L, 2L, 6L)));
        long count = attempt.execute("SELECT FROM parts").count();
        attempt.execute("COMMIT");
        attempt.run.mark(SqlMark.TABLE_LOADED);
        if (count != LOADED_ROWS)
            attempt.run.report(
                    ViolationCollector.LOST_WRITE,
                    "session "
                            + attempt.connection().number()
                            + " has loaded "
                            + LOADED_ROWS
                            + " rows, and found "
                            + count);
    }

    @Override
    public void audit(SqlAudit audit) {
        var _ = audit.rows("parts");
        List<List<String>> damage = audit.query("CHECK TABLE parts").rows();
        audit.require(
                damage.isEmpty(), ViolationCollector.INDEX, () -> "parts is damaged: " + damage);
    }
}
