package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Statements that change many rows, beside others that change one. Each addition to the cells is
/// recorded as a round, and items come and go in groups.
///
/// Laws
/// 1. Every cell holds the sum of its recorded rounds.
/// 2. A snapshot has all items of a group, or none.
/// 3. A transaction sees what its earlier statements have written and no savepoint has undone. A
///    statement does not see its own writes, but finds a duplicate among them.
public final class ManyRows implements Program {
    /// What a campaign with staged writes must have committed.
    public enum Mark implements CoverageMark {
        ALL_CELLS_CHANGED,
        STAGED_WRITES_UNDONE,
        GROUP_INSERTED,
        GROUP_DELETED,
        STAGED_DUPLICATE_FOUND
    }

    private static final int CELL_COUNT = 10;
    private static final int GROUP_SIZE = 8;
    private static final long ALL_CELLS = 0;
    private static final MigratedTable CELLS = new MigratedTable("cells", "bigint");
    private static final MigratedTable ITEMS = new MigratedTable("items", "bigint");

    private final NumberedWrites rounds = new NumberedWrites("round");

    @Override
    public List<String> schema() {
        List<String> statements =
                new ArrayList<>(CELLS.schema("SELECT generate_series(1, " + CELL_COUNT + "), 0"));
        statements.addAll(ITEMS.schema("SELECT 0, 0 WHERE false"));
        statements.addAll(new MigratedTable("rounds", "text").schema("SELECT 0, '' WHERE false"));
        return statements;
    }

    @Override
    public List<MigratedTable> migratedTables() {
        return List.of(CELLS, ITEMS);
    }

    @Override
    public void run(SqlAttempt attempt) {
        switch (attempt.run.random().below(8)) {
            case 0, 1, 2 -> changeAllCells(attempt);
            case 3, 4 -> changeOneCell(attempt);
            case 5 -> insertGroup(attempt);
            case 6 -> deleteGroup(attempt);
            default -> insertDuplicate(attempt);
        }
    }

    private void changeAllCells(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long amount = random.between(1, 9);
        attempt.begin();
        record(attempt, ALL_CELLS, amount);
        List<Long> written =
                attempt.execute(
                                "UPDATE cells SET value = value + $1 RETURNING id * 1000000 + value",
                                amount)
                        .numbers();
        require(attempt, written.size() == CELL_COUNT, "changed only the cells " + written);
        attempt.pause();
        if (random.nextBoolean()) changeAndUndo(attempt);
        List<Long> seen =
                attempt.execute(
                                "SELECT id * 1000000 + value FROM cells WHERE value >= 0 ORDER BY "
                                        + random.pick(List.of("id", "id DESC", "value")))
                        .numbers();
        require(
                attempt,
                seen.size() == CELL_COUNT && seen.containsAll(written),
                "wrote the cells " + written + ", and read " + seen);
        attempt.markOnCommit(Mark.ALL_CELLS_CHANGED);
    }

    private void changeAndUndo(SqlAttempt attempt) {
        attempt.execute("SAVEPOINT before");
        attempt.execute(
                "INSERT INTO rounds (id, value) VALUES ($1, '0 0')", rounds.addUndone(attempt));
        attempt.execute("UPDATE cells SET value = value + 100");
        attempt.execute("DELETE FROM cells WHERE id > 3");
        List<Long> left = attempt.execute("SELECT id FROM cells").numbers();
        require(attempt, left.size() == 3, "kept three cells, and read " + left);
        attempt.execute("ROLLBACK TO before");
        attempt.markOnCommit(Mark.STAGED_WRITES_UNDONE);
    }

    private void changeOneCell(SqlAttempt attempt) {
        long cell = attempt.run.random().between(1, CELL_COUNT);
        attempt.begin();
        attempt.executeOnOneRow("UPDATE cells SET value = value + 1 WHERE id = $1", cell);
        record(attempt, cell, 1);
    }

    private void record(SqlAttempt attempt, long cell, long amount) {
        attempt.execute(
                "INSERT INTO rounds (id, value) VALUES ($1, $2)",
                rounds.add(attempt),
                cell + " " + amount);
    }

    /// The second statement copies the first half. It would skip rows if it saw its own.
    private static void insertGroup(SqlAttempt attempt) {
        long group = attempt.run.nextNumber();
        attempt.begin();
        attempt.execute(
                "INSERT INTO items (id, value) SELECT $1 * 100 + n, $1 FROM generate_series(1, "
                        + GROUP_SIZE / 2
                        + ") n",
                group);
        attempt.execute(
                "INSERT INTO items (id, value) SELECT $1 * 100 + 50 + n, (SELECT value FROM items WHERE id = $1 * 100 + n) + (SELECT count(*) FROM items WHERE id = $1 * 100 + 49 + n) FROM generate_series(1, "
                        + GROUP_SIZE / 2
                        + ") n",
                group);
        attempt.markOnCommit(Mark.GROUP_INSERTED);
    }

    private static void deleteGroup(SqlAttempt attempt) {
        long deleted =
                attempt.execute("DELETE FROM items WHERE value = (SELECT min(value) FROM items)")
                        .count();
        require(attempt, deleted % GROUP_SIZE == 0, "deleted " + deleted + " items of a group");
        if (deleted > 0) attempt.markOnCommit(Mark.GROUP_DELETED);
    }

    private static void insertDuplicate(SqlAttempt attempt) {
        try {
            attempt.execute(
                    "INSERT INTO items (id, value) SELECT $1 * 100 + n % "
                            + GROUP_SIZE
                            + ", $1 FROM generate_series(0, "
                            + GROUP_SIZE
                            + ") n",
                    attempt.run.nextNumber());
            attempt.run.report(ViolationCollector.CONSTRAINT, "a statement inserted one key twice");
        } catch (SqlException failure) {
            if (failure.state() != SqlState.UNIQUE_VIOLATION) throw failure;
            attempt.run.mark(Mark.STAGED_DUPLICATE_FOUND);
        }
    }

    private static void require(SqlAttempt attempt, boolean holds, String story) {
        if (!holds)
            attempt.onCommit(() ->
                    attempt.run.report(
                            ViolationCollector.ISOLATION,
                            "session " + attempt.connection().number() + " " + story));
    }

    @Override
    public void audit(SqlAudit audit) {
        SortedMap<Long, String> recorded = audit.rows("rounds");
        rounds.check(audit, recorded.keySet());
        Map<Long, Long> sums = new TreeMap<>();
        for (long cell = 1; cell <= CELL_COUNT; cell++) sums.put(cell, 0L);
        for (String round : recorded.values()) {
            List<Long> fields = Stream.of(round.split(" ", -1)).map(Long::valueOf).toList();
            sums.replaceAll((cell, sum) ->
                    fields.get(0) == ALL_CELLS || fields.get(0).equals(cell)
                            ? sum + fields.get(1)
                            : sum);
        }
        String cells = audit.rows(CELLS.name()).toString();
        audit.require(
                cells.equals(sums.toString()),
                ViolationCollector.LOST_WRITE,
                () -> "the cells are " + cells + ", but the rounds add up to " + sums);
        Map<String, Integer> groups = new TreeMap<>();
        audit.rows(ITEMS.name()).values().forEach(group -> groups.merge(group, 1, Integer::sum));
        audit.require(
                groups.values().stream().allMatch(size -> size == GROUP_SIZE),
                ViolationCollector.ISOLATION,
                () -> "the groups of items have the sizes " + groups);
    }
}
