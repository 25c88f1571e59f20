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
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.TablesById;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.AdminOperation;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.program.MemoryLocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How an owner sees and settles held transactions, and what protects a journal.
@Tag("slow")
class HeldTransactionsTest extends TentativeCases {
    private void holdTwoEdits() {
        apart(
                "update t set note = 'x' where id = 1; update t set note = 'y' where id = 1",
                "update t set note = 'z' where id = 1");
    }

    @Test
    void theOwnerSeesTheStatementsAndTheRowsOfBothSides() {
        holdTwoEdits();

        assertEverywhere(
                "select id, side, cardinality(behind) from capstan_tentative", "1|n1|0 2|n1|1");
        assertEverywhere(
                "select statement from capstan_held_statements(1)",
                "update t set note = 'x' where id = 1");
        assertEverywhere(
                "select key, before, after, present from capstan_held_rows(1)",
                "id=1|NULL|'x'|'z'");
    }

    @Test
    void applyingOneAppliesThoseBehindIt() {
        holdTwoEdits();

        assertThat(rows(there, "select id from capstan_retry(1) where applied")).isEmpty();
        assertThat(rows(there, "select id from capstan_apply(1) where applied")).isEqualTo("1 2");
        assertEverywhere("select note from t where id = 1", "y");
        assertFails("42704", "select capstan_apply(1)");
    }

    @Test
    void thoseBehindOneCanBeDiscardedWithIt() {
        holdTwoEdits();

        assertThat(run(there, "select capstan_discard(1, true)")).containsExactly(1L, 2L);
        assertThat(held()).isEmpty();
    }

    @Test
    void thoseBehindADiscardedOneWaitForTheirOwnDecision() {
        run(here, "create table links (one int references t, other int references t)");
        apart(
                "insert into t values (7, 'c'); insert into t values (8, 'd'); insert into links values (7, 8)",
                "insert into t (name) values ('c'), ('d')");
        run(there, "insert into t values (7, 'c2')", "delete from t where name = 'd'");

        assertThat(run(there, "select capstan_discard(1)")).containsExactly(1L);
        assertThat(run(there, "select id from capstan_retry(2) where applied")).containsExactly(2L);
        assertThat(run(there, "select id from capstan_retry(3) where applied")).containsExactly(3L);
    }

    @Test
    void otherUsersSeeAndSettleNothing() {
        holdTwoEdits();
        run(there, "create role joe", "set role joe");

        assertThat(held()).isEmpty();
        for (String function : List.of("held_rows", "held_statements", "retry", "apply", "discard"))
            assertFails(there, "42501", "select capstan_" + function + "(1)");
    }

    @Test
    void theOwnerGetsNoRightsOfTheUserThatItLacks() {
        run(there, "create role joe", "alter database capstan owner to joe");
        holdTwoEdits();
        run(there, "set role joe");

        assertThat(rows(there, "select detail from capstan_tentative"))
                .isNotEmpty()
                .doesNotContain("'x'");
        for (String function : List.of("held_rows", "held_statements"))
            assertThat(
                            rows(
                                    there,
                                    "select id from capstan_tentative, capstan_"
                                            + function
                                            + "(id)"))
                    .isEmpty();
        for (String function : List.of("retry", "apply"))
            assertFails(there, "42501", "select capstan_" + function + "(1)");
    }

    @Test
    void theOwnerSeesNoValuesOfRowsThatItMayOnlyWrite() {
        run(
                there,
                "create role joe login",
                "alter database capstan owner to joe",
                "grant update, delete, select (id) on t to joe");
        logIn("joe");
        apart(
                "update t set n = 1 where id = 1; delete from t where id = 2",
                "update t set n = 777");
        String contents = "select id from capstan_tentative, capstan_held_rows(id)";
        run(there, "set role joe");

        for (String source : List.of("capstan_tentative", "capstan_retry(1)", "capstan_apply(2)"))
            assertThat(rows(there, "select detail from " + source)).contains("only those who may");
        assertThat(rows(there, contents)).isEmpty();
        run(there, "reset role", "grant select on t to joe", "set role joe");
        assertThat(rows(there, "select detail from capstan_tentative")).contains("777");
        run(there, "reset role", "drop table t");
        assertThat(rows(there, contents)).isNotEmpty();
        run(there, "set role joe");
        assertThat(rows(there, contents)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"drop role joe", "alter role joe rename to former"})
    void aLaterRoleWithTheNameOfItsUserInheritsNothing(String change) {
        run(there, "create role joe login", "grant all on t to public");
        logIn("joe");
        apart("update t set note = 'x'", "update t set note = 'z'");
        run(there, change);
        assertThat(rows(there, "select id from capstan_apply(1) where applied")).isEmpty();
        run(there, "create role joe login", "alter database capstan owner to joe", "set role joe");

        assertThat(rows(there, "select detail from capstan_tentative")).contains("only members");
        assertThat(rows(there, "select statement from capstan_held_statements(1)")).isEmpty();
        assertFails(there, "42501", "select capstan_apply(1)");
        run(there, "reset role");
        assertThat(rows(there, "select id from capstan_apply(1) where applied")).isEqualTo("1");
    }

