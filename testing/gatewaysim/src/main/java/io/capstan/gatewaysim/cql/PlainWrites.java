package io.capstan.gatewaysim.cql;

import io.capstan.core.random.Randomness;
import io.capstan.cql.store.Level;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Updates of single columns, and deletions of columns, rows, ranges and partitions, at several
/// levels and with timestamps out of order.
///
/// Laws
/// 1. A read at `QUORUM` shows, for each cell, a write that was not refused, and none older than
///    one that was acknowledged at `QUORUM` before. The same holds for reads through an index.
/// 2. In the end every node shows the same cells.
final class PlainWrites implements Program {
    private static final int PARTITIONS = 3;
    private static final int ROWS = 4;
    private static final List<String> COLUMNS = List.of("a", "b", "m[0]", "m[1]");
    private static final String SELECT = "SELECT p, c, a, b, m[0], m[1] FROM k.cells";
    private static final long MAX_SKEW_MICROS = 300_000;

    private record Place(int partition, int row, int column) {}

    /// The value of a cell is its timestamp.
    private record Write(
            Attempt attempt, long timestamp, boolean deletes, Predicate<Place> covers) {}

    private final CqlRun run;
    private final Randomness random;
    private final List<Write> writes = new ArrayList<>();

    PlainWrites(CqlRun run) {
        this.run = run;
        random = run.random();
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS k.cells (p int, c int, a bigint, b bigint, m map<int, bigint>, PRIMARY KEY (p, c))",
                "CREATE INDEX IF NOT EXISTS ON k.cells (a)");
    }

    @Override
    public void step(Runnable then) {
        int p = random.below(PARTITIONS);
        int c = random.below(ROWS);
        int column = random.below(COLUMNS.size());
        Place place = new Place(p, c, column);
        long timestamp =
                (run.now() / 1000 + random.below(MAX_SKEW_MICROS)) * 10_000
                        + writes.size() % 10_000;
        String using = "k.cells USING TIMESTAMP " + timestamp;
        String row = " WHERE p = " + p + " AND c = " + c;
        switch (random.below(20)) {
            case 0 ->
                    write(
                            "DELETE FROM " + using + " WHERE p = " + p,
                            timestamp,
                            any -> any.partition == p,
                            then);
            case 1 ->
                    write(
                            "DELETE FROM " + using + " WHERE p = " + p + " AND c >= " + c,
                            timestamp,
                            any -> any.partition == p && any.row >= c,
                            then);
            case 2 ->
                    write(
                            "DELETE FROM " + using + row,
                            timestamp,
                            any -> any.partition == p && any.row == c,
                            then);
            case 3 ->
                    write(
                            "DELETE " + COLUMNS.get(column) + " FROM " + using + row,
                            timestamp,
                            place::equals,
                            then);
            case 4, 5 -> read(row, any -> any.partition == p && any.row == c, _ -> then.run());
            case 6, 7 ->
                    read(
                            " WHERE p = " + p + " AND c <= " + c + " ORDER BY c DESC",
                            any -> any.partition == p && any.row <= c,
                            _ -> then.run());
            case 8, 9 -> read("", _ -> true, _ -> then.run());
            case 10 -> lookUp(new Place(p, c, 0), then);
            default ->
                    write(
                            "UPDATE "
                                    + using
                                    + " SET "
                                    + COLUMNS.get(column)
                                    + " = "
                                    + timestamp
                                    + row,
                            timestamp,
                            place::equals,
                            then);
        }
    }

    private void write(String text, long timestamp, Predicate<Place> covers, Runnable then) {
        Level level =
                random.pick(
                        List.of(
                                Level.ONE,
                                Level.QUORUM,
                                Level.QUORUM,
                                Level.LOCAL_QUORUM,
                                Level.ALL));
        writes.add(
                new Write(
                        new Attempt(run, level, text, _ -> then.run()),
                        timestamp,
                        text.startsWith("DELETE"),
                        covers));
    }

    private void read(String where, Predicate<Place> asked, Consumer<Boolean> then) {
        long start = run.now();
        run.execute(
                Level.QUORUM,
                SELECT + where,
                answer -> {
                    if (answer instanceof Answer.Rows found)
                        for (int i = 0; i < PARTITIONS * ROWS * COLUMNS.size(); i++) {
                            Place place =
                                    new Place(
                                            i % PARTITIONS,
                                            i / PARTITIONS % ROWS,
                                            i / PARTITIONS / ROWS);
                            if (asked.test(place))
                                check(place, valueAt(found, place), start, SELECT + where);
                        }
                    then.accept(answer instanceof Answer.Rows);
                });
    }

    private static @Nullable Long valueAt(Answer.Rows found, Place place) {
        for (List<@Nullable Long> row : found.rows())
            if (Objects.equals(row.get(0), (long) place.partition)
                    && Objects.equals(row.get(1), (long) place.row))
                return row.get(2 + place.column);
        return null;
    }

    private List<Write> writesOf(Place place) {
        return writes.stream()
                .filter(write -> write.covers.test(place) && !write.attempt.isRefused())
                .toList();
    }

    private Optional<Write> newestOwed(Place place, long nanos) {
        return writesOf(place).stream()
                .filter(write -> write.attempt.isOwedAt(nanos))
                .max(Comparator.comparingLong(Write::timestamp));
    }

    private void check(Place place, @Nullable Long value, long start, String statement) {
        Write owed = newestOwed(place, start).orElse(null);
        if (value == null && owed == null) return;
        for (Write write : writesOf(place)) {
            boolean isShown =
                    value == null ? write.deletes : !write.deletes && write.timestamp == value;
            if (isShown
                    && (owed == null
                            || write.timestamp >= owed.timestamp
                            || outlivedDeletion(write, owed))) return;
        }
        run.report(
                ViolationCollector.LEVELS,
                statement
                        + " at QUORUM from "
                        + start / 1_000_000
                        + " ms shows "
                        + value
                        + " in "
                        + place
                        + " after "
                        + owed);
    }

    /// A deletion hides writes with older timestamps only until it is purged.
    private boolean outlivedDeletion(Write write, Write owed) {
        return run.purgesSoon()
                && owed.deletes
                && write.attempt.mayHaveTakenLongerThan(CqlRun.SHORT_VERSION_AGE);
    }

    private void lookUp(Place place, Runnable then) {
        Write owed = newestOwed(place, run.now()).filter(write -> !write.deletes).orElse(null);
        long value = owed == null ? 0 : owed.timestamp;
        run.execute(
                Level.QUORUM,
                SELECT + " WHERE a = " + value,
                answer -> {
                    if (owed != null
                            && answer instanceof Answer.Rows found
                            && !Objects.equals(valueAt(found, place), value)
                            && writesOf(place).stream().noneMatch(write -> write.timestamp > value))
                        run.report(
                                ViolationCollector.INDEX,
                                "the index does not find the row after " + owed.attempt);
                    then.run();
                });
    }

    @Override
    public void audit(boolean isLastTry, Consumer<Boolean> then) {
        run.executeOnAll(
                Level.ONE,
                SELECT,
                answers -> {
                    boolean agree =
                            answers.stream().distinct().count() == 1
                                    && answers.getFirst() instanceof Answer.Rows;
                    if (!agree && isLastTry)
                        run.report(
                                ViolationCollector.CONVERGENCE,
                                "the nodes show different cells: " + answers);
                    if (agree) read("", _ -> true, then);
                    else then.accept(false);
                });
    }
}
