package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What slots send when schemas, publications and rights change, above all in a transaction that
/// also writes.
@Tag("slow")
class SlotSchemaChangesTest extends SlotCases {
    private static final String LEAVE = "alter publication p drop table t";
    private static final String JOIN = "alter publication p add table t";
    private static final String REWRITE = "alter table t alter n type text";

    private void publishByName() {
        execute("drop publication p", "create publication p for table t");
    }

    private void assertRefused(String... statements) {
        execute("begin");
        execute(statements);
        assertFails("commit", "0A000");
    }

    @Test
    void aPartitionThatIsTruncatedAloneCannotHideATransientRow() {
        execute(
                "alter publication p set (publish_via_partition_root = true)",
                "create table whole (id int primary key) partition by range (id)",
                "create table low partition of whole for values from (0) to (9)",
                "insert into whole values (1)",
                "begin",
                "truncate low",
                "insert into whole values (1)",
                "delete from whole",
                "insert into whole values (1)");

        assertFails("commit", "0A000");
    }

    @Test
    void writesOutsideThePublicationAreNotSent() {
        publishByName();
        commit(LEAVE, "delete from t where id = 1", JOIN);
        commit(LEAVE, "update t set n = 0", JOIN, REWRITE);
        commit(LEAVE, "truncate t", "insert into t values (3)", JOIN);
        commit("drop publication p", "truncate t", "create publication p for table t");
        execute("insert into t values (4)");

        assertThat(changes()).containsExactly("I 4,-,-");
    }

    @Test
    void aRewriteOutsideThePublicationIsNotSent() {
        publishByName();
        commit(LEAVE, REWRITE + " using null", JOIN);

        assertThat(changes()).isEmpty();
    }

    @Test
    void aNewTableIsSentByThePublicationOfItsWrites() {
        publishByName();
        String create = "create table u (id int primary key, note text)";
        String insert = "insert into u values (1, 'secret')";
        String join = "alter publication p add table u";
        String reveal = "alter publication p set table t, u";

        assertRefused(create, join, insert, "alter publication p drop table u");
        assertRefused(create, join + " where (id > 5)", insert, reveal);
        assertRefused(create, join + " (id)", insert, reveal);
        commit(create, join, insert, "drop table u");
        assertThat(changes()).isEmpty();
    }

    @Test
    void aNewPartitionCannotTakeRowsOfItsParentAway() {
        execute(
                "alter publication p set (publish_via_partition_root = true)",
                "create table whole (id int primary key) partition by range (id)");

        assertRefused(
                "create table low partition of whole default",
                "insert into whole values (1)",
                "drop table low");
    }

    @Test
    void aPublicationKeepsTheActionsThatSlotsNeed() {
        String insertsOnly = "alter publication p set (publish = 'insert')";
        assertFails(insertsOnly, "0A000");
        assertFails("create publication q with (publish = 'insert')", "0A000");

        execute("select pg_drop_replication_slot('s')", insertsOnly);
    }

    @Test
    void anotherPublicationDoesNotMakeThemArrive() {
        publishByName();
        execute("create publication other for all tables", "create table u (n int)");
        execute("alter publication p add table u");
        commit(LEAVE, "truncate t, u", "insert into t values (3)", JOIN);
        commit("create table v as select 1 n", "alter publication p add table v");

        assertThat(changes()).containsExactly("T 1");
    }

    @Test
    void writesInsideAndOutsideThePublicationAreRefusedTogether() {
        publishByName();
        assertRefused(LEAVE, "delete from t", JOIN, "insert into t values (3)");
        assertRefused(LEAVE, "truncate t", JOIN, "insert into t values (3)");
        assertRefused("insert into t values (3)", LEAVE, "truncate t", JOIN);
    }

    @Test
    void aPublicationCannotTakeItsWritesAway() {
        assertRefused("delete from t", "drop publication p");
        assertRefused("delete from t", "alter publication p rename to q");
    }

    @Test
    void aRewriteCannotHideTheFirstPublishedWrites() {
        publishByName();
        execute(LEAVE);

        assertRefused(JOIN, "update t set n = 0", REWRITE);
    }

