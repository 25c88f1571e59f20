package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.SortedMap;

/// Moves parcels between the partitions of a table. Meanwhile a migration carves a further
/// partition out of the default one, or merges it back.
///
/// Laws: each parcel is there once, a statement on all parcels misses none that has moved, and a
/// query that reads only one partition finds all parcels in its range.
final class Parcels implements Program {
    private static final int FIRST_PARCELS = 4;
    private static final int PLACES = 30;
    private static final int PLACES_PER_PARTITION = 10;

    private final NumberedWrites parcels = new NumberedWrites("parcel");

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE parcels (id bigint, value bigint, PRIMARY KEY (id, value)) PARTITION BY RANGE (value)",
                "CREATE TABLE parcels_near PARTITION OF parcels FOR VALUES FROM (0) TO (10)",
                "CREATE TABLE parcels_rest PARTITION OF parcels DEFAULT",
                "INSERT INTO parcels SELECT n, n FROM generate_series(1, " + FIRST_PARCELS + ") n");
    }

    @Override
    public void run(SqlAttempt attempt) {
        switch (attempt.run.random().below(8)) {
            case 0, 1 -> repartition(attempt);
            case 2 -> touchAll(attempt);
            case 3, 4 -> move(attempt);
            default -> add(attempt);
        }
    }

    private void add(SqlAttempt attempt) {
        attempt.begin();
        attempt.execute(
                "INSERT INTO parcels VALUES ($1, $2)",
                parcels.add(attempt),
                attempt.run.random().between(0, PLACES - 1));
        attempt.pause();
    }

    private static void move(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        attempt.begin();
        attempt.executeOnOneRow(
                "UPDATE parcels SET value = (value + $1) % " + PLACES + " WHERE id = $2",
                random.between(PLACES_PER_PARTITION, PLACES - PLACES_PER_PARTITION),
                random.between(1, FIRST_PARCELS));
        attempt.pause();
        attempt.markOnCommit(ObjectPrograms.Mark.ROW_CHANGED_PARTITION);
    }

    private static void touchAll(SqlAttempt attempt) {
        attempt.begin();
        long count =
                attempt.execute(
                                "UPDATE parcels SET value = value WHERE id <= $1",
                                (long) FIRST_PARCELS)
                        .count();
        if (count != FIRST_PARCELS)
            attempt.run.report(
                    ViolationCollector.ISOLATION,
                    "session "
                            + attempt.connection().number()
                            + " reached "
                            + count
                            + " of "
                            + FIRST_PARCELS
                            + " parcels");
    }

    /// Two sessions may decide on the same change, and a parcel may arrive in the range meanwhile.
    private static void repartition(SqlAttempt attempt) {
        attempt.allow(SqlState.DUPLICATE_TABLE);
        attempt.allow(SqlState.UNDEFINED_TABLE);
        attempt.allow(SqlState.CHECK_VIOLATION);
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        if (attempt.execute("SELECT FROM pg_class WHERE relname = 'parcels_far'").count() == 0)
            attach(attempt);
        else detach(attempt);
    }

    private static void attach(SqlAttempt attempt) {
        attempt.execute("CREATE TABLE parcels_far (LIKE parcels)");
        attempt.execute(
                "WITH moved AS (DELETE FROM parcels_rest WHERE value >= 20 RETURNING *) INSERT INTO parcels_far SELECT * FROM moved");
        attempt.execute(
                "ALTER TABLE parcels ATTACH PARTITION parcels_far FOR VALUES FROM (20) TO (30)");
        attempt.markOnCommit(ObjectPrograms.Mark.PARTITION_ATTACHED);
    }

    private static void detach(SqlAttempt attempt) {
        attempt.execute("ALTER TABLE parcels DETACH PARTITION parcels_far");
        attempt.execute("INSERT INTO parcels SELECT * FROM parcels_far");
        attempt.pause();
        attempt.execute("DROP TABLE parcels_far");
        attempt.markOnCommit(ObjectPrograms.Mark.PARTITION_DETACHED);
    }

    @Override
    public void audit(SqlAudit audit) {
        SortedMap<Long, String> rows = audit.rows("parcels");
        parcels.check(audit, rows.keySet());
        audit.require(
                rows.headMap(FIRST_PARCELS + 1L).size() == FIRST_PARCELS,
                ViolationCollector.LOST_WRITE,
                () -> "one of the first parcels is gone: " + rows);
        for (int from = 0; from < PLACES; from += PLACES_PER_PARTITION)
            checkRange(audit, rows, from);
    }

    private static void checkRange(SqlAudit audit, SortedMap<Long, String> rows, int from) {
        int to = from + PLACES_PER_PARTITION;
        List<Long> expected =
                rows.keySet().stream()
                        .filter(id ->
                                Long.parseLong(rows.get(id)) / PLACES_PER_PARTITION
                                        == from / PLACES_PER_PARTITION)
                        .toList();
        List<Long> found =
                audit.query(
                                "SELECT id FROM parcels WHERE value >= "
                                        + from
                                        + " AND value < "
                                        + to
                                        + " ORDER BY id")
                        .numbers();
        audit.require(
                found.equals(expected),
                ViolationCollector.CONSTRAINT,
                () ->
                        "the partition from "
                                + from
                                + " has the parcels "
                                + found
                                + ", but the table has "
                                + rows);
    }
}