    @Test
    void applyingOneSaysThatAValueWasComputedAnew() {
        apart("update t set note = 'of ' || n where id = 1", "update t set n = 3");

        assertThat(rows(there, "select detail from capstan_apply(1) where applied"))
                .contains("computed anew and is 'of 3'");
    }

    @Test
    void aNewDatabaseDoesNotInheritJournals() {
        run(there, "create database second");
        on(
                there.process(),
                () ->
                        new SqlConnection(there.process(), "second", 9, false, _ -> {})
                                .execute(
                                        "alter database second set capstan.on_partition = 'continue'"));
        on(
                there.process(),
                () -> {
                    CapstanClient client = there.process().client();
                    new TablesById(client).drop(client.table("sql.second").entry());
                    return true;
                });

        assertFails(there, "55006", "create database second");
    }

    @Test
    void noSideIsAddedThatSharesANodeWithAnother() {
        rows(there, "select capstan_remove_side('n1')");
        CapstanClient client = there.process().client();
        var nodes = new TreeMap<>(Map.of(world.node(1).id(), "former"));
        on(
                there.process(),
                () -> {
                    var journal =
                            new AdminOperation.CreateTable(
                                    new JournalName("capstan", 5).table(),
                                    client.table(new JournalName("capstan", 1).table()).policy());
                    new ClusterPlacements(client)
                            .create(journal, Placement.NONE.onNodes(nodes).optionsOfNewTable());
                    return true;
                });

        assertThatThrownBy(() ->
                        run(there, "alter database capstan set capstan.on_partition = 'continue'"))
                .hasMessageContaining("would share a node");
    }

    @Test
    void theJournalOfAnAbsentSideGoesOnlyWithConsent() {
        cut();
        run(here, "delete from t");

        assertFails(there, "55006", "alter database capstan reset capstan.on_partition");
        assertFails(there, "55006", "select capstan_remove_side('n1')");
        var drain = new AdminOperation.DrainNode(world.node(1).id());
        assertThatThrownBy(() ->
                        on(
                                there.process(),
                                () -> new ClusterJobs(there.process().client()).start(drain)))
                .hasMessageContaining("capstan_remove_side('n1')");
        rows(there, "select capstan_remove_side('n1', true)");
        heal();
        assertEverywhere("select count(*) from t", "2");
    }

    @Test
    void aClientCannotDropOrAlterAJournal() {
        CapstanClient client = there.process().client();
        String journal = new JournalName("capstan", 0).table();
        List<Runnable> requests =
                List.of(
                        () -> client.dropTable(journal),
                        () -> client.dropTable("sql.capstan"),
                        () -> client.alterTable(journal, Map.of("replicas", "3")));

        for (Runnable request : requests)
            assertThatThrownBy(() ->
                            on(
                                    there.process(),
                                    () -> {
                                        request.run();
                                        return true;
                                    }))
                    .hasMessageContaining("may hold tentative commits");
        pass(1);
        assertEverywhere("select count(*) from capstan_sides", "3");
    }

    @Test
    void aBackupNeedsNoAbsentSideAndKeepsWhatIsHeld() {
        holdTwoEdits();
        cut();
        var files = new MemoryLocation();
        var progress = new Progress(0, _ -> {});
        CapstanClient client = there.process().client();
        Manifest backup =
                on(
                        there.process(),
                        () ->
                                new BackupJob(client, files, progress)
                                        .run(
                                                TableSelection.ALL,
                                                Optional.empty(),
                                                Optional.empty()));
        heal();
        run(there, "select capstan_discard(1)");
        var options = new RestoreOptions(Map.of(), Optional.empty(), Optional.empty(), true);
        on(
                there.process(),
                () -> RestoreJob.prepare(client, files, backup.tables(), options, progress).run());

        assertThat(backup.gaps()).isEmpty();
        assertThat(backup.tables()).noneMatch(table -> table.name().contains("journal"));
        assertThat(held()).isEqualTo("conflict conflict");
    }

    @Test
    void aCopyOfTheDatabaseGetsJournalsOfItsOwn() {
        there.process().keepRefreshing();
        run(there, "create database second template capstan");
        pass(35);

        assertThat(on(there.process(), () -> there.process().client().tables()))
                .filteredOn(table -> table.name().matches("sql..journal_._second"))
                .hasSize(3);
    }
}