    @Test
    void aLaterTruncationCannotHideOneThatWasPublished() {
        String without = "alter publication p set (publish = 'insert, update, delete')";
        String with = "alter publication p set (publish = 'insert, update, delete, truncate')";
        execute(without);

        assertRefused(with, "truncate t", without, "truncate t");
    }

    @Test
    void aDeletionArrivesWithTheKeyOfItsTime() {
        execute("create table u (n int)", "insert into u values (7)");
        assertThat(changes()).hasSize(1);
        commit("delete from t where id = 1", "alter table t replica identity nothing");
        commit(
                "alter table u replica identity full",
                "delete from u",
                "alter table u replica identity default");

        assertThat(changes()).containsExactly("D 1,-,-", "D 7");
    }

    @Test
    void aDeletionFromBeforeTheFirstPublicationIsNotSent() {
        execute("drop publication p", "create table u (n int)", "insert into u values (1)");
        commit("delete from u", "create publication p for table u");
        execute("insert into u values (2)");

        assertThat(changes()).containsExactly("I 2");
    }

    @Test
    void aDeletionWithoutAKeyCannotBeSentWithLaterWrites() {
        execute("drop publication p", "create table u (n int)", "insert into u values (1)");
        execute(
                "begin",
                "delete from u",
                "create publication p for table u",
                "insert into u values (2)");

        assertFails("commit", "0A000");
    }

    @Test
    void rowsArriveWithTheColumnsOfTheirTime() {
        execute("alter table t replica identity full");
        commit("update t set n = 0 where id = 1", "alter table t add more int default 5");
        commit(
                "delete from t where id = 2",
                "insert into t values (3, 'c')",
                "alter table t drop name");
        execute("insert into t values (4)");

        assertThat(changes())
                .containsExactly("U 1,a,10 to 1,a,0", "D 2,b,20,5", "I 3,c,-,5", "I 4,-,5");
    }

    @Test
    void aLaterColumnListRevealsNoEarlierValue() {
        execute("drop publication p", "create publication p for table t (id)");
        commit("insert into t values (3, 'secret')", "alter publication p set table t (id, name)");

        assertThat(changes()).containsExactly("I 3");
    }

    @Test
    void aMigrationThatReplacesAColumnArrivesAsItWasWritten() {
        commit(
                "update t set n = n + 1",
                "create type size as enum ('small')",
                "alter table t add size size",
                "update t set size = 'small'",
                "alter table t drop n",
                "alter table t rename size to n",
                "alter type size rename value 'small' to 'little'");

        assertThat(changes()).containsExactly("U 1,a,11,small", "U 2,b,21,small");
    }

    @Test
    void updatesKeepTheOrderOfAnIndexThatTheirTransactionDrops() {
        commit(
                "update t set name = 'c' where id = 2",
                "update t set name = 'b' where id = 1",
                "alter table t drop constraint t_name_key");

        assertThat(changes()).containsExactly("U 2,c,20", "U 1,b,10");
    }

    @Test
    void writesOnBothSidesOfAChangeArriveIfTheLaterSchemaLosesNothing() {
        commit(
                "update t set n = 0 where id = 1",
                "alter table t drop name, add more int",
                "update t set more = 5 where id = 2");

        assertThat(changes()).containsExactly("U 1,0,-", "U 2,20,5");
    }

    @Test
    void writesOnBothSidesOfAChangeAreRefusedIfNoSchemaFitsThemAll() {
        execute(
                "alter table t alter name set not null",
                "alter table t add other int not null default 0");
        execute("update t set other = id", "create unique index others on t (other)");
        for (List<String> statements :
                List.of(
                        List.of("insert into t values (3, 'c')", "alter table t drop n"),
                        List.of("update t set n = 0", "alter table t drop n"),
                        List.of("update t set id = id + 5", "alter table t drop n"),
                        List.of("update t set n = 0", "alter table t rename n to m"),
                        List.of("update t set other = -other", "drop index others"),
                        List.of(
                                "delete from t",
                                "alter table t replica identity using index others"),
                        List.of("delete from t", "alter schema public rename to former"))) {
            execute("begin", statements.getFirst(), statements.getLast());
            String table = statements.getLast().contains("former") ? "former.t" : "t";
            execute("insert into " + table + " (id, name, other) values (9, 'z', 9)");
            assertFails("commit", "0A000");
        }
    }

