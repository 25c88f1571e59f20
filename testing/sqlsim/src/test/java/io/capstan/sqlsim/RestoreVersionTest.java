package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.ChangeLog;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.Segment;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.backup.log.LogRecorder;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.wire.RoleCodec;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A backup of a later cluster version meets a cluster whose upgrade is not finished.
class RestoreVersionTest extends SimulatedSqlCases {
    private static final Bytes ACCOUNTS = Bytes.utf8("accounts");

    private final SimulatedSqlCases older = new SimulatedSqlCases() {};
    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});

    @Override
    @BeforeEach
    void startNodes() {
        startWorld();
    }

    @AfterEach
    void endOlder() {
        older.endThreads();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "13 | 12 | create type mood as enum ('calm')",
                "13 | 12 | alter table t add unique (id) deferrable",
                "14 | 14 | select lo_create(5)"
            })
    void newFormatsAreRestoredOnlyOnceTheVersionIsRaised(int saved, int needed, String newFormat) {
        raiseVersion(startProcess(3), saved);
        run(
                connect(1),
                "set capstan.chunk_threshold = '1kB'",
                "create table t (id int, body text)",
                "insert into t values (7, repeat('x', 3000))",
                newFormat);
        Manifest backup = backUp(startProcess(2));
        older.startWorld();
        SqlProcess process = older.startProcess(1);
        older.raiseVersion(process, needed - 1);
        assertThatThrownBy(() -> restore(process, backup))
                .hasMessageContaining("cluster version " + needed + "; nothing was changed");
        assertThat(older.on(process, () -> process.client().tables()))
                .noneMatch(table -> table.name().startsWith("sql."));
        older.raiseVersion(process, needed);
        restore(process, backup);
        assertThat(older.run(older.connect(2), "select id from t")).containsExactly(7L);
    }

    @Test
    void aLogThatRunsThroughAnUpgradeAsksForTheNewVersion() {
        SqlProcess process = startProcess(3);
        raiseVersion(process, 14);
        run(connect(1), "create table t (id int)");
        var log = new ChangeLog(files);
        var recorder =
                on(process, () -> new LogRecorder(process.client(), log, 1, Optional.empty()));
        assertThat(neededBy(on(process, recorder::recordSegment))).isEqualTo(14);
        raiseVersion(process, 15);
        assertThat(neededBy(on(process, recorder::recordSegment))).isEqualTo(15);
    }

    @Test
    void theRolesOfAnEarlierBackupAreRestoredWithoutFalseGrants() {
        SqlProcess source = startProcess(3);
        raiseVersion(source, 14);
        run(connect(1), "create role ann createdb");
        List<Bytes> saved = on(source, () -> withAccounts(source.client()));
        Manifest backup = backUp(source);
        older.startWorld();
        SqlProcess target = older.startProcess(1);
        older.raiseVersion(target, 15);
        restore(target, backup);

        assertThat(saved).noneMatch(RoleCodec::hasFields);
        Bytes upgraded = RoleCodec.encodeAll(RoleCodec.decodeAll(Optional.of(saved.getFirst())));
        assertThat(older.on(target, () -> roleRows(target.client())))
                .containsExactly(upgraded, upgraded);
    }

    /// Gives etcd the same roles as SQL.
    private static List<Bytes> withAccounts(CapstanClient client) {
        client.createTable("etcd-accounts", Map.of("partitioning", "prefix", "shards", "1"));
        client.table("etcd-accounts").put(ACCOUNTS, Bytes.utf8("o").concat(sqlRoles(client)));
        return roleRows(client);
    }

    private static List<Bytes> roleRows(CapstanClient client) {
        Bytes accounts = client.table("etcd-accounts").get(ACCOUNTS).orElseThrow().value();
        return List.of(sqlRoles(client), accounts.slice(1, accounts.length()));
    }

    private static Bytes sqlRoles(CapstanClient client) {
        return client.table(new StoredSettings(null).keyspace())
                .get(StorageKeys.prefix(0).concat(Bytes.utf8("u")))
                .orElseThrow()
                .value();
    }

    private static int neededBy(Segment segment) {
        return segment.tables().stream()
                .mapToInt(each -> each.table().needs().clusterVersion())
                .max()
                .orElseThrow();
    }

    private Manifest backUp(SqlProcess process) {
        var job = new BackupJob(process.client(), files, progress);
        return on(process, () -> job.run(TableSelection.ALL, Optional.empty(), Optional.empty()));
    }

    private void restore(SqlProcess process, Manifest backup) {
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), false);
        older.on(
                process,
                () ->
                        RestoreJob.prepare(
                                        process.client(), files, backup.tables(), options, progress)
                                .run());
    }
}
