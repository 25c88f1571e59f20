package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes, truncates, loads and rewrites two published tables, while a [Subscriber] reads their
/// slot through any node, sometimes through two at once.
///
/// Laws
/// 1. The copy and the stream up to any commit give the tables as of that commit's time.
/// 2. Each change can be applied where it comes, although transactions swap unique values.
/// 3. A resumed stream repeats the same changes at the same positions, and positions ascend.
/// 4. The subscriber catches up with `pg_current_wal_lsn()`, and then has every commit.
/// 5. Without faults and an operator, no slot is lost.
/// 6. A row that a committed transaction has inserted and deleted arrives.
/// 7. No transaction commits whose change of the publication would hide its writes.
/// 8. A row arrives with the columns that it was written with, although its transaction drops or
///    renames them.
///
/// Beside these, it runs [MixedCommits].
public final class ReplicatedTables implements Program {
    public enum Mark implements CoverageMark {
        SLOT_CREATED,
        TRANSACTION_REPLICATED,
        TRANSACTION_REPEATED,
        REPLICA_COMPARED,
        UNIQUE_VALUES_SWAPPED,
        TRANSIENT_ROW_REPLICATED,
        HIDDEN_WRITES_REFUSED,
        COLUMN_CHANGED_AFTER_WRITE,
        PUBLISHED_TABLE_TRUNCATED,
        PUBLISHED_TABLE_REWRITTEN,
        MIXED_COMMIT_REPLICATED,
        MIXED_COMMIT_REFUSED,
        DROPPED_COLUMN_REFUSED
    }

    /// Of a transaction that has not failed, and that came after this `subscriber`'s start.
    private record TransientRow(SqlAttempt attempt, Subscriber subscriber, String table, long id) {}

    private static final List<String> TABLES = List.of("berths", "cranes");
    private static final int KEYS = 6;
    private static final int MAX_READERS = 2;
    private static final int MAX_READ_MILLIS = 3_000;
    private static final long CATCH_UP_NANOS = 20_000_000_000L;

    private final SqlRun run;
    private final boolean hasOperator;
    private final MixedCommits mixedCommits;
    private final List<TransientRow> transientRows = new ArrayList<>();
    private @Nullable Subscriber subscriber;
    private boolean isSubscribing;
    private int readers;

    public ReplicatedTables(SqlRun run, boolean hasOperator) {
        this.run = run;
        this.hasOperator = hasOperator;
        mixedCommits = new MixedCommits(run, hasOperator);
    }

    @Override
    public List<String> schema() {
        return Stream.concat(MixedCommits.SCHEMA.stream(), ownSchema().stream()).toList();
    }

    private List<String> ownSchema() {
        return List.of(
                "DROP PUBLICATION IF EXISTS harbour",
                "CREATE TABLE berths (id bigint PRIMARY KEY, value bigint UNIQUE, note text)",
                "CREATE TABLE cranes (id bigint PRIMARY KEY, value bigint, note text)"
                        + (run.random().nextBoolean()
                                ? " WITH (partitioning = 'hash', shards = 2)"
                                : ""),
                "INSERT INTO berths SELECT n, n FROM generate_series(1, " + KEYS + ") n",
                "CREATE PUBLICATION harbour FOR TABLE berths, cranes");
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = run.random();
        if (subscriber == null
                ? !isSubscribing
                : readers < MAX_READERS && random.chance(readers == 0 ? 0.4 : 0.05)) {
            long endNanos = run.nowNanos() + 1_000_000L * random.below(MAX_READ_MILLIS);
            read(attempt.connection().process(), () -> run.nowNanos() >= endNanos);
            return;
        }
        if (!mixedCommits.isBusy() && random.chance(0.5)) {
            mixedCommits.run(attempt);
            return;
        }
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        attempt.begin();
        if (random.chance(0.3)) attempt.execute("SET LOCAL capstan.staging_threshold = 2");
        for (long left = random.between(1, 3); left > 0; left--) {
            write(attempt, random.pick(TABLES));
            attempt.pause();
        }
        if (random.chance(0.1)) attempt.rollBackAtEnd();
        else if (random.chance(0.05)) hideWrites(attempt, random.pick(TABLES));
    }

