package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.SortedMap;

/// Gives rows new primary keys while other transactions lock or update all rows.
///
/// Law: no statement skips a row because it has moved.
public final class MovingKeys implements Program {
    private static final int ROW_COUNT = 3;
    private static final MigratedTable GUESTS = new MigratedTable("guests", "bigint");

    @Override
    public List<String> schema() {
        return GUESTS.schema("SELECT n, n FROM generate_series(1, " + ROW_COUNT + ") n");
    }

    @Override
    public List<MigratedTable> migratedTables() {
        return List.of(GUESTS);
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        attempt.begin();
        if (random.nextBoolean()) {
            attempt.executeOnOneRow(
                    "UPDATE guests SET id = $1 WHERE value = $2",
                    attempt.run.nextNumber(),
                    random.between(1, ROW_COUNT));
            attempt.pause();
            attempt.markOnCommit(SqlMark.KEY_MOVED);
            return;
        }
        // A statement that has taken a session's lock cannot simply start again.
        String sql =
                random.pick(
                        List.of(
                                "SELECT id FROM guests WHERE id <> $1 FOR UPDATE",
                                "UPDATE guests SET value = value WHERE id <> $1",
                                "UPDATE guests SET value = value WHERE pg_try_advisory_lock($1)"));
        long count = attempt.execute(sql, attempt.run.nextNumber()).count();
        if (count != ROW_COUNT)
            attempt.run.report(
                    ViolationCollector.ISOLATION,
                    "session "
                            + attempt.connection().number()
                            + " reached "
                            + count
                            + " of "
                            + ROW_COUNT
                            + " rows: "
                            + sql);
    }

    @Override
    public void audit(SqlAudit audit) {
        SortedMap<Long, String> rows = audit.rows(GUESTS.name());
        audit.require(
                rows.size() == ROW_COUNT,
                ViolationCollector.LOST_WRITE,
                () -> "there are not " + ROW_COUNT + " guests: " + rows);
    }
}
