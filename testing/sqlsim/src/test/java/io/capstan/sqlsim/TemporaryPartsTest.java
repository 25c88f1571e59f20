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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A permanent table has parts that use a temporary function, and their session fails.
class TemporaryPartsTest extends SimulatedSqlCases {
    private SqlConnection owner;
    private SqlConnection other;

    @BeforeEach
    void createParts() {
        owner = connect(1);
        other = connect(2);
        run(
                owner,
                "create function pg_temp.half(n int) returns int immutable return n / 2",
                "create table t (n int check (pg_temp.half(n) > 0))",
                "create unique index on t (pg_temp.half(n))",
                "insert into t values (2)");
    }

    private void assertOthersAreRefused() {
        assertThatThrownBy(() -> run(other, "insert into t values (0)"))
                .hasMessageContaining("temporary object of another session");
    }

    @Test
    void thePartsEndWithACrash() {
        pass(10);
        assertOthersAreRefused();
        owner.process().kill(true);
        pass(10);
        run(other, "insert into t values (0), (3)", "alter table t add primary key (n)");
        assertThat(run(other, "select n from t order by n")).containsExactly(0L, 2L, 3L);
    }

    @Test
    void aLostLockThatNobodyHasAskedForIsRestored() {
        loseLocks(owner);
        assertThatThrownBy(() -> run(owner, "insert into t values (3)"))
                .hasMessageContaining("duplicate key");
        assertOthersAreRefused();
    }

    @Test
    void theOwnerDoesNotReadAnIndexThatOthersHaveSkipped() {
        String query = "select n from t where pg_temp.half(n) = 1 order by n";
        assertThat(run(owner, query, query, query)).containsExactly(2L);
        loseLocks(owner);
        run(other, "insert into t values (3)");
        assertThatThrownBy(() -> run(owner, query)).hasMessageContaining("are gone");
        assertThat(run(owner, query)).containsExactly(2L, 3L);
    }

    @Test
    void theOwnerHearsOfTheLossAfterOthersHaveAlteredTheTable() {
        loseLocks(owner);
        run(other, "alter table t add k int");
        assertThatThrownBy(() ->
                        run(owner, "create temp table unrelated (); insert into t values (0)"))
                .hasMessageContaining("are gone");
        run(owner, "insert into t values (0)");
    }

    @Test
    void aBackupRestoresTheTableWithoutTheParts() {
        var files = new MemoryLocation();
        var progress = new Progress(0, _ -> {});
        CapstanClient client = other.process().client();
        var tables = new TableSelection(List.of("sql.capstan"));
        Manifest backup =
                on(
                        other.process(),
                        () ->
                                new BackupJob(client, files, progress)
                                        .run(tables, Optional.empty(), Optional.empty()));
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        on(
                other.process(),
                () -> RestoreJob.prepare(client, files, backup.tables(), options, progress).run());
        run(other, "insert into t values (3)");
        assertThat(run(other, "select n from t order by n")).containsExactly(2L, 3L);
        assertThatThrownBy(() -> run(owner, "insert into t values (3)"))
                .hasMessageContaining("are gone");
    }

    @Test
    void theOwnerDoesNotCommitWhatItHasCheckedAgainstSuchAnIndex() {
        run(owner, "begin", "insert into t values (4)");
        loseLocks(owner);
        run(other, "insert into t values (5)");
        assertThatThrownBy(() -> run(owner, "commit")).hasMessageContaining("are gone");
        assertThat(run(owner, "select n from t order by n")).containsExactly(2L, 5L);
    }
}