    @Test
    void aTruncationThatIsNotPublishedCannotEraseWrites() {
        execute("alter publication p set (publish = 'insert, update, delete')");
        execute("begin", "insert into t values (3)", "truncate t");

        assertFails("commit", "0A000");
    }

    @Test
    void aNewTableMayChangeAfterItsInsertsButNotTakeTheNameOfAnother() {
        commit(
                "create table draft (a int, b int)",
                "insert into draft values (1, 2)",
                "alter table draft drop b",
                "alter table draft rename to u");
        assertThat(changes()).containsExactly("I 1");

        execute(
                "begin",
                "create table copy (a int)",
                "insert into copy table u",
                "drop table u",
                "alter table copy rename to u");
        assertFails("commit", "0A000");
    }

    @Test
    void insertsNeedNoKey() {
        commit("insert into t values (3)", "alter table t replica identity nothing");

        assertThat(changes()).containsExactly("I 3,-,-");
    }

    @Test
    void anIndexNeedNotFitTheRowsFromBeforeItsTransaction() {
        commit("update t set name = id", "create unique index on t ((name::int))");

        assertThat(changes()).containsExactly("U 1,1,10", "U 2,2,20");
    }

    @Test
    void anIndexMayFailInAnyWayForTheRowsFromBeforeItsTransaction() {
        execute("create extension ltree", "update t set name = 'a/' || id, n = 2e8 + id");
        assertThat(changes()).hasSize(2);
        commit(
                "update t set name = replace(name, '/', '.'), n = id",
                "create unique index on t ((name::ltree))",
                "create unique index on t (repeat('x', n))");

        assertThat(changes()).containsExactly("U 1,a.1,1", "U 2,a.2,2");
    }

    @Test
    void updatesAreSplitIfARewriteRecreatesTheirConstraint() {
        commit(
                "alter table t drop constraint t_name_key",
                "alter table t alter n type text",
                "update t set name = chr(99 - id)",
                "alter table t add unique (name)");

        assertThat(changes()).containsExactly("D 1,-,-", "D 2,-,-", "I 1,b,10", "I 2,a,20");
    }

    @Test
    void aRewriteCannotHideATransientRow() {
        execute(
                "begin",
                "insert into t values (3)",
                "delete from t where id = 3",
                "alter table t alter n type text");

        assertFails("commit", "0A000");
    }

    @Test
    void aRewriteSendsOnlyWhatItsTransactionHasChanged() {
        execute("alter table t alter id type bigint");
        assertThat(changes()).isEmpty();

        execute(
                "begin",
                "delete from t where id = 1",
                "alter table t alter n type bigint",
                "update t set n = 21",
                "insert into t values (3)",
                "commit");
        assertThat(changes()).containsExactly("D 1,-,-", "U 2,b,21", "I 3,-,-");
    }

    @Test
    void aKeyThatIsAddedToEqualRowsSendsNothing() {
        execute("create table log as select n % 2 as odd, n from generate_series(4, 1, -1) n");
        assertThat(changes()).hasSize(4);

        execute(
                "alter table log alter odd type numeric(3, 1)",
                "alter table log add primary key (n)");
        assertThat(changes()).isEmpty();
    }

    @Test
    void aChangeOfTheSchemaCannotHideItsTransactionsWrites() {
        execute("create table log (n int)", "create publication few for table t where (id > 0)");
        for (List<String> statements :
                List.of(
                        List.of("delete from t", "drop table t cascade"),
                        List.of("truncate t", "alter publication few drop table t"),
                        List.of(
                                "delete from t",
                                "alter publication few set table t where (id > 9)"),
                        List.of(
                                "insert into log values (1)",
                                "alter table log alter n type text"))) {
            execute("begin", statements.getFirst(), statements.getLast());
            assertFails("commit", "0A000");
        }
        execute(
                "begin",
                "savepoint a",
                "delete from t",
                "rollback to a",
                "drop table t cascade",
                "commit");

        assertThat(changes()).isEmpty();
    }