    private void write(SqlAttempt attempt, String table) {
        Randomness random = run.random();
        long id = random.between(1, KEYS);
        long number = run.nextNumber();
        switch (random.below(20)) {
            case 0 -> {
                attempt.execute("TRUNCATE " + table);
                transientRows.removeIf(
                        row -> row.attempt().equals(attempt) && row.table().equals(table));
                Stream<String> rows =
                        Stream.iterate(1, n -> n < id, n -> n + 1)
                                .map(n -> n + "," + run.nextNumber() + ",");
                attempt.connection()
                        .copy(
                                "COPY " + table + " (id, value, note) FROM STDIN (FORMAT csv)",
                                rows.iterator());
                attempt.markOnCommit(Mark.PUBLISHED_TABLE_TRUNCATED);
            }
            case 1 -> {
                attempt.allow(SqlState.FEATURE_NOT_SUPPORTED); // beside a deletion of a written row
                attempt.execute(
                        "ALTER TABLE "
                                + table
                                + " ALTER COLUMN note TYPE text USING "
                                + (random.nextBoolean() ? "note || ''" : "'" + number + "'"));
                attempt.markOnCommit(Mark.PUBLISHED_TABLE_REWRITTEN);
            }
            case 2 ->
                    attempt.execute(
                            "ALTER TABLE "
                                    + table
                                    + " ADD COLUMN extra"
                                    + number
                                    + " int DEFAULT 1");
            case 3, 4 -> swap(attempt, id, id % KEYS + 1);
            case 8, 9 -> handOver(attempt, id, random.between(1, KEYS));
            case 10 -> insertAndDelete(attempt, table, number);
            case 11 -> {
                attempt.execute("ALTER PUBLICATION harbour DROP TABLE " + table);
                attempt.execute("ALTER PUBLICATION harbour ADD TABLE " + table);
                upsert(attempt, table, id);
            }
            case 12 -> insertAndChangeColumn(attempt, table, number);
            case 5, 6 -> attempt.execute("DELETE FROM " + table + " WHERE id = $1", id);
            case 7 ->
                    attempt.execute(
                            "UPDATE " + table + " SET id = $1 WHERE id = $2", id % KEYS + 1, id);
            default -> upsert(attempt, table, id);
        }
    }

    private void upsert(SqlAttempt attempt, String table, long id) {
        attempt.execute(
                "INSERT INTO "
                        + table
                        + " (id, value) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET value = $2",
                id,
                run.nextNumber());
    }

    private static List<Long> lockValues(SqlAttempt attempt, long one, long other) {
        return attempt.execute(
                        "SELECT value FROM berths WHERE id IN ($1, $2) ORDER BY id FOR UPDATE",
                        one,
                        other)
                .numbers();
    }

    private static void setValue(SqlAttempt attempt, long id, long value) {
        attempt.execute("UPDATE berths SET value = $1 WHERE id = $2", value, id);
    }

    private void swap(SqlAttempt attempt, long one, long other) {
        List<Long> values = lockValues(attempt, one, other);
        if (values.size() < 2) return;
        setValue(attempt, Math.min(one, other), run.nextNumber());
        setValue(attempt, Math.max(one, other), values.getFirst());
        setValue(attempt, Math.min(one, other), values.getLast());
        attempt.markOnCommit(Mark.UNIQUE_VALUES_SWAPPED);
    }

    /// The value goes to another row, or to one that the transaction deletes again.
    private void handOver(SqlAttempt attempt, long from, long to) {
        List<Long> values = lockValues(attempt, from, from);
        if (values.isEmpty()) return;
        setValue(attempt, from, run.nextNumber());
        if (from == to) insertAndDelete(attempt, "berths", values.getFirst());
        else setValue(attempt, to, values.getFirst());
    }

