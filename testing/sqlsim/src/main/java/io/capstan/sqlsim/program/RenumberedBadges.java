package io.capstan.sqlsim.program;

import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;

/// Further [Badges], each of which gives up its first number once. So no later write hides what a
/// race has done.
///
/// Laws
/// 1. Of the updates that replace a badge's first number, at most one succeeds.
/// 2. At rest the badge has the number of that update.
final class RenumberedBadges {
    /// Its first number is its id.
    private record Badge(long id, List<Long> laterNumbers) {}

    private final SqlRun run;
    private final List<Badge> badges = new ArrayList<>();

    RenumberedBadges(SqlRun run) {
        this.run = run;
    }

    void run(SqlAttempt attempt) {
        List<Badge> open = badges.stream().filter(badge -> badge.laterNumbers.isEmpty()).toList();
        if (open.size() < 2) insert(attempt);
        else if (run.random().nextBoolean()) renumber(attempt, open.getFirst());
        else repeatNumber(attempt, open.getFirst());
    }

    private void insert(SqlAttempt attempt) {
        List<Long> ids = List.of(run.nextNumber(), run.nextNumber(), run.nextNumber());
        attempt.onCommit(() -> ids.forEach(id -> badges.add(new Badge(id, new ArrayList<>()))));
        attempt.execute("INSERT INTO badges VALUES ($1, $1), ($2, $2), ($3, $3)", ids.toArray());
    }

    private void renumber(SqlAttempt attempt, Badge badge) {
        long number = run.nextNumber();
        if (attempt.execute(
                                "UPDATE badges SET number = $2 WHERE id = $1 AND number = $1",
                                badge.id,
                                number)
                        .count()
                == 0) return;
        badge.laterNumbers.add(number);
        run.requireConstraint(
                badge.laterNumbers.size() == 1, () -> badge + " was renumbered twice");
    }

    private void repeatNumber(SqlAttempt attempt, Badge badge) {
        attempt.begin();
        attempt.execute(
                "UPDATE badges SET number = $1, note = $2 WHERE id = $1 AND number = $1",
                badge.id,
                run.nextNumber());
        attempt.connection().process().sleep(run.random().below(800));
    }

    void restored() {
        badges.clear();
    }

    void checkAtRest(SqlConnection connection) {
        List<Long> numbers =
                connection.execute("SELECT number FROM badges WHERE number IS NOT NULL").numbers();
        for (Badge badge : badges)
            run.requireConstraint(
                    numbers.containsAll(badge.laterNumbers),
                    () -> badge + " has lost its later number");
    }
}
