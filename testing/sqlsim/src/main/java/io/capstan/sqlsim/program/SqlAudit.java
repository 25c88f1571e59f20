package io.capstan.sqlsim.program;

import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A read-only transaction that checks laws in one snapshot. Its findings count if it commits.
public final class SqlAudit {
    private final SqlAttempt attempt;
    private final boolean isLinearizable;
    private final long startNanos;

    /// Begins the transaction.
    public SqlAudit(SqlAttempt attempt, boolean isLinearizable) {
        this.attempt = attempt;
        this.isLinearizable = isLinearizable;
        startNanos = attempt.run.nowNanos();
        attempt.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        if (isLinearizable) attempt.execute("SET LOCAL capstan.consistency = 'linearizable'");
        attempt.markOnCommit(SqlMark.AUDITED);
    }

    boolean isLinearizable() {
        return isLinearizable;
    }

    /// Whether the snapshot must contain a commit that this process acknowledged at this time.
    boolean mustSee(SqlProcess process, long acknowledgedNanos) {
        return acknowledgedNanos < startNanos
                && (isLinearizable || process.equals(attempt.connection().process()));
    }

    /// The rows of a table with the columns `id` and `value`. Checks that its key is unique, and
    /// that a read in the order of `value`, which uses an index if there is one, finds the same.
    SortedMap<Long, String> rows(String table) {
        List<List<String>> all = attempt.execute("SELECT id, value::text FROM " + table).rows();
        SortedMap<Long, String> rows = new TreeMap<>();
        all.forEach(row -> rows.put(Long.parseLong(row.get(0)), row.get(1)));
        require(
                rows.size() == all.size(),
                ViolationCollector.CONSTRAINT,
                () -> table + " has a primary key twice: " + all);
        List<List<String>> indexed =
                attempt.execute(
                                "SELECT id, value::text FROM "
                                        + table
                                        + " t WHERE t.value >= '-999999' ORDER BY t.value LIMIT 100000")
                        .rows();
        require(
                indexed.size() == all.size() && indexed.containsAll(all),
                ViolationCollector.INDEX,
                () -> table + " has the rows " + all + ", but its index leads to " + indexed);
        checkWorkAtShards(table, List.copyOf(rows.keySet()));
        return rows;
    }

    /// What the shards compute must follow from the rows of the same snapshot.
    private void checkWorkAtShards(String table, List<Long> ids) {
        switch (attempt.run.random().below(4)) {
            case 0 ->
                    requireNumbers(
                            "SELECT id FROM " + table + " ORDER BY id DESC LIMIT 100000",
                            ids.reversed());
            case 1 ->
                    requireNumbers(
                            "SELECT coalesce(sum(id), 0) FROM " + table + " WHERE id % 3 > 0",
                            List.of(
                                    ids.stream()
                                            .filter(id -> id % 3 > 0)
                                            .mapToLong(id -> id)
                                            .sum()));
            case 2 ->
                    requireNumbers(
                            "SELECT count(*) FROM " + table + " GROUP BY id % 2 ORDER BY 1",
                            Stream.of(0, 1)
                                    .map(rest -> ids.stream().filter(id -> id % 2 == rest).count())
                                    .filter(count -> count > 0)
                                    .sorted()
                                    .toList());
            default ->
                    requireNumbers(
                            "SELECT id FROM " + table + " ORDER BY -id LIMIT 3",
                            ids.reversed().stream().limit(3).toList());
        }
    }

    private void requireNumbers(String query, List<Long> expected) {
        List<Long> found = attempt.execute(query).numbers();
        require(
                found.equals(expected),
                ViolationCollector.LOST_WRITE,
                () -> query + " gives " + found + ", but the rows give " + expected);
    }

    /// Lets the engine compare all indexes, hidden ones too, and all constraints with the rows.
    public void checkDatabase() {
        List<List<String>> damage = attempt.execute("CHECK DATABASE").rows();
        require(
                damage.isEmpty(),
                ViolationCollector.INDEX,
                () -> "the database is damaged: " + damage);
    }

    /// After an ANALYZE that no write has followed, each table's statistics count its rows.
    public void checkStatistics() {
        String tables =
                "SELECT relid::regclass::text, reltuples::bigint"
                        + " FROM pg_stat_user_tables JOIN pg_class ON oid = relid"
                        + " WHERE relid::int8 < 1 << 30";
        for (List<String> table : attempt.execute(tables).rows()) {
            String rows =
                    query("SELECT count(*) FROM " + table.get(0)).rows().getFirst().getFirst();
            require(
                    rows.equals(table.get(1)),
                    ViolationCollector.INDEX,
                    () ->
                            "the statistics "
                                    + table
                                    + " are those of a table with "
                                    + rows
                                    + " rows");
        }
    }

    void mark(CoverageMark mark) {
        attempt.markOnCommit(mark);
    }

    SqlProcess process() {
        return attempt.connection().process();
    }

    SqlConnection.Answer query(String sql) {
        return attempt.execute(sql);
    }

    void require(boolean holds, String law, Supplier<String> story) {
        if (holds) return;
        String found = "session " + attempt.connection().number() + " found that " + story.get();
        attempt.onCommit(() -> attempt.run.report(law, found));
    }
}
