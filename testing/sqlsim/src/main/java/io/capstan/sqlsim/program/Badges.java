package io.capstan.sqlsim.program;

import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A few rows of an available table claim, move and free a few unique numbers. Plain updates repeat
/// them, as an ORM does.
///
/// Laws
/// 1. No claim succeeds while another row surely has the number, and 23505 needs a row that may be
///    in the way.
/// 2. At rest each row has the number of one of its last writes, no number has two rows, and
///    exactly the others can be claimed.
/// 3. Only after a restore is a row removed as a duplicate.
public final class Badges implements ConstraintProgram {
    private static final int ROWS = 4;
    private static final int NUMBERS = 5;
    private static final long NO_NUMBER = 0;
    private static final long NO_ROW = -1;
    private static final String INSERT = "INSERT INTO badges VALUES ($1, nullif($2, 0))";

    private final SqlRun run;
    private final List<List<Effect>> writesByRow = new ArrayList<>();
    private final RenumberedBadges renumbered;
    private boolean wasRestored;

    public Badges(SqlRun run) {
        this.run = run;
        renumbered = new RenumberedBadges(run);
        for (int row = 0; row < ROWS; row++)
            writesByRow.add(new ArrayList<>(List.of(Effect.known(run, NO_ROW))));
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE badges (id bigint PRIMARY KEY, number bigint UNIQUE, note bigint) WITH ("
                        + options()
                        + ")");
    }

    @Override
    public List<String> tables() {
        return List.of("badges");
    }

    @Override
    public void run(SqlAttempt attempt) {
        if (run.hotIndex(3) == 0) {
            renumbered.run(attempt);
            return;
        }
        int row = run.hotIndex(ROWS);
        if (run.random().chance(0.6)) {
            change(attempt, row);
            return;
        }
        attempt.begin();
        change(attempt, row);
        if (run.random().nextBoolean()) change(attempt, (row + 1) % ROWS);
        attempt.commitSlowly();
    }

    private void change(SqlAttempt attempt, int row) {
        long number = run.random().below(NUMBERS + 1);
        switch (run.random().below(9)) {
            case 0 ->
                    write(
                            attempt,
                            row,
                            NO_ROW,
                            false,
                            "DELETE FROM badges WHERE id = $1 AND $2 < 0");
            case 1 -> write(attempt, row, number, true, INSERT);
            case 2 ->
                    write(
                            attempt,
                            row,
                            number,
                            true,
                            INSERT
                                    + " ON CONFLICT (number) DO UPDATE SET number = excluded.number, note = $1");
            case 3 ->
                    write(
                            attempt,
                            row,
                            number,
                            false,
                            INSERT
                                    + " ON CONFLICT (id) DO UPDATE SET number = excluded.number WHERE coalesce(badges.number, 0) <> $2");
            case 4, 5, 6 ->
                    write(
                            attempt,
                            row,
                            number,
                            false,
                            "UPDATE badges SET number = nullif($2, 0) WHERE id = $1 AND coalesce(number, 0) <> $2");
            default -> repeatKey(attempt, row);
        }
    }

    private void repeatKey(SqlAttempt attempt, long row) {
        for (long number :
                attempt.execute(
                                "SELECT number FROM badges WHERE id = $1 AND number IS NOT NULL",
                                row)
                        .numbers()) {
            attempt.execute(
                    "UPDATE badges SET number = $2, note = $3 WHERE id = $1 AND number = $2",
                    row,
                    number,
                    run.nextNumber());
            attempt.markOnCommit(Mark.KEY_REPEATED);
        }
    }

    private void write(SqlAttempt attempt, int row, long number, boolean needsNoRow, String sql) {
        var write = Effect.of(attempt, number);
        writesByRow.get(row).add(write);
        attempt.allowIf(
                SqlState.UNIQUE_VIOLATION,
                () -> {
                    run.mark(Mark.CLAIM_REFUSED);
                    write.cancel();
                    return (needsNoRow && !numbersOf(row, write).equals(List.of(NO_ROW)))
                            || rivals(row, write).anyMatch(numbers -> numbers.contains(number));
                },
                () -> {
                    if (!attempt.execute(sql + " RETURNING id", (long) row, number)
                            .numbers()
                            .contains((long) row)) write.cancel();
                });
        if (!write.isPossible()) return;
        attempt.markOnCommit(Mark.VALUE_CLAIMED);
        attempt.onCommit(() ->
                run.requireConstraint(
                        rivals(row, write).noneMatch(List.of(number)::equals),
                        () -> "badge " + row + " got " + write + ", which another had"));
    }

    private List<Long> numbersOf(int row, Effect reader) {
        return Effect.visibleTo(reader, writesByRow.get(row)).stream()
                .map(write -> write.value)
                .distinct()
                .toList();
    }

    /// For each other row the numbers that it may have.
    private Stream<List<Long>> rivals(int row, Effect claim) {
        return IntStream.range(0, ROWS)
                .filter(other -> other != row && claim.value > NO_NUMBER)
                .mapToObj(other -> numbersOf(other, claim));
    }

    private static long read(SqlConnection connection, long row) {
        return connection
                .execute("SELECT coalesce(number, 0) FROM badges WHERE id = $1", row)
                .numbers()
                .stream()
                .findFirst()
                .orElse(NO_ROW);
    }

    /// A duplicate is removed before the next write.
    @Override
    public void restored(SqlConnection connection) {
        wasRestored = true;
        renumbered.restored();
        List<Long> numbers =
                IntStream.range(0, ROWS).mapToObj(row -> read(connection, row)).toList();
        writesByRow.clear();
        for (long number : numbers) {
            writesByRow.add(new ArrayList<>(List.of(Effect.known(run, number))));
            if (Collections.frequency(numbers, number) > 1)
                writesByRow.getLast().add(Effect.known(run, NO_ROW));
        }
    }

    @Override
    public boolean needsSweep() {
        return wasRestored;
    }

    @Override
    public void checkAtRest(SqlConnection connection) {
        renumbered.checkAtRest(connection);
        var removed = ConstraintProgram.conflicts(connection, "badges", "duplicate");
        run.requireConstraint(
                removed.isEmpty() || wasRestored,
                () -> "badges were removed as duplicates: " + removed);
        List<Long> numbers =
                IntStream.range(0, ROWS).mapToObj(row -> read(connection, row)).toList();
        for (int row = 0; row < ROWS; row++) {
            List<Long> written = numbersOf(row, new Effect(run, 0));
            if (!written.contains(numbers.get(row)))
                run.report(
                        ViolationCollector.CONSTRAINT,
                        "badge "
                                + row
                                + " has "
                                + numbers.get(row)
                                + " instead of one of "
                                + written);
        }
        connection.execute("BEGIN");
        List<Long> free =
                connection
                        .execute(
                                "INSERT INTO badges SELECT -g, g FROM generate_series(1, $1) g ON CONFLICT DO NOTHING RETURNING number",
                                (long) NUMBERS)
                        .numbers();
        connection.execute("ROLLBACK");
        run.requireConstraint(
                LongStream.rangeClosed(1, NUMBERS)
                        .allMatch(number ->
                                Collections.frequency(numbers, number)
                                                + Collections.frequency(free, number)
                                        == 1),
                () -> "the badges have " + numbers + ", and " + free + " are free");
    }
}
