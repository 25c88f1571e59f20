package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.backup.format.SavedTable;
import io.capstan.backup.job.NontransactionalRows;
import io.capstan.core.request.Command;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Foreign keys from available tables.
@Tag("slow")
class AvailableChildrenTest extends ConstraintCases {
    private void createChild(String parentOptions, String action) {
        run(
                here,
                "create table p (id int primary key) " + parentOptions,
                "insert into p values (1), (2)");
        create("p int references p " + action, "", "insert into t values (1, 1)");
    }

    @ParameterizedTest
    @CsvSource({"'',''", "'',deferrable initially deferred", "with (shards = 3),''"})
    void theMinorityInsertsChildrenAndNobodyDeletesAParent(String options, String timing) {
        createChild(options, timing);
        assertFails("23503", "insert into t values (9, 9)");
        assertFails("23503", "delete from p");
        pass(1);
        cut();
        pass(5);
        run(here, "insert into t values (2, 2)", "begin", "insert into t values (3, 1)", "commit");
        assertFails("57P03", "insert into t values (9, 9)");
        assertFails(there, "57P03", "delete from p where id = 2");
        heal();
        assertFails(there, "23503", "delete from p where id = 2");
    }

    @ParameterizedTest
    @CsvSource({
        "on delete cascade,delete from p where id = 1,2|2",
        "on delete set null,delete from p where id = 1,1|0 2|2",
        "on update cascade,update p set id = id + 5,1|6 2|7"
    })
    void anActionReachesTheChildrenOfAllNodesWithoutAWait(
            String action, String change, String rest) {
        createChild("", action);
        run(here, "insert into t values (2, 2)");
        long start = world.now();
        run(there, change);
        assertThat(world.now() - start).isLessThan(SECOND_NANOS);
        assertFails("23503", "insert into t values (3, 1)");
        assertEverywhere("select id, coalesce(p, 0) from t order by id", rest);
    }

    @Test
    void aChildWhoseParentGoesBeforeItsCommitFails() {
        createChild("", "");
        run(here, "begin", "insert into t values (2, 2)");
        run(there, "delete from p where id = 2");
        assertFails("23503", "commit");
        run(there, "insert into p values (2)", "vacuum t");
        pass(1);
        cut();
        run(here, "insert into t values (2, 2)");
    }

    @Test
    void aParentCanReturnWithItsChildInOneTransaction() {
        createChild("", "on delete cascade");
        run(
                here,
                "begin",
                "delete from p",
                "insert into p values (1)",
                "insert into t values (5, 1)",
                "commit",
                "vacuum t");
        assertEverywhere("table t", "5|1");
    }

    @Test
    void theCleanerCompletesTheCascadeOfAnAvailableParent() {
        createChild("with (replication = multi_primary)", "on delete cascade");
        assertFails("23503", "insert into t values (9, 9)");
        assertFails("0A000", "update p set id = 7 where id = 2");
        apart("insert into t values (2, 1), (3, 2)", "delete from p where id = 1");
        runCleaner();
        assertEverywhere("table t", "3|2");
        assertEverywhere(
                "select kind, lost from capstan_conflicts('t') order by column_name",
                "orphaned|2 orphaned|1");
    }

    @Test
    void aChildThatItsTriggerKeepsHoldsItsAvailableParent() {
        createChild("with (replication = multi_primary)", "on delete cascade");
        run(
                here,
                "create function veto() returns trigger language plpgsql as 'begin return null; end'",
                "create trigger soft before delete on t for each row execute function veto()");
        assertFails("23503", "delete from p");
    }

