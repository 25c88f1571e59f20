package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups of all tables while databases come or go without an end.
@Tag("slow")
class BackupAmongTenantsTest extends SimulatedSqlCases {
    private static final int ROWS = 300;

    private Runnable onLongPage = () -> {};
    private boolean isOver;

    /// So each pass lasts longer than a tenant stays.
    @Override
    void answered(NodeOperation operation, Result result) {
        if (result instanceof TransactionResult.RowsRead found && found.rows().size() >= ROWS)
            onLongPage.run();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theDatabaseThatStaysIsSaved(boolean drops) {
        SqlConnection admin = connect(1);
        run(
                admin,
                "create table t as select generate_series(1, " + ROWS + ") id",
                "create database tenant0");
        admin.process().startThread(0, () -> changeTenants(admin, drops), () -> {});
        SqlProcess saver = startProcess(2);

        var progress = new Progress(0, _ -> {});
        var files = new MemoryLocation();
        onLongPage = () -> saver.pause(3 * SECOND_NANOS);
        Manifest backup =
                on(
                        saver,
                        () ->
                                new BackupJob(saver.client(), files, progress)
                                        .run(
                                                TableSelection.ALL,
                                                Optional.empty(),
                                                Optional.empty()));
        isOver = true;

        assertThat(backup.table("sql.capstan").orElseThrow().rows()).isGreaterThan(ROWS);
        assertThat(backup.gaps())
                .noneMatch(Gap::isLeftOut)
                .allMatch(gap -> backup.table(gap.table()).isEmpty());
        assertThat(backup.gaps().isEmpty()).isEqualTo(!drops);
    }

    private void changeTenants(SqlConnection admin, boolean drops) {
        for (int number = 1; !isOver; number++) {
            admin.execute("create database tenant" + number);

            if (drops) admin.execute("drop database tenant" + (number - 1));
            admin.process().client().runtime().sleep(Duration.ofMillis(500));
        }
    }
}
