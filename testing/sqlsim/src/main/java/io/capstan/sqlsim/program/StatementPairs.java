package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs two statements that assign constants on each row of an available table, often at once. Even
/// rows exist beforehand.
///
/// Law, once the faults have healed: each row is what its statements leave in one of their two
/// orders. One with an unknown outcome may be missing.
public final class StatementPairs implements Program {
    private static final int ROWS = 300;
    private static final List<String> COLUMNS = List.of("a", "b", "n");
    private static final List<Long> FIRST_ROW = List.of(0L, 0L, 1L);

    /// Few, so that a statement often assigns the value that it reads.
    private static final int VALUES = 3;

    private enum Verb {
        UPDATE,
        UPSERT,
        MERGE,
        INSERT_IF_ABSENT,
        DELETE
    }

    /// An absent row is the empty list.
    private record Statement(Verb verb, List<Long> values, List<Integer> assigned) {
        String sql() {
            String row =
                    values.stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(", ", "VALUES ($1, ", ")"));
            String set =
                    assigned.stream()
                            .map(i -> COLUMNS.get(i) + " = " + values.get(i))
                            .collect(Collectors.joining(", ", "SET ", ""));
            return switch (verb) {
                case UPDATE -> "UPDATE pairs " + set + " WHERE id = $1";
                case UPSERT -> "INSERT INTO pairs " + row + " ON CONFLICT (id) DO UPDATE " + set;
                case MERGE ->
                        "MERGE INTO pairs USING (SELECT $1::bigint AS k) s ON id = k WHEN MATCHED THEN UPDATE "
                                + set
                                + " WHEN NOT MATCHED THEN INSERT "
                                + row;
                case INSERT_IF_ABSENT -> "INSERT INTO pairs " + row + " ON CONFLICT DO NOTHING";
                case DELETE -> "DELETE FROM pairs WHERE id = $1";
            };
        }

        List<Long> after(List<Long> row) {
            if (verb == Verb.DELETE) return List.of();
            if (row.isEmpty()) return verb == Verb.UPDATE ? row : values;
            if (verb == Verb.INSERT_IF_ABSENT) return row;
            return IntStream.range(0, row.size())
                    .mapToObj(i -> (assigned.contains(i) ? values : row).get(i))
                    .toList();
        }
    }

    private record Ran(Statement statement, boolean isCertain) {}

    private final SqlRun run;
    private final Map<Long, List<Ran>> byRow = new TreeMap<>();
    private long started;

    public StatementPairs(SqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE pairs (id bigint PRIMARY KEY, a bigint, b bigint, n numeric) WITH (updates = assigned, hash_by = id, counters = n, shards = 2, replication = "
                        + run.availableReplication()
                        + ")",
                "CREATE INDEX ON pairs (a)",
                "INSERT INTO pairs SELECT g, 0, 0, 0 FROM generate_series(0, " + ROWS + ", 2) g",
                "UPDATE pairs SET n = n + 1");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        long id = started++ / 2;
        int mask = 1 + random.below((1 << COLUMNS.size()) - 1);
        var statement =
                new Statement(
                        random.pick(List.of(Verb.values())),
                        COLUMNS.stream().map(_ -> (long) random.below(VALUES)).toList(),
                        IntStream.range(0, COLUMNS.size())
                                .filter(i -> ((mask >> i) & 1) == 1)
                                .boxed()
                                .toList());
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        // A replica that lacks the first rows would make their insert a third concurrent statement.
        if (!firstRow(id).isEmpty()
                && attempt.execute("SELECT FROM pairs WHERE id = $1", id).count() == 0) return;
        if (attempt.execute(statement.sql(), id).count() == 0) return;
        attempt.onOutcome(outcome -> {
            if (outcome != OperationOutcome.FAIL)
                byRow.computeIfAbsent(id, _ -> new ArrayList<>())
                        .add(new Ran(statement, outcome == OperationOutcome.OK));
        });
        attempt.connection().process().sleep(random.below(150));
    }

    private static List<Long> firstRow(long id) {
        return id % 2 == 0 && id <= ROWS ? FIRST_ROW : List.of();
    }

    private static List<List<Long>> results(List<Long> first, List<Ran> order) {
        List<List<Long>> rows = List.of(first);
        for (Ran each : order)
            rows =
                    Stream.concat(
                                    rows.stream().map(each.statement::after),
                                    rows.stream().filter(_ -> !each.isCertain))
                            .toList();
        return rows;
    }

    @Override
    public void audit(SqlAudit audit) {}

    @Override
    public void auditHealed(SqlAudit audit) {
        audit.query("SET LOCAL enable_seqscan = off");
        Map<Long, List<Long>> found = new TreeMap<>();
        for (List<String> row :
                audit.query("SELECT * FROM pairs WHERE a BETWEEN 0 AND " + VALUES).rows())
            found.put(
                    Long.valueOf(row.getFirst()), row.stream().skip(1).map(Long::valueOf).toList());
        byRow.forEach((id, pair) -> {
            List<Long> row = found.getOrDefault(id, List.of());
            audit.require(
                    results(firstRow(id), pair).contains(row)
                            || results(firstRow(id), pair.reversed()).contains(row),
                    ViolationCollector.LOST_WRITE,
                    () ->
                            "row "
                                    + id
                                    + " of pairs is "
                                    + row
                                    + ", which no order gives of "
                                    + pair);
        });
        if (audit.query("SELECT FROM capstan_conflicts('pairs')").count() > 0)
            run.mark(Trails.Mark.PAIR_CONFLICTED);
    }
}
