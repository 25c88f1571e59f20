package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Empties a table, and fills it by a COPY outside a block, which then loads new storage. Other
/// sessions do the same meanwhile, or insert a row. A row's value is the number of its statement.
///
/// Laws
/// 1. A snapshot has all rows of a statement or none, and none of one that has failed.
/// 2. It has those of an acknowledged statement, unless a DELETE has returned them.
public final class Refills implements Program {
    private static final int ROWS = 6;

    private record Acknowledgement(SqlProcess process, long nanos) {}

    private final Map<Long, Integer> sizes = new TreeMap<>();
    private final Map<Long, Acknowledgement> acknowledged = new TreeMap<>();
    private final Set<Long> failed = new TreeSet<>();
    private final Set<Long> deleted = new TreeSet<>();

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE refills (id bigint PRIMARY KEY, value bigint)",
                "CREATE INDEX ON refills (value)");
    }

    @Override
    public void run(SqlAttempt attempt) {
        if (attempt.run.random().chance(0.4)) {
            insert(attempt);
            return;
        }
        SqlAttempt.commit(attempt.run, attempt.connection(), this::deleteAll);
        String threshold =
                attempt.execute("SHOW capstan.staging_threshold").rows().getFirst().getFirst();
        attempt.execute("SET capstan.staging_threshold = 2");
        try {
            copy(attempt);
        } finally {
            attempt.execute("SET capstan.staging_threshold = " + threshold);
        }
    }

    private void deleteAll(SqlAttempt attempt) {
        attempt.begin();
        deleted.addAll(attempt.execute("DELETE FROM refills RETURNING value").numbers());
    }

    private void insert(SqlAttempt attempt) {
        long number = newStatement(attempt, 1);
        if (attempt.run.random().nextBoolean()) attempt.begin();
        attempt.execute("INSERT INTO refills VALUES ($1, $2)", number * ROWS, number);
        attempt.pause();
    }

    private void copy(SqlAttempt attempt) {
        long number = newStatement(attempt, ROWS);
        Stream<String> lines =
                LongStream.range(0, ROWS)
                        .mapToObj(row -> {
                            if (row == ROWS - 1) attempt.pause();
                            return (number * ROWS + row) + "," + number;
                        });
        attempt.connection().copy("COPY refills FROM STDIN (FORMAT csv)", lines.iterator());
    }

    private long newStatement(SqlAttempt attempt, int rows) {
        long number = attempt.run.nextNumber();
        sizes.put(number, rows);
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.FAIL) failed.add(number);
            if (outcome == OperationOutcome.OK)
                acknowledged.put(
                        number,
                        new Acknowledgement(
                                attempt.connection().process(), attempt.run.nowNanos()));
        });
        return number;
    }

    @Override
    public void audit(SqlAudit audit) {
        Map<Long, Integer> found = new TreeMap<>();
        for (String value : audit.rows("refills").values())
            found.merge(Long.valueOf(value), 1, Integer::sum);
        found.forEach((number, rows) ->
                audit.require(
                        rows.equals(sizes.get(number)) && !failed.contains(number),
                        ViolationCollector.LOST_WRITE,
                        () ->
                                "refills has "
                                        + rows
                                        + " rows of statement "
                                        + number
                                        + "; failed have "
                                        + failed));
        acknowledged.forEach((number, its) ->
                audit.require(
                        found.containsKey(number)
                                || deleted.contains(number)
                                || !audit.mustSee(its.process, its.nanos),
                        ViolationCollector.LOST_WRITE,
                        () -> "refills lacks the rows of statement " + number));
    }
}
