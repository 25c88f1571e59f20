package io.capstan.sqlsim.program;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.store.BackupLocation;
import io.capstan.node.Protocols;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.ConstraintProgram.Mark;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The [ConstraintProgram]s, and what an administrator does to their database: sweeps, conversions,
/// a backup and its restore.
public final class ConstrainedDatabase {
    public final List<ConstraintProgram> programs;
    private final SqlRun run;
    private final boolean converts;
    private final BackupLocation files = new MemoryLocation();
    private Optional<Manifest> backup = Optional.empty();

    public ConstrainedDatabase(SqlRun run) {
        this.run = run;
        programs = List.of(new Stock(run), new Badges(run), new Families(run));
        converts = run.random().chance(0.35);
    }

    public void create(SqlAttempt attempt) {
        // A new cluster raises its version only after a while.
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        attempt.begin();
        attempt.execute("DROP SCHEMA public CASCADE");
        attempt.execute("CREATE SCHEMA public");
        for (ConstraintProgram program : programs) program.schema().forEach(attempt::execute);
        run.watchDisks();
    }

    public void transact(ConstraintProgram program, SqlAttempt attempt) {
        boolean[] hasEnded = {false};
        attempt.onOutcome(_ -> hasEnded[0] = true);
        if (run.random().chance(0.01))
            run.killSoon(
                    attempt.connection().process(), () -> !hasEnded[0], Mark.KILLED_IN_TRANSACTION);
        program.run(attempt);
    }

    /// Sweeps or converts one of the program's tables.
    public void maintain(ConstraintProgram program, SqlAttempt attempt) {
        String table = run.random().pick(program.tables());
        if (!converts || run.random().nextBoolean()) {
            attempt.execute("VACUUM " + table);
            run.mark(Mark.SWEPT_BESIDE_WRITERS);
            return;
        }
        // An available parent can have orphans, and no consistent children.
        attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
        if (table.equals("folders")) attempt.allow(SqlState.FOREIGN_KEY_VIOLATION);
        boolean isAvailable = ConstraintProgram.isAvailable(attempt.connection(), table);
        attempt.execute(
                "ALTER TABLE "
                        + table
                        + " SET ("
                        + (isAvailable ? "replication = raft" : program.options())
                        + ")");
        run.mark(isAvailable ? Mark.MADE_CONSISTENT : Mark.MADE_AVAILABLE_AGAIN);
    }

    public boolean hasBackup() {
        return backup.isPresent();
    }

    public void backUp(SqlProcess process, String keyspace) {
        run.trace("a backup begins");
        backup =
                Optional.of(
                        new BackupJob(process.client(), files, new Progress(0, run::trace))
                                .run(
                                        new TableSelection(List.of(keyspace)),
                                        Optional.empty(),
                                        Optional.empty()));
    }

    public void restore(SqlProcess process) {
        var options =
                new RestoreOptions(
                        new TreeMap<>(),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        Protocols.REGISTRY);
        long rows =
                RestoreJob.prepare(
                                process.client(),
                                files,
                                backup.orElseThrow().tables(),
                                options,
                                new Progress(0, run::trace))
                        .run();
        run.trace("the restore has changed " + rows + " rows");
        run.mark(Mark.BACKUP_RESTORED);
    }

    public void checkAtRest(SqlConnection connection) {
        for (ConstraintProgram program : programs)
            if (program.needsSweep())
                for (String table : program.tables()) connection.execute("VACUUM " + table);
        connection.process().sleep(1_000);
        for (ConstraintProgram program : programs) program.checkAtRest(connection);
        SqlAttempt.commit(run, connection, attempt -> new SqlAudit(attempt, false).checkDatabase());
    }
}