    @Test
    void conversionsKeepTheKey() {
        createChild("with (replication = multi_primary)", "on delete cascade");
        assertFails("0A000", "alter table t set (replication = raft)");
        for (String change :
                List.of(
                        "p set (replication = raft)",
                        "t set (replication = raft)",
                        "t set (replication = quorum)",
                        "t add q int references p")) {
            run(there, "alter table " + change);
            assertFails("23503", "insert into t values (9, 9)");
        }
        run(there, "alter table p set (replication = multi_primary)");
        assertFails(
                "0A000", "begin", "set local session_replication_role = replica", "delete from p");
        run(here, "delete from p");
        assertEverywhere("table t", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "with (shards = 3)", "with (replication = multi_primary)"})
    void aNodeThatRestartsInTheMinorityInsertsChildren(String options) {
        createChild(options, "on delete cascade");
        if (options.contains("shards")) run(there, "insert into p select generate_series(10, 30)");
        restartInMinority();
        run(here, "insert into t values (2, 2)");
        long start = world.now();
        run(here, "insert into t values (3, 2)");
        assertThat(world.now() - start).isLessThan(SECOND_NANOS / 10);
        assertFails("57P03", "insert into t values (9, 9)");
    }

    @Test
    void aChildDoesNotOutliveAParentThatWasDeletedBeforeItsConversion() {
        createChild("with (replication = multi_primary)", "on delete cascade");
        run(here, "begin", "insert into t values (2, 2)");
        run(there, "delete from p where id = 2", "alter table p set (replication = raft)");
        assertFails("40001", "commit");
        assertEverywhere("table t", "1|1");
    }

    @Test
    void aDeletionOutwaitsTheEntryOfACrashedChild() {
        createChild("", "");
        crashDuring("insert into t values (2, 2)", Command.ConditionalWrite.class::isInstance);
        run(there, "delete from p where id = 2");
        assertEverywhere("table t", "1|1");
    }

    @Test
    void aDeletionThatHasLostItsLockCanBeRepeated() {
        createChild("", "on delete cascade deferrable initially deferred");
        run(here, "begin", "delete from p where id = 1");
        loseLocks(here);
        run(there, "insert into t values (2, 1)");
        assertFails("40001", "commit");
    }

    @ParameterizedTest
    @CsvSource({"restrict,1|1", "set null,1|1 3|0"})
    void aRestoreMendsOrphans(String action, String rest) {
        createChild("", "on delete " + action);
        restoreBackupAround(
                "insert into p values (3)",
                "insert into t values (3, 3)",
                "delete from p where id = 2");
        assertFails("57P03", "delete from p where id = 2");
        runCleaner();
        assertEverywhere("select id, coalesce(p, 0) from t order by id", rest);
        assertEverywhere("select distinct key, kind from capstan_conflicts('t')", "(3)|orphaned");
        run(here, "insert into t values (2, 2)");
        assertFails("23503", "insert into t values (4, 3)");
    }

    @Test
    void aKeyThatIsNotValidKeepsItsOldOrphans() {
        create(
                "p int",
                "",
                "insert into t values (1, 55)",
                "create table old (id int primary key)",
                "alter table t add foreign key (p) references old not valid");
        run(here, "begin", "savepoint s", "insert into old values (55)");
        assertThatThrownBy(() -> run(here, "delete from old")).hasMessageContaining("t_p_fkey");
        run(here, "rollback to s", "insert into old values (1)", "commit", "vacuum t");
        assertEverywhere("select p from t", "55");
    }

    @Test
    void aRollbackToASavepointClearsItsMarks() {
        run(here, "create table old (id int primary key)", "insert into old values (1)");
        create(
                "p int references old",
                "",
                "begin",
                "savepoint s",
                "delete from old",
                "rollback to s",
                "insert into old values (2)",
                "commit");
        pass(2);
        cut();
        pass(5);
        run(here, "insert into t values (1, 1)");
        heal();
        assertEverywhere("select p from t", "1");
    }

    @Test
    void aRestoreKeepsChildrenUnlessItRemovesAParent() {
        run(here, "create table old (id int primary key)", "insert into old values (1), (2)");
        create("p int references old", "");
        List<SavedTable> backup = backUp();
        run(here, "insert into t values (1, 1)", "update old set id = 3 where id = 2");
        assertThatThrownBy(() -> restore(backup, NontransactionalRows.KEEP))
                .hasMessageContaining("could lose their parents in old");
        run(here, "delete from old where id = 3");
        restore(backup, NontransactionalRows.KEEP);
        assertEverywhere(
                "select old.id, count(p) from old left join t on p = old.id group by 1 order by 1",
                "1|1 2|0");
    }
}
