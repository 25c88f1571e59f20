package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoredBatchRunTest extends SimulatedSqlCases {
    private static final String INCREMENT = "UPDATE t SET n = n + 1";

    @Test
    void aRunGoesBackWithItsRows() {
        SqlConnection sql = connect(1);
        CapstanClient client = sql.process().client();
        var files = new MemoryLocation();
        var progress = new Progress(0, _ -> {});
        run(
                sql,
                "CREATE TABLE t (id int PRIMARY KEY, n int, CONSTRAINT c CHECK (id < 7 OR n = 0))",
                "INSERT INTO t SELECT generate_series(1, 10), 0",
                "SET capstan.batch_rows = 3",
                "SET capstan.batch_name = 'once'");
        assertThatThrownBy(() -> run(sql, INCREMENT)).hasMessageContaining("violates");
        run(sql, "ALTER TABLE t DROP CONSTRAINT c");
        Manifest backup =
                on(
                        sql.process(),
                        () ->
                                new BackupJob(client, files, progress)
                                        .run(
                                                TableSelection.ALL,
                                                Optional.empty(),
                                                Optional.empty()));
        run(sql, INCREMENT);
        var replace = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        on(
                sql.process(),
                () -> RestoreJob.prepare(client, files, backup.tables(), replace, progress).run());

        assertThat(run(sql, "SELECT rows_changed FROM capstan_batch_runs")).containsExactly(6L);
        assertThat(run(sql, INCREMENT, "SELECT DISTINCT n FROM t")).containsExactly(1L);
    }
}
