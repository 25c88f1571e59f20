package io.capstan.gatewaysim.cql;

import io.capstan.cql.store.Level;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Conditional batches that raise a static version from v to v + 1, and put their own number into
/// row (v + 1) mod 2 of that partition; and `SERIAL` reads.
///
/// Laws, which together are linearizability
/// 1. Each version is made by one write, which was not told that it had failed.
/// 2. An operation sees no version older than one that was seen before it began.
/// 3. A read shows the rows of exactly its version and the one before.
final class ConditionalWrites implements Program {
    private static final int PARTITIONS = 2;

    /// What is known of one partition. Its versions begin at 1.
    private static final class History {
        final SortedMap<Long, Integer> writerByVersion = new TreeMap<>();
        long newest;
    }

    private record Write(int partition, long version, Attempt attempt) {}

    private final CqlRun run;
    private final List<History> histories =
            Stream.generate(History::new).limit(PARTITIONS).toList();
    private final List<Write> writes = new ArrayList<>();
    private final SortedSet<Integer> failed = new TreeSet<>();

    ConditionalWrites(CqlRun run) {
        this.run = run;
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS k.versions (p int, c int, version bigint STATIC, writer int, PRIMARY KEY (p, c))");
    }

    @Override
    public void step(Runnable then) {
        int partition = run.random().below(PARTITIONS);
        if (run.random().chance(0.35)) read(partition, _ -> then.run());
        else write(partition, _ -> then.run());
    }

    private void write(int partition, Consumer<Boolean> then) {
        long floor = histories.get(partition).newest;
        long version = floor + 1 + (run.random().chance(0.2) ? 1 : 0);
        int number = writes.size();
        String text =
                "BEGIN BATCH UPDATE k.versions SET version = "
                        + version
                        + " WHERE p = "
                        + partition
                        + " IF version = "
                        + (version == 1 ? "null" : version - 1)
                        + "; UPDATE k.versions SET writer = "
                        + number
                        + " WHERE p = "
                        + partition
                        + " AND c = "
                        + version % 2
                        + "; APPLY BATCH";
        writes.add(
                new Write(
                        partition,
                        version,
                        new Attempt(
                                run,
                                run.random().pick(List.of(Level.ONE, Level.QUORUM)),
                                text,
                                answer -> {
                                    if (answer instanceof Answer.Rows found)
                                        answered(number, floor, found.rows().getFirst());
                                    else if (answer instanceof Answer.Refused) hasFailed(number);
                                    then.accept(answer instanceof Answer.Rows);
                                })));
    }

    /// A failed condition shows the version in its last column, if the partition has one.
    private void answered(int number, long floor, List<@Nullable Long> row) {
        Write write = writes.get(number);
        if (Objects.equals(row.getFirst(), 1L)) {
            run.mark(CqlPlan.Mark.CONDITION_HELD);
            madeBy(write.partition, write.version, number);
            seen(write.partition, write.version, floor, write.attempt.toString());
            return;
        }
        hasFailed(number);
        run.mark(CqlPlan.Mark.CONDITION_FAILED);
        long version = row.size() == 1 ? 0 : Objects.requireNonNullElse(row.getLast(), 0L);
        if (version == write.version - 1)
            report("the condition failed although it held: " + write.attempt);
        seen(write.partition, version, floor, write.attempt.toString());
    }

    private void hasFailed(int number) {
        failed.add(number);
        Write write = writes.get(number);
        if (Objects.equals(
                histories.get(write.partition).writerByVersion.get(write.version), number))
            report("a write was read, and then failed: " + write.attempt);
    }

    private void read(int partition, Consumer<Boolean> then) {
        long floor = histories.get(partition).newest;
        run.execute(
                Level.SERIAL,
                "SELECT version, c, writer FROM k.versions WHERE p = " + partition,
                answer -> {
                    if (answer instanceof Answer.Rows(var rows)) {
                        long version =
                                rows.isEmpty()
                                        ? 0
                                        : Objects.requireNonNullElse(
                                                rows.getFirst().getFirst(), 0L);
                        if (rows.size() != Math.min(version, 2))
                            report("a SERIAL read shows a part of a write: " + rows);
                        for (List<@Nullable Long> row : rows)
                            madeBy(
                                    partition,
                                    Objects.equals(row.get(1), version % 2) ? version : version - 1,
                                    Objects.requireNonNullElse(row.get(2), 0L).intValue());
                        seen(partition, version, floor, "a SERIAL read");
                    }
                    then.accept(answer instanceof Answer.Rows);
                });
    }

    private void madeBy(int partition, long version, int number) {
        Write write = writes.get(number);
        Integer known = histories.get(partition).writerByVersion.putIfAbsent(version, number);
        if (write.partition != partition || write.version != version || failed.contains(number))
            report(
                    "version "
                            + version
                            + " of partition "
                            + partition
                            + " shows the row of "
                            + write.attempt);
        else if (known != null && known != number)
            report(
                    "two writes have made one version: "
                            + write.attempt
                            + " and "
                            + writes.get(known).attempt);
    }

    private void seen(int partition, long version, long floor, String operation) {
        if (version < floor)
            report(
                    operation
                            + " sees version "
                            + version
                            + " of partition "
                            + partition
                            + " after "
                            + floor);
        histories.get(partition).newest = Math.max(histories.get(partition).newest, version);
    }

    private void report(String story) {
        run.report(ViolationCollector.LINEARIZABILITY, story);
    }

    @Override
    public void audit(boolean isLastTry, Consumer<Boolean> then) {
        read(
                0,
                first ->
                        read(
                                1,
                                second ->
                                        write(0, third -> then.accept(first && second && third))));
    }
}
