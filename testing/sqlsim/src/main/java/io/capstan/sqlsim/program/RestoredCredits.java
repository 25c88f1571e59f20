package io.capstan.sqlsim.program;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.store.BackupLocation;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The majority adds customers, and sides credit them. Then the majority restores the empty
/// database in place, and other customers get the same ids.
///
/// Law: a credit goes to the customer that its client meant.
public final class RestoredCredits implements SideProgram {
    private final SqlRun run;
    private final BackupLocation files = new MemoryLocation();
    private @Nullable Manifest backup;

    public RestoredCredits(SqlRun run) {
        this.run = run;
    }

    @Override
    public String database() {
        return Restores.DATABASE;
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS customers (id bigint PRIMARY KEY, name bigint)",
                "CREATE TABLE IF NOT EXISTS credits (customer bigint REFERENCES customers, name bigint)",
                "ALTER DATABASE " + database() + " SET capstan.on_partition = 'continue'");
    }

    public void backUp(SqlProcess process) {
        var selection = new TableSelection(List.of(KeyspaceNames.ofDatabase(database())));
        backup =
                new BackupJob(process.client(), files, new Progress(0, run::trace))
                        .run(selection, Optional.empty(), Optional.empty());
    }

    public void restore(SqlProcess process) {
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        var _ =
                RestoreJob.prepare(
                                process.client(),
                                files,
                                Objects.requireNonNull(backup).tables(),
                                options,
                                new Progress(0, run::trace))
                        .run();
    }

    /// The replay does not compare the name that the query answers.
    @Override
    public void run(SqlAttempt attempt, int place) {
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        if (attempt.execute("SELECT capstan_is_tentative()::int").numbers().contains(0L)) {
            attempt.execute(
                    "INSERT INTO customers SELECT coalesce(max(id), 0) + 1, $1 FROM customers",
                    run.nextNumber());
            return;
        }
        for (List<String> customer :
                attempt.execute("SELECT id, name FROM customers WHERE id = 1").rows())
            attempt.execute("INSERT INTO credits VALUES (" + String.join(", ", customer) + ")");
    }

    @Override
    public void audit(SqlAttempt attempt) {
        var audit = new SqlAudit(attempt, true);
        List<List<String>> wrong = audit.query("TABLE credits EXCEPT TABLE customers").rows();
        audit.require(
                wrong.isEmpty(),
                ViolationCollector.LOST_WRITE,
                () -> "these credits were meant for other customers: " + wrong);
    }
}
