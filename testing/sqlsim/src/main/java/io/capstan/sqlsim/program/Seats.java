package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/// Seats guests at a few tables, each of which has room for two. A serializable transaction has the
/// shards count the guests at one table, and then adds a guest or moves one there. So it must
/// conflict with a change of any row that the shards have examined, also one that a filter or join
/// dropped.
///
/// Laws: no table has more guests than seats, and a count includes the transaction's own writes.
public final class Seats implements Program {
    private static final int TABLES = 2;
    private static final int SEATS = 2;
    private static final int FIRST_GUESTS = 8;
    private static final String FILTERED_COUNT = "SELECT count(*) FROM diners WHERE value = $1";
    private static final String JOINED_COUNT =
            "SELECT count(n) FROM diners LEFT JOIN generate_series($1, $1) n ON n = value";

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE diners (id bigint PRIMARY KEY, value bigint)",
                "INSERT INTO diners SELECT generate_series(1, " + FIRST_GUESTS + "), 0");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long table = random.between(1, TABLES);
        attempt.execute("BEGIN ISOLATION LEVEL SERIALIZABLE");
        attempt.execute("SET LOCAL capstan.pushdown = 'always'");
        long before = guestsAt(attempt, table);
        attempt.pause();
        long after = before + (before < SEATS ? seat(attempt, table) : -leave(attempt, table));
        long counted = guestsAt(attempt, table);
        if (counted != after)
            attempt.run.report(
                    ViolationCollector.LOST_WRITE,
                    "session "
                            + attempt.connection().number()
                            + " has left "
                            + after
                            + " guests at table "
                            + table
                            + ", but counts "
                            + counted);
        if (before > SEATS)
            attempt.onCommit(() ->
                    attempt.run.report(
                            ViolationCollector.CONSTRAINT,
                            "table " + table + " had " + before + " guests"));
        attempt.markOnCommit(SqlMark.COUNTED_AT_SHARDS);
    }

    private static long guestsAt(SqlAttempt attempt, long table) {
        if (attempt.run.random().nextBoolean())
            return attempt.execute(table == 1 ? FILTERED_COUNT : JOINED_COUNT, table)
                    .numbers()
                    .getFirst();
        return attempt.execute(
                        "SELECT id FROM diners WHERE value = $1 ORDER BY id DESC LIMIT 9", table)
                .count();
    }

    private static long seat(SqlAttempt attempt, long table) {
        Randomness random = attempt.run.random();
        if (random.chance(0.3))
            return attempt.execute(
                            "INSERT INTO diners VALUES ($1, $2)", attempt.run.nextNumber(), table)
                    .count();
        long guest = random.between(1, FIRST_GUESTS);
        return attempt.execute(
                        "UPDATE diners SET value = $1 WHERE id = $2 AND value <> $1", table, guest)
                .count();
    }

    private static long leave(SqlAttempt attempt, long table) {
        return attempt.execute(
                        "UPDATE diners SET value = 0 WHERE id = (SELECT max(id + 0) FROM diners WHERE value = $1)",
                        table)
                .count();
    }

    @Override
    public void audit(SqlAudit audit) {
        Collection<String> places = audit.rows("diners").values();
        for (long table = 1; table <= TABLES; table++)
            audit.require(
                    Collections.frequency(places, Long.toString(table)) <= SEATS,
                    ViolationCollector.CONSTRAINT,
                    () -> "a table has too many guests: " + places);
    }
}
