package io.capstan.sqlsim.program;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.store.BackupLocation;
import io.capstan.node.Protocols;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An operator with a database of its own, who writes rows, destroys them by mistake, and restores
/// them from a backup or from old versions. Meanwhile the cleaners remove what the mistake left.
///
/// Law: after a restore that reported success, all rows from before the mistake are there, in the
/// table and in its indexes, and they stay.
public final class Restores {
    public static final String DATABASE = "archive";

    private static final TableSelection SELECTION = new TableSelection(List.of("sql." + DATABASE));
    private static final double RESTORES_INTO_COPY = 0.15;
    private static final MigratedTable RECORDS = new MigratedTable("records", "bigint");
    private static final List<String> MISTAKES =
            List.of(
                    "DROP TABLE records",
                    "TRUNCATE records",
                    "UPDATE padding SET n = 0",
                    "ALTER TABLE records ALTER value TYPE bigint USING 0");
    private static final int MAX_MILLIS_UNTIL_NOTICED = 1_500;

    private final SqlRun run;
    private final boolean ownPolicy;
    private final boolean hasDirectory;

    /// In some runs, enough rows for a restore to write a block.
    private final int paddingRows;

    private final BackupLocation files = new MemoryLocation();
    private final NumberedWrites records = new NumberedWrites("record");
    private final List<SqlConnection> connections = new ArrayList<>();

    // One of them is set from just before a mistake until a restore has succeeded.
    private @Nullable Instant timeToRestore;
    private @Nullable Manifest backupToRestore;

    private boolean restoresCopy;
    private boolean wasSwapped;
    private final Deque<String> swapStatements = new ArrayDeque<>();

    /// With `ownPolicy` the table has shards of its own, which DROP removes with their old
    /// versions.
    public Restores(SqlRun run, boolean ownPolicy, boolean hasDirectory) {
        this.run = run;
        this.hasDirectory = hasDirectory;
        this.ownPolicy = ownPolicy;
        paddingRows = run.random().chance(0.25) ? 300 : 0;
    }

    public List<String> schema() {
        return List.of(
                RECORDS.create(ownPolicy ? MigratedTable.OWN_POLICY : ""),
                RECORDS.addPrimaryKey(),
                RECORDS.createIndex(),
                "CREATE TABLE padding AS SELECT generate_series(1, " + paddingRows + ") n",
                "CREATE TABLE notes (id serial PRIMARY KEY, value bigint UNIQUE)"
                        + (hasDirectory ? Tenants.DIRECTORY : ""));
    }

    /// Continues where an interrupted call ended. Calls must not overlap.
    public void work(SqlProcess process) {
        restoreIfNeeded(process);
        SqlConnection connection = connection(process);
        attempt(connection, attempt -> audit(new SqlAudit(attempt, true)));
        for (int i = 0; i < 3; i++)
            attempt(
                    connection,
                    attempt ->
                            attempt.execute(
                                    "INSERT INTO records VALUES ($1, $1)", records.add(attempt)));
        restoresCopy = run.random().chance(RESTORES_INTO_COPY);
        if (ownPolicy || run.random().nextBoolean())
            backupToRestore = save(process, Optional.empty());
        else timeToRestore = momentOfRest(process);
        attempt(connection, attempt -> attempt.execute(run.random().pick(MISTAKES)));

        process.sleep(run.random().below(MAX_MILLIS_UNTIL_NOTICED));
        restoreIfNeeded(process);
    }

    /// An application that nobody has stopped. A restore may undo what it writes, but must leave
    /// its table, index and sequence in agreement.
    public void writeNote(SqlProcess process) {

        SqlConnection connection;
        try {
            connection = run.connect(process, DATABASE);
        } catch (SqlException failure) {
            if (failure.state() == SqlState.INVALID_CATALOG_NAME
                    || failure.state() == SqlState.ADMIN_SHUTDOWN)
                return; // between the two renames
            throw failure;
        }
        SqlAttempt.run(
                run,
                connection,
                attempt -> {
                    attempt.allow(SqlState.UNDEFINED_TABLE);
                    attempt.allow(SqlState.ADMIN_SHUTDOWN);
                    attempt.allow(SqlState.INVALID_CATALOG_NAME);
                    attempt.begin();
                    attempt.execute("INSERT INTO notes (value) VALUES ($1)", run.nextNumber());
                    attempt.pause();
                    attempt.execute(
                            "UPDATE notes SET value = -value WHERE id = (SELECT min(id) FROM notes)");
                });
        connection.close();
    }

