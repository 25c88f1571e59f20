package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Sessions lock one of a few rows FOR KEY SHARE and then look at it again, while others update the
/// rows, delete them or give them another key. No key is used twice.
///
/// Law: a transaction that commits finds the row that it has locked.
final class KeyShares implements Program {
    private static final int ROWS = 2;

    private final Map<Long, Integer> holders = new TreeMap<>();

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE shelves (id bigint PRIMARY KEY, place bigint, updates bigint)",
                "INSERT INTO shelves SELECT g, g, 0 FROM generate_series(1, " + ROWS + ") g");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long place = random.between(1, ROWS);
        if (random.chance(0.4)) hold(attempt, place);
        else if (random.chance(0.6)) update(attempt, place);
        else replace(attempt, place);
    }

    private void hold(SqlAttempt attempt, long place) {
        attempt.begin();
        for (long id :
                attempt.execute("SELECT id FROM shelves WHERE place = $1 FOR KEY SHARE", place)
                        .numbers()) {
            holders.merge(place, 1, Integer::sum);
            attempt.onOutcome(_ -> holders.merge(place, -1, Integer::sum));
            attempt.pause();
            if (attempt.execute("SELECT FROM shelves WHERE id = $1 FOR KEY SHARE", id).count() == 0)
                attempt.onCommit(() ->
                        attempt.run.report(
                                ViolationCollector.ISOLATION,
                                "session "
                                        + attempt.connection().number()
                                        + " has committed, although row "
                                        + id
                                        + " has gone under its lock"));
        }
    }

    private void update(SqlAttempt attempt, long place) {
        long rows =
                attempt.execute("UPDATE shelves SET updates = updates + 1 WHERE place = $1", place)
                        .count();
        if (rows > 0 && holders.getOrDefault(place, 0) > 0)
            attempt.markOnCommit(SessionPrograms.Mark.UPDATED_UNDER_KEY_SHARE);
    }

    private static void replace(SqlAttempt attempt, long place) {
        attempt.execute(
                attempt.run.random().nextBoolean()
                        ? "UPDATE shelves SET id = $2 WHERE place = $1"
                        : "WITH old AS (DELETE FROM shelves WHERE place = $1 RETURNING *)"
                                + " INSERT INTO shelves SELECT $2, place, updates FROM old",
                place,
                attempt.run.nextNumber());
    }

    @Override
    public void audit(SqlAudit audit) {}
}