    private void insertAndDelete(SqlAttempt attempt, String table, long value) {
        long id = KEYS + run.nextNumber();
        attempt.execute("INSERT INTO " + table + " (id, value) VALUES ($1, $2)", id, value);
        attempt.execute("DELETE FROM " + table + " WHERE id = $1", id);
        if (subscriber == null) return;
        var row = new TransientRow(attempt, subscriber, table, id);
        transientRows.add(row);
        attempt.onOutcome(outcome -> {
            if (outcome != OperationOutcome.OK) transientRows.remove(row);
        });
    }

    /// The commit is refused if the transaction also gives the table new storage, or writes it
    /// again.
    private void insertAndChangeColumn(SqlAttempt attempt, String table, long number) {
        String tag = "tag" + number;
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.execute("ALTER TABLE " + table + " ADD COLUMN " + tag + " int");
        attempt.execute(
                "INSERT INTO " + table + " (id, value, " + tag + ") VALUES ($1, $2, 1)",
                -number,
                number);
        String change =
                run.random().nextBoolean()
                        ? " DROP " + tag
                        : " RENAME " + tag + " TO former" + number;
        attempt.execute("ALTER TABLE " + table + change);
        attempt.markOnCommit(Mark.COLUMN_CHANGED_AFTER_WRITE);
    }

    private void hideWrites(SqlAttempt attempt, String table) {
        upsert(attempt, table, run.random().between(1, KEYS));
        attempt.execute(
                run.random().nextBoolean()
                        ? "ALTER PUBLICATION harbour DROP TABLE " + table
                        : "ALTER PUBLICATION harbour SET TABLE berths WHERE (id < 0), cranes WHERE (id < 0)");
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.onOutcome(outcome -> {
            if (outcome == OperationOutcome.OK)
                run.report(ViolationCollector.FEED, "a commit has hidden its writes to " + table);
            else if (attempt.hasFailedAsAllowed()) run.mark(Mark.HIDDEN_WRITES_REFUSED);
        });
    }

    private void read(SqlProcess process, BooleanSupplier isOver) {
        SqlConnection connection = connect(process);
        readers++;
        try {
            Subscriber reading = subscriber;
            if (reading == null) subscribe(connection);
            else stream(connection, reading, isOver);
        } finally {
            readers--;
            if (process.isAlive()) connection.close();
        }
    }

    private SqlConnection connect(SqlProcess process) {
        return new SqlConnection(process, "capstan", run.nextNumber(), false, run::trace);
    }