    /// A node that was cut off during a swap connects to the former database, and ends that session
    /// once it knows better.
    private void attempt(SqlConnection connection, Consumer<SqlAttempt> work) {
        SqlAttempt.run(
                run,
                connection,
                attempt -> {
                    if (wasSwapped) attempt.allow(SqlState.ADMIN_SHUTDOWN);
                    work.accept(attempt);
                });
    }

    /// Sessions stay open during restores, with whatever they have cached.
    private SqlConnection connection(SqlProcess process) {
        connections.removeIf(open -> !open.process().isAlive());
        for (SqlConnection open : connections) if (open.process().equals(process)) return open;
        connections.add(run.connect(process, DATABASE));
        return connections.getLast();
    }

    /// A time after all earlier commits and before all later ones, on every clock.
    private Instant momentOfRest(SqlProcess process) {
        long marginMillis = 4 * run.clockErrorMillis() + 1;
        process.sleep(marginMillis);
        Instant moment = Instant.ofEpochMilli(process.client().runtime().wallMillis());
        process.sleep(marginMillis);
        return moment;
    }

    public void restoreIfNeeded(SqlProcess process) {
        if (timeToRestore != null) backupToRestore = save(process, Optional.of(timeToRestore));
        timeToRestore = null;
        if (backupToRestore != null) restore(process, backupToRestore);
        backupToRestore = null;
        while (!swapStatements.isEmpty()) continueSwap(process);
    }

    /// In place, or into a copy that then takes the database's name.
    private void restore(SqlProcess process, Manifest backup) {
        String target = restoresCopy ? "copy" + run.nextNumber() : DATABASE;
        run.trace("a restore into " + target + " begins");
        var options =
                new RestoreOptions(
                        Map.of("sql." + DATABASE, "sql." + target),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY);
        long rows =
                RestoreJob.prepare(process.client(), files, backup.tables(), options, progress())
                        .run();
        run.trace("the restore has changed " + rows + " rows");
        run.mark(SqlMark.RESTORED);
        if (!restoresCopy) return;
        wasSwapped = true;
        connections.clear(); // the swap ends them

        swapStatements.add("ALTER DATABASE " + DATABASE + " RENAME TO old" + target);
        swapStatements.add("ALTER DATABASE " + target + " RENAME TO " + DATABASE);
        swapStatements.add("DROP DATABASE old" + target);
    }

    /// If the statement's database does not exist, an earlier try has taken effect. That may also
    /// happen while this one runs, which then finds the new name taken.
    private void continueSwap(SqlProcess process) {
        SqlConnection connection = run.connect(process, "capstan");
        try {
            connection.execute(swapStatements.getFirst());
        } catch (SqlException failure) {
            if (failure.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN
                    || failure.state() == SqlState.DUPLICATE_DATABASE) return;
            if (failure.state() != SqlState.INVALID_CATALOG_NAME) throw failure;
        } finally {
            connection.close();
        }
        swapStatements.removeFirst();
        if (swapStatements.isEmpty()) run.mark(SqlMark.DATABASE_SWAPPED);
    }

    private Manifest save(SqlProcess process, Optional<Instant> at) {
        run.trace("a backup begins" + at.map(time -> " as of " + time).orElse(""));
        return new BackupJob(process.client(), files, progress())
                .run(SELECTION, Optional.empty(), at);
    }

    private Progress progress() {
        return new Progress(0, run::trace);
    }

    public void audit(SqlAudit audit) {
        SortedMap<Long, String> rows = audit.rows(RECORDS.name());
        records.check(audit, rows.keySet());
        audit.checkDatabase();
        long kept = audit.query("SELECT count(*) FROM padding WHERE n > 0").numbers().getFirst();
        audit.require(
                kept == paddingRows,
                ViolationCollector.LOST_WRITE,
                () -> kept + " of " + paddingRows + " rows of padding are restored");
        rows.forEach((id, value) ->
                audit.require(
                        value.equals(id.toString()),
                        ViolationCollector.LOST_WRITE,
                        () -> "record " + id + " has the value " + value));
    }
}
