package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Backups;
import io.capstan.backup.format.EncryptedLocation;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.VerificationResult;
import io.capstan.backup.log.Moment;
import io.capstan.backup.schedule.ScheduledBackups;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobNode;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.time.HybridTime;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import io.capstan.sqlsim.sink.SimulatedJobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An encrypted, continuous schedule.
class ScheduledBackupsTest extends SimulatedSqlCases {
    private static final Duration DAY = Duration.ofDays(1);

    private BackupSchedule schedule =
            new BackupSchedule("/backups", DAY, Duration.ZERO, DAY, true, DAY, true, 0, 0);
    private final List<Throwable> defects = new ArrayList<>();
    private final MemoryLocation stored = new MemoryLocation();
    private SecretKeys keys = SecretKeys.of(Bytes.utf8("a".repeat(32)));
    private final BackupLocation files = new EncryptedLocation(stored, () -> keys, false);
    private List<Grant> grants = List.of(Grant.EVERYTHING);
    private SqlConnection sql;
    private SimulatedJobs jobs;

    @BeforeEach
    void schedule() {
        sql = connect(1);
        run(sql, "CREATE DATABASE shop");
        on(
                sql.process(),
                () -> {
                    sql.process().client().createTable("kv", Map.of("shards", "1"));
                    sql.process().client().table("kv").put(Bytes.utf8("k"), Bytes.utf8("v"));
                    return true;
                });
        jobs =
                new SimulatedJobs(
                        world.node(1),
                        sql.process(),
                        List.of((node, _) -> work(node)),
                        defects::add);
        call(JobCall.Action.CREATE);
        pass(12);
    }

    @AfterEach
    void requireNoDefect() {
        assertThat(defects).isEmpty();
    }

    private StandingWork work(JobNode node) {
        return new ScheduledBackups(
                new JobNode(
                        node.name(),
                        node.client(),
                        node.threads(),
                        _ -> new Permissions(grants),
                        () -> keys),
                (_, _) -> stored);
    }

    private void call(JobCall.Action action) {
        on(
                sql.process(),
                () -> {
                    jobs.call(
                            action,
                            BackupSchedule.KIND,
                            "main",
                            BackupSchedule.CODEC.encode(schedule));
                    return true;
                });
    }

    private HybridTime now() {
        return on(sql.process(), () -> Snapshot.clusterTime(sql.process().client()));
    }

    private Moment at(HybridTime time) {
        return Moment.open(files, new MemoryLocation(), time, TableSelection.ALL, Optional.empty());
    }

    @Test
    void theLastMomentBeforeDropDatabaseHasTheDatabase() {
        HybridTime before = now();
        run(sql, "DROP DATABASE shop");
        pass(5);
        assertThat(at(before).manifest().gaps()).isEmpty();
        assertThat(at(before).manifest().table("sql.shop")).isPresent();
    }

    @Test
    void aMomentNamesTheRestoreForWhichTheLastBackupLacksADatabase() {
        Bytes mark = StoredCatalog.mark(StoredCatalog.Stage.OVERWRITING, 1);
        on(
                sql.process(),
                () -> {
                    sql.process().client().table("sql.shop").put(StoredCatalog.RESTORE_MARK, mark);
                    return true;
                });
        schedule = schedule.withRequest();
        call(JobCall.Action.ALTER);
        pass(15);
        assertThat(at(Moment.latest(files).orElseThrow()).manifest().gaps())
                .extracting(Gap::text)
                .containsExactly("sql.shop is missing: it was in the middle of a restore");
    }

    @Test
    void aScheduleStopsWithItsOwnersRightsAndNamesTheWayOut() {
        grants = List.of();
        pass(14);
        assertThat(
                        on(
                                sql.process(),
                                () ->
                                        new StoredJobs(sql.process().client())
                                                .all()
                                                .getFirst()
                                                .problem()))
                .endsWith("capstan backup schedule take-over main");
    }

    @Test
    void aLogThatHasStoppedPreventsNoDrop() {
        keys = SecretKeys.NONE;
        HybridTime before = now();
        run(sql, "DROP DATABASE shop");
        assertThat(now()).isLessThan(before.plusMillis(12_000));
    }

    @Test
    void aRunnerThatLacksTheKeyOfTheLogBeginsAnew() {
        HybridTime before = now();
        call(JobCall.Action.PAUSE);
        pass(5);
        keys = SecretKeys.of(Bytes.utf8("b".repeat(32)));
        call(JobCall.Action.RESUME);
        pass(15);
        assertThat(at(Moment.latest(files).orElseThrow()).manifest().table("kv")).isPresent();
        assertThatThrownBy(() -> at(before)).hasMessageContaining("which the key file lacks");
    }

    @Test
    void aMomentLeavesDamagedRowsToTheVerificationAndNamesADamagedManifest() {
        Manifest backup = new Backups(files).find(Backups.LATEST).requireManifest();
        String rows = backup.table("kv").orElseThrow().files().getFirst().name();
        stored.delete(rows);
        stored.delete(backup.id() + "/manifest");
        Moment moment = at(Moment.latest(files).orElseThrow());
        assertThat(
                        VerificationResult.run(
                                        moment.files(),
                                        moment.manifest().tables(),
                                        new Progress(0, _ -> {}))
                                .damage())
                .containsExactly(rows + " is damaged: it is missing (table kv)");
        assertThat(moment.damage())
                .containsExactly(backup.id() + "/manifest is damaged: it is missing");
    }
}