    @Test
    void aRewriteThatConvertsTheKeySendsNothingAndAdmitsNoWrites() {
        execute(
                "alter table t alter id type int using id + 1000",
                "alter table t alter id type numeric(9, 2)",
                "alter table t alter id type uuid using md5(id::text)::uuid");
        assertThat(changes()).isEmpty();

        execute("begin", "update t set n = 0", "alter table t alter id type text using name");
        assertFails("commit", "0A000");
    }

    @Test
    void aKeyLastsIfItsConversionKeepsItsText() {
        execute("alter table t alter id type int using id + 1");
        commit(
                "update t set n = 0 where id = 2",
                "alter table t alter id type text using id::text");

        assertThat(changes()).containsExactly("U 2,a,0");
    }

    @Test
    void aConvertedKeyOfAPartitionSendsNothing() {
        execute(
                "alter publication p set (publish_via_partition_root = true)",
                "create table parts (id int, day int, primary key (id, day)) partition by range (day)",
                "create table low (day int not null, id int not null)",
                "alter table parts attach partition low for values from (0) to (10)",
                "insert into parts values (1, 2)",
                "alter table parts alter id type bigint using id + 1000");

        assertThat(changes()).containsExactly("I 1,2");
    }

    @Test
    void aRevocationStillCountsWhenItsTableIsGone() {
        execute(
                "create role reader replication",
                "grant select on t to reader",
                "update t set n = 0",
                "revoke select on t from reader",
                "drop table t",
                "set role reader");

        assertFails("select * from " + call("peek"), "42501");
    }

    @Test
    void aReaderNeedsTodaysRightsAndGetsNoDroppedColumn() {
        execute(
                "create role reader",
                "update t set n = 0 where id = 1",
                "alter table t drop name",
                "set role reader");
        assertFails("select * from " + call("peek"), "42501");
        execute("reset role", "alter role reader replication", "set role reader");
        assertFails("select * from " + call("peek"), "42501");
        execute(
                "reset role",
                "grant select on t to reader",
                "alter table t enable row level security",
                "set role reader");
        assertFails("select * from " + call("peek"), "42501");
        execute("reset role", "alter table t disable row level security", "set role reader");

        assertThat(changes()).containsExactly("U 1,0");
    }

    @Test
    void aDroppedColumnOfTheIdentityIsSentOrRefused() {
        execute(
                "create role early replication",
                "create role late replication",
                "grant select on t to early",
                "alter table t replica identity full",
                "delete from t where id = 1",
                "alter table t drop name",
                "grant select on t to late",
                "set role late");
        assertFails("select * from " + call("peek"), "42501");
        execute("set role early");

        assertThat(changes()).containsExactly("D 1,a,10");
    }

    @Test
    void aReaderGetsTheWholeIdentityWithWhichARowWasWritten() {
        execute(
                "create role reader replication",
                "grant select on t to reader",
                "alter table t replica identity full");
        commit(
                "delete from t where id = 1",
                "alter table t drop name",
                "alter table t replica identity default");
        execute("set role reader");

        assertThat(changes()).containsExactly("D 1,a,10");
    }

    @Test
    void aGrantRevealsNoColumnThatItsTransactionDrops() {
        String grant = "grant select on t to reader";
        execute("create role reader replication", "alter table t replica identity full");
        for (List<String> statements :
                List.of(
                        List.of("update t set id = id + 2", "alter table t drop name", grant),
                        List.of(grant, "delete from t", "alter table t drop n"))) {
            commit(statements.toArray(String[]::new));
            execute("set role reader");
            assertFails("select * from " + call("peek"), "42501");
            execute("reset role", "revoke select on t from reader");
            assertThat(changes()).isNotEmpty();
        }
    }

    @Test
    void aRevocationAfterTheWriteCountsWhenItsTableIsGone() {
        execute("create role reader replication", "grant select on t to reader");
        commit("update t set n = 0", "alter table t drop name", "revoke select on t from reader");
        execute("drop table t", "set role reader");

        assertFails("select * from " + call("peek"), "42501");
    }
}
