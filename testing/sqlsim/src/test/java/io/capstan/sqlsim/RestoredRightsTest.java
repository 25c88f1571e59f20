package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Roles and privileges change between a backup and its restore in place.
@Tag("slow")
class RestoredRightsTest extends SimulatedSqlCases {
    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});
    private SqlConnection sql;
    private Manifest backup;

    @BeforeEach
    void backUp() {
        sql = connect(1);
        run(
                sql,
                "create role joe",
                "create table t (id int)",
                "grant select on t to joe",
                "create policy few on t as restrictive to joe using (id > 0)");
        var job = new BackupJob(sql.process().client(), files, progress);
        backup =
                on(
                        sql.process(),
                        () ->
                                job.run(
                                        new TableSelection(List.of("sql.capstan")),
                                        Optional.empty(),
                                        Optional.empty()));
    }

    private void restore() {
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        on(
                sql.process(),
                () ->
                        RestoreJob.prepare(
                                        sql.process().client(),
                                        files,
                                        backup.tables(),
                                        options,
                                        progress)
                                .run());
    }

    @ParameterizedTest
    @ValueSource(strings = {"select 1", "grant select on t to joe", "drop table t"})
    void thePastOfARevokedGrantStaysClosed(String lastChange) {
        run(sql, "revoke select on t from joe", "insert into t values (7)");
        pass(30);
        run(sql, lastChange);
        restore();
        String past = "select id from t as of system time '-20s'";

        assertThat(run(sql, past)).containsExactly(7L);
        assertThat(run(sql, "set role joe", "table t")).isEmpty();
        assertThatThrownBy(() -> run(sql, past)).hasMessageContaining("permission denied");
    }

    @Test
    void theRoleOfARestrictivePolicyNeedsItsName() {
        run(sql, "alter role joe rename to joseph");
        assertThatThrownBy(this::restore)
                .hasMessageContaining("role joe, which is now called joseph");

        run(sql, "alter role joseph rename to joe");
        restore();
    }
}
