package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Some sessions raise counters, while others read them in many ways through any node. Each counter
/// is kept in two rows, which lie in different shards after a split.
///
/// Laws
/// 1. A snapshot includes every commit that was acknowledged before it began.
/// 2. It shows the same value in both rows.
/// 3. No read ends in a conflict, unless its table is replaced by a copy.
public final class FreshCounters implements Program {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        READ_JUST_AFTER_COMMIT_ELSEWHERE
    }

    private static final int COUNTERS = 3;
    private static final int SECOND_ROW = 1_000;
    private static final int STATEMENTS_PER_SESSION = 5;
    private static final long JUST_AFTER_NANOS = 20_000_000;

    /// The last statement of each returns ids and values.
    private static final List<String> READS =
            List.of(
                    "SELECT id, value FROM {t} WHERE id = {second}",
                    "SELECT id, value FROM {t} WHERE id IN ({first}, {second})",
                    "SELECT id, value FROM {t} WHERE id = {first} UNION ALL SELECT id, value FROM {t} WHERE id = {second}",
                    "SELECT id, value FROM {t}",
                    "SELECT id, value FROM {t} WHERE value >= 0 ORDER BY value LIMIT 9",
                    "SELECT id, value FROM {t} WHERE random() < 2",
                    "SELECT id, value FROM {t} WHERE count_rows() > 0",
                    "SELECT * FROM all_of('{t}')",
                    "BEGIN; DECLARE c CURSOR FOR SELECT id, value FROM {t}; FETCH ALL c",
                    "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM counters WHERE id = 0; SELECT id, value FROM {t}");

    private record Commit(long value, SqlProcess process, long nanos) {}

    private final List<String> tables;
    private final boolean mayCopyTables;

    /// The highest acknowledged value, by table and counter.
    private final Map<String, Commit> acknowledged = new TreeMap<>();

    private boolean hasSplit;
    private int sessions;

    public FreshCounters(boolean hasHashedTable, boolean mayCopyTables) {
        this.mayCopyTables = mayCopyTables;
        tables = hasHashedTable ? List.of("counters", "hashed") : List.of("counters");
    }

    @Override
    public List<String> schema() {
        List<String> schema = new ArrayList<>();
        for (String table : tables) {
            schema.add(
                    "CREATE TABLE "
                            + table
                            + " (id int PRIMARY KEY, value int)"
                            + (table.equals("hashed") ? " WITH (shards = 3)" : ""));
            schema.add(
                    "INSERT INTO %s SELECT unnest(ARRAY[i, i + %s]), 0 FROM generate_series(0, %s) i"
                            .formatted(table, SECOND_ROW, COUNTERS - 1));
        }
        schema.add("CREATE INDEX ON counters (value)");
        schema.add(
                "CREATE FUNCTION count_rows() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM counters WHERE id = 1'");
        schema.add(
                "CREATE FUNCTION all_of(t text) RETURNS TABLE (id int, value int) LANGUAGE plpgsql AS $$BEGIN RETURN QUERY EXECUTE 'TABLE ' || t; END$$");
        return schema;
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (attempt.run.reshards() && !hasSplit) {
            hasSplit = true;
            attempt.execute("ALTER TABLE counters SPLIT AT VALUES (" + SECOND_ROW + ")");
        }
        boolean writes = sessions++ % 3 == 0;
        for (int i = 0; i < STATEMENTS_PER_SESSION; i++) {
            if (writes) raise(attempt, random.pick(tables), random.below(COUNTERS));
            else read(attempt, random.pick(tables), random.below(COUNTERS));
        }
    }

    private void raise(SqlAttempt attempt, String table, long counter) {
        long value =
                attempt.execute(
                                "UPDATE "
                                        + table
                                        + " SET value = value + 1 WHERE id IN ($1, $2) RETURNING value",
                                counter,
                                counter + SECOND_ROW)
                        .numbers()
                        .getFirst();
        acknowledged.merge(
                table + counter,
                new Commit(value, attempt.connection().process(), attempt.run.nowNanos()),
                (one, other) -> one.value() > other.value() ? one : other);
    }

    private void read(SqlAttempt attempt, String table, long counter) {
        awaitCommit(attempt);
        String script =
                attempt.run
                        .random()
                        .pick(READS)
                        .replace("{t}", table)
                        .replace("{first}", Long.toString(counter))
                        .replace("{second}", Long.toString(counter + SECOND_ROW));
        Map<String, Commit> due = new TreeMap<>(acknowledged);
        long startNanos = attempt.run.nowNanos();
        List<List<String>> rows = rowsOf(attempt, script);
        String story =
                "session " + attempt.connection().number() + " got " + rows + " from " + script;
        Map<String, Long> seen = new TreeMap<>();
        for (List<String> row : rows) {
            String name = table + Long.parseLong(row.getFirst()) % SECOND_ROW;
            long value = Long.parseLong(row.getLast());
            if (seen.computeIfAbsent(name, _ -> value) != value)
                attempt.run.report(ViolationCollector.ISOLATION, story + ", a part of a commit");
            Commit commit = due.get(name);
            if (commit == null) continue;
            if (value < commit.value())
                attempt.run.report(
                        ViolationCollector.LEVELS,
                        story
                                + ", after "
                                + commit.value()
                                + " was acknowledged for row "
                                + row.getFirst());
            if (startNanos - commit.nanos() < JUST_AFTER_NANOS
                    && !commit.process().equals(attempt.connection().process()))
                attempt.run.mark(Mark.READ_JUST_AFTER_COMMIT_ELSEWHERE);
        }
    }

    /// A read is most likely stale while the news of a commit is still on its way.
    private void awaitCommit(SqlAttempt attempt) {
        Map<String, Commit> before = new TreeMap<>(acknowledged);
        for (int i = 0; i < 20 && before.equals(acknowledged); i++)
            attempt.connection().process().sleep(5);
    }

    private List<List<String>> rowsOf(SqlAttempt attempt, String script) {
        try {
            List<List<String>> rows = List.of();
            for (String statement : script.split("; ", -1))
                rows = attempt.execute(statement).rows();
            if (attempt.connection().isInBlock()) attempt.execute("COMMIT");
            return rows;
        } catch (SqlException failure) {
            if (failure.state() == SqlState.SERIALIZATION_FAILURE && !mayCopyTables)
                attempt.run.report(
                        ViolationCollector.ISOLATION,
                        script + " ended in a conflict: " + failure.getMessage());
            throw failure;
        }
    }

    @Override
    public void audit(SqlAudit audit) {}
}
