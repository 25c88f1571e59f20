package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import java.util.List;

/// Books, moves and cancels stays in one room with MERGE, and moves money between the guests. A
/// materialized view has a copy of their balances.
///
/// Laws
/// 1. No committed state has two stays that overlap.
/// 2. The balances add up to zero, in the table and in the view.
final class Bookings implements Program {
    private static final int GUESTS = 4;
    private static final int NIGHTS = 3;
    private static final int LAST_ARRIVAL = 12;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE stays (id bigint PRIMARY KEY, value bigint, EXCLUDE USING gist (int8range(value, value + "
                        + NIGHTS
                        + ") WITH &&))",
                "CREATE TABLE guests (id bigint PRIMARY KEY, value bigint)",
                "INSERT INTO guests SELECT n, 0 FROM generate_series(1, " + GUESTS + ") n",
                "CREATE MATERIALIZED VIEW guest_balances AS SELECT * FROM guests");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.chance(0.05)) {
            attempt.execute("REFRESH MATERIALIZED VIEW guest_balances");
            attempt.markOnCommit(ObjectPrograms.Mark.VIEW_REFRESHED);
            return;
        }
        attempt.begin();
        if (random.chance(0.3)) pay(attempt);
        else book(attempt);
        attempt.pause();
    }

    /// Sessions that run together all want about the same nights.
    private static void book(SqlAttempt attempt) {
        // Two sessions can both find that a guest has no stay.
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        attempt.allow(SqlState.EXCLUSION_VIOLATION);
        List<Long> taken = arrivals(attempt);
        Randomness random = attempt.run.random();
        long arrival = random.between(1, NIGHTS);
        while (overlaps(arrival, taken)) arrival++;
        attempt.execute(
                "MERGE INTO stays USING (SELECT $1::bigint AS guest, $2::bigint AS arrival) wish ON id = guest"
                        + " WHEN MATCHED AND arrival > "
                        + LAST_ARRIVAL
                        + " THEN DELETE"
                        + " WHEN MATCHED THEN UPDATE SET value = arrival"
                        + " WHEN NOT MATCHED THEN INSERT VALUES (guest, arrival)",
                random.between(1, GUESTS),
                arrival);
        attempt.markOnCommit(ObjectPrograms.Mark.STAY_BOOKED);
    }

    private static List<Long> arrivals(SqlAttempt attempt) {
        List<Long> taken = attempt.execute("SELECT value FROM stays ORDER BY value").numbers();
        if (!areApart(taken))
            attempt.run.report(
                    ViolationCollector.CONSTRAINT,
                    "session " + attempt.connection().number() + " found stays from " + taken);
        return taken;
    }

    private static boolean overlaps(long arrival, List<Long> others) {
        return others.stream().anyMatch(other -> Math.abs(other - arrival) < NIGHTS);
    }

    private static boolean areApart(List<Long> arrivals) {
        for (int i = 0; i < arrivals.size(); i++)
            if (overlaps(arrivals.get(i), arrivals.subList(0, i))) return false;
        return true;
    }

    private static void pay(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long payer = random.between(1, GUESTS - 1);
        attempt.execute(
                "MERGE INTO guests USING (VALUES ($1::bigint, -1), ($2::bigint, 1)) payment (guest, amount) ON id = guest"
                        + " WHEN MATCHED THEN UPDATE SET value = value + amount",
                payer,
                random.between(payer + 1, GUESTS));
    }

    @Override
    public void audit(SqlAudit audit) {
        List<Long> arrivals = numbers(audit, "stays");
        audit.require(
                areApart(arrivals),
                ViolationCollector.CONSTRAINT,
                () -> "stays begin at " + arrivals);
        for (String table : List.of("guests", "guest_balances")) {
            List<Long> balances = numbers(audit, table);
            audit.require(
                    balances.size() == GUESTS
                            && balances.stream().mapToLong(balance -> balance).sum() == 0,
                    ViolationCollector.LOST_WRITE,
                    () -> table + " has the balances " + balances);
        }
    }

    private static List<Long> numbers(SqlAudit audit, String table) {
        return audit.rows(table).values().stream().map(Long::parseLong).toList();
    }
}