    /// A session on another node does not see the former reader here, so it can drop its slot.
    private void subscribe(SqlConnection connection) {
        if (isSubscribing) return;
        isSubscribing = true;
        try {
            String slot = "slot" + run.nextNumber();
            connection.replicateTo(
                    new SubscriberChannel(
                            run,
                            new Subscriber(run, slot, 0, new TreeMap<>()),
                            () -> true,
                            () -> {}));
            connection.execute(
                    "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name ^@ 'slot'");
            connection.execute("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
            String start =
                    connection
                            .execute(
                                    "CREATE_REPLICATION_SLOT "
                                            + slot
                                            + " LOGICAL pgoutput (SNAPSHOT 'use')")
                            .rows()
                            .getFirst()
                            .get(1);
            long position =
                    connection.execute("SELECT '" + start + "'::pg_lsn").numbers().getFirst();
            var copy = new Subscriber(run, slot, position, rows(connection));
            connection.execute("COMMIT");
            subscriber = copy;
            run.mark(Mark.SLOT_CREATED);
        } catch (SqlException failure) {
            // A slot of an earlier attempt may appear or vanish late, and the snapshot may be gone
            // before its hold is known.
            if (!List.of(SqlState.UNDEFINED_OBJECT, SqlState.INVALID_PARAMETER_VALUE)
                    .contains(failure.state())) throw failure;
        } finally {
            isSubscribing = false;
        }
    }

    private static SortedMap<String, SortedMap<Long, String>> rows(SqlConnection connection) {
        SortedMap<String, SortedMap<Long, String>> tables = new TreeMap<>();
        for (String table : TABLES) {
            SortedMap<Long, String> rows = new TreeMap<>();
            connection
                    .execute("SELECT id, value FROM " + table)
                    .rows()
                    .forEach(row -> rows.put(Long.valueOf(row.getFirst()), row.getLast()));
            tables.put(table, rows);
        }
        return tables;
    }

    private void stream(SqlConnection connection, Subscriber reading, BooleanSupplier isOver) {
        connection.replicateTo(
                new SubscriberChannel(
                        run,
                        reading,
                        isOver,
                        () -> compareNowAndThen(connection.process(), reading)));
        long start = run.random().nextBoolean() ? reading.position() : 0;
        try {
            connection.execute(
                    "START_REPLICATION SLOT "
                            + reading.slot
                            + " LOGICAL "
                            + LogPosition.text(start)
                            + " (proto_version '1', publication_names 'harbour')");
        } catch (SqlException failure) {
            if (failure.state() == SqlState.OBJECT_IN_USE) return;
            if (failure.state() != SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
                    && failure.state() != SqlState.UNDEFINED_OBJECT) throw failure;
            if (run.hasNoFaults() && !hasOperator) throw failure;
            if (reading.equals(subscriber)) subscriber = null;
        }
    }

    private void compareNowAndThen(SqlProcess process, Subscriber reading) {
        if (!run.random().chance(0.5)) return;
        long time = LogPosition.completeUntil(reading.position()).value();
        String expected = reading.tables.toString();
        try {
            SqlConnection connection = connect(process);
            OperationOutcome _ =
                    SqlAttempt.run(
                            run,
                            connection,
                            attempt -> {
                                attempt.allow(SqlState.INVALID_PARAMETER_VALUE);
                                attempt.execute("BEGIN ISOLATION LEVEL REPEATABLE READ");
                                attempt.execute(
                                        String.format(
                                                Locale.ROOT,
                                                "SET TRANSACTION SNAPSHOT '%08X-%08X-1'",
                                                time >>> Integer.SIZE,
                                                (int) time));
                                requireEqual(attempt, expected);
                            });
            connection.close();
        } catch (SqlException failure) {
            if (!SqlAttempt.isTemporary(failure, run)) throw failure;
        }
    }

    private void requireEqual(SqlAttempt attempt, String ofSubscriber) {
        String rows = rows(attempt.connection()).toString();
        attempt.markOnCommit(Mark.REPLICA_COMPARED);
        if (!rows.equals(ofSubscriber))
            attempt.onCommit(() ->
                    run.report(
                            ViolationCollector.FEED,
                            "the subscriber has " + ofSubscriber + ", and the database " + rows));
    }

    /// Run it after the last write, until it commits.
    public void catchUp(SqlAttempt attempt) {
        long present = attempt.execute("SELECT pg_current_wal_lsn()").numbers().getFirst();
        long endNanos = run.nowNanos() + CATCH_UP_NANOS;
        BooleanSupplier hasCaughtUp = () -> subscriber != null && subscriber.position() >= present;
        read(
                attempt.connection().process(),
                () -> hasCaughtUp.getAsBoolean() || run.nowNanos() > endNanos);
        Subscriber reading = subscriber;
        if (reading == null || !hasCaughtUp.getAsBoolean()) attempt.rollBackAtEnd();
        else {
            requireEqual(attempt, reading.tables.toString());
            for (TransientRow row : transientRows)
                if (row.subscriber().equals(reading)) requireArrival(row);
        }
    }

    private void requireArrival(TransientRow row) {
        if (row.subscriber().hasInserted(row.id())) run.mark(Mark.TRANSIENT_ROW_REPLICATED);
        else
            run.report(
                    ViolationCollector.FEED,
                    "row "
                            + row.id()
                            + " was inserted into "
                            + row.table()
                            + " and deleted, and has not arrived");
    }

    @Override
    public void audit(SqlAudit audit) {}
}
