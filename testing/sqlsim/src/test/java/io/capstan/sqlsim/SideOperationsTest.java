package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.job.BackupJob;
import io.capstan.backup.job.Progress;
import io.capstan.backup.job.RestoreJob;
import io.capstan.backup.job.RestoreOptions;
import io.capstan.sql.api.SilentClient;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.tentative.ReplayPosition;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What becomes of sides and held transactions when their database is restored, renamed or dropped.
@Tag("slow")
class SideOperationsTest extends TentativeCases {
    private static final String MAIN = KeyspaceNames.ofDatabase("capstan");

    private final MemoryLocation files = new MemoryLocation();
    private final Progress progress = new Progress(0, _ -> {});

    private Manifest backUp() {
        var job = new BackupJob(there.process().client(), files, progress);
        return on(
                there.process(),
                () -> job.run(TableSelection.ALL, Optional.empty(), Optional.empty()));
    }

    /// Returns its warnings.
    private List<String> restore(Manifest backup, Map<String, String> newNames) {
        var options = new RestoreOptions(newNames, Optional.empty(), Optional.empty(), true);
        return on(
                there.process(),
                () -> {
                    RestoreJob job =
                            RestoreJob.prepare(
                                    there.process().client(),
                                    files,
                                    backup.tables(),
                                    options,
                                    progress);
                    var _ = job.run();
                    return job.warnings();
                });
    }

    @Test
    void aRestoreDuringTheCutHoldsTheSidesCommits() {
        Manifest backup = backUp();
        run(there, "insert into t (name, n) values ('ann', 0)");
        cut();
        run(
                here,
                "update t set n = n + 500, note = 'x' where id > 2",
                "update t set note = 'y' where id > 2");
        restore(backup, Map.of());
        run(there, "insert into t (name, n) values ('bob', 0)");
        heal();

        assertEverywhere("select name, n from t where id > 2", "bob|0");
        assertEverywhere(
                "select cause, cardinality(behind) from capstan_tentative", "rows|0 rows|1");
    }

    @Test
    void aRestoreBeforeTheCutHoldsNothing() {
        restore(backUp(), Map.of());
        apart("delete from t where id = 1", "delete from t where id = 2");

        assertEverywhere("select count(*) from t", "0");
    }

    @Test
    void theRestoredPositionOfAnotherJournalSkipsNoRecord() {
        var later = new ReplayPosition(Long.MAX_VALUE, 5, true);
        on(
                there.process(),
                () -> {
                    there.process().client().table(MAIN).put(ReplayPosition.key(0), later.encode());
                    return true;
                });
        Manifest backup = backUp();
        cut();
        run(here, "delete from t");
        restore(backup, Map.of());
        heal();

        assertThat(held()).isEqualTo("rows");
    }

    @Test
    void aRestoredDatabaseThatCanHaveNoSidesSaysSo() {
        there.process().keepRefreshing();
        run(there, "create table lone (id int primary key) with (replicas = 1)");

        assertThat(restore(backUp(), Map.of(MAIN, "sql.copy")))
                .anyMatch(it -> it.contains("no sides"));
        pass(45);
        assertThat(there.process().warnings()).singleElement().asString().contains("--replicas 3");
    }

    private void holdOne() {
        apart("update t set note = 'x' where id = 1", "update t set note = 'y' where id = 1");
    }

    @Test
    void heldTransactionsAreCountedWithoutJournalsToo() {
        there.process().keepRefreshing();
        holdOne();
        run(there, "alter database capstan set capstan.on_partition = 'refuse'");
        pass(12);
        assertThat(there.process().heldTransactions()).isEqualTo(1);

        run(there, "select capstan_discard(1)");
        pass(12);
        assertThat(there.process().heldTransactions()).isZero();
    }

    @Test
    void aDumpNamesHeldTransactionsAndAbsentSides() {
        holdOne();
        cut();
        List<String> notices = new ArrayList<>();
        var dump = new SilentClient(() -> false, notice -> notices.add(notice.message()));
        Map<String, String> settings = Map.of("application_name", "pg_dump");
        on(there.process(), () -> there.process().open("capstan", "capstan", settings, dump));

        assertThat(String.join("\n", notices)).contains("1 held transaction", "of side n1");
    }

    @Test
    void aDropAndARestoreNameTheHeldTransactionsThatGo() {
        Manifest backup = backUp();
        holdOne();
        List<String> notices = new ArrayList<>();
        there.onNotice(notice -> notices.add(notice.message()));
        run(there, "create database copy template capstan", "drop database copy");

        assertThat(notices).anyMatch(it -> it.contains("1 held transaction"));
        assertThat(restore(backup, Map.of())).anyMatch(it -> it.contains("1 held transaction"));
    }

    @Test
    void aCopyCanTakeThePlaceOfADatabaseWithSides() {
        there.process().keepRefreshing();
        run(
                there,
                "create database shop template capstan",
                "create database copy template capstan");
        pass(35);
        run(there, "alter database shop rename to former", "alter database copy rename to shop");

        assertThat(on(there.process(), () -> there.process().client().tables()))
                .filteredOn(table -> table.name().startsWith("sql..journal_0"))
                .extracting(table -> table.name().substring("sql..journal_0_".length()))
                .containsExactlyInAnyOrder("capstan", "former", "shop");
        cut();
        assertFails(there, "55006", "alter database shop rename to other");
    }
}
