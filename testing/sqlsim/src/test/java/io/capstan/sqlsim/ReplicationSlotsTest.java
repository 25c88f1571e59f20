package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.locality.Locality;
import io.capstan.core.wire.WireReader;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rules of slots and their streams, through the SQL functions. The workload `sql-replication`
/// adds faults.
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class ReplicationSlotsTest extends SimulatedSqlCases {
    private static final String START =
            "START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', publication_names 'p')";

    private SqlConnection sql;
    private boolean hasStreamTimeout;

    @Override
    @BeforeEach
    void startWorld() {
        world.setLocalities(place -> new Locality("", "z" + place));
        super.startWorld();
    }

    @BeforeEach
    void createSlot() {
        sql = connect(1);
        execute(
                "create table t (id int primary key, name text unique, n int)",
                "insert into t values (1, 'a', 10), (2, 'b', 20)",
                "create publication p for all tables",
                "select pg_create_logical_replication_slot('s', 'pgoutput')");
    }

    private List<List<String>> execute(String... statements) {
        List<List<String>> rows = List.of();
        for (String statement : statements)
            rows = on(sql.process(), () -> sql.execute(statement)).rows();
        return rows;
    }

    private void commit(String... statements) {
        execute("begin");
        execute(statements);
        execute("commit");
    }

    private void assertFails(String statement, String state) {
        assertThatThrownBy(() -> execute(statement))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        failure ->
                                assertThat(failure.code())
                                        .as(failure.getMessage())
                                        .isEqualTo(state));
    }

    private static String call(String verb) {
        return "pg_logical_slot_"
                + verb
                + "_binary_changes('s', null, null, 'proto_version', '1', 'publication_names', 'p')";
    }

    /// Such as `U 1,a,11`, where `-` is null.
    private List<String> changes() {
        List<String> changes = new ArrayList<>();
        for (List<String> row : execute("select encode(data, 'hex') from " + call("get"))) {
            var in = new WireReader(Bytes.wrap(HexFormat.of().parseHex(row.getFirst())));
            char kind = (char) in.u8();
            if (kind == 'T') changes.add("T " + in.i32() + (in.u8() == 2 ? " restart" : ""));
            else if ("IUD".indexOf(kind) >= 0) changes.add(kind + " " + tuples(in));
        }
        return changes;
    }

    private static String tuples(WireReader in) {
        var _ = in.i32();
        var tuples = new StringJoiner(" to ");
        while (in.remaining() > 0) {
            var values = new StringJoiner(",");
            for (int left = in.raw(3).at(2); left > 0; left--)
                values.add(in.u8() == 'n' ? "-" : in.raw(in.i32()).utf8());
            tuples.add(values.toString());
        }
        return tuples.toString();
    }

    @Test
    void aTransactionComesOnceWithItsDeletionsFirst() {
        execute(
                "begin",
                "insert into t values (0, 'c', 0)",
                "update t set n = 11 where id = 1",
                "delete from t where id = 2",
                "commit");

        assertThat(changes()).containsExactly("D 2,-,-", "U 1,a,11", "I 0,c,0");
        assertThat(changes()).isEmpty();
    }

    @Test
    void peekingThroughAnotherNodeRepeatsThePositions() {
        execute("update t set n = n + 1", "select pg_sleep(1)", "delete from t");
        List<List<String>> first = execute("select * from " + call("peek"));
        sql = connect(2);

        assertThat(execute("select * from " + call("peek"))).hasSize(9).isEqualTo(first);
    }

    @Test
    void anUpdateFollowsTheOneThatReleasesItsUniqueValue() {
        execute("insert into t values (3, 'c', 30)", "update t set name = name || name");
        assertThat(changes()).containsExactly("I 3,c,30", "U 1,aa,10", "U 2,bb,20", "U 3,cc,30");

        commit(
                "update t set name = 'dd' where id = 3",
                "update t set name = 'cc' where id = 2",
                "update t set name = 'bb' where id = 1");
        assertThat(changes()).containsExactly("U 3,dd,30", "U 2,cc,20", "U 1,bb,10");
    }

    @Test
    void aSwapSplitsOneUpdateUnlessItsConstraintIsDeferrable() {
        commit("update t set name = null", "update t set name = chr(99 - id)");
        assertThat(changes()).containsExactly("D 1,-,-", "U 2,a,20", "I 1,b,10");

        execute("alter table t add unique (n) deferrable", "update t set n = 30 - n");
        assertThat(changes()).containsExactly("U 1,b,20", "U 2,a,10");
    }

    @Test
    void expressionsAndConditionsOfUniqueIndexesDecideTheOrder() {
        execute(
                "create type state as enum ('open', 'closed')",
                "create table u (id int primary key, name varchar(9), state state)",
                "create unique index on u (lower(name)) where state = 'open'",
                "insert into u values (1, 'A', 'closed'), (2, 'a', 'open')");
        assertThat(changes()).hasSize(2);

        commit(
                "update u set state = 'closed' where id = 2",
                "update u set state = 'open' where id = 1");
        assertThat(changes()).containsExactly("U 2,a,closed", "U 1,A,open");
    }

    @Test
    void updatesAreSplitIfOnlyAUsersFunctionKnowsTheirUniqueValues() {
        execute(
                "create function half(int) returns int immutable language sql as 'select $1 / 2'",
                "create unique index on t (half(n))",
                "update t set n = 12 where id = 1",
                "update t set name = name || name",
                "update t set n = n + 2");

        assertThat(changes())
                .containsExactly(
                        "U 1,a,12",
                        "U 1,aa,12",
                        "U 2,bb,20",
                        "D 1,-,-",
                        "D 2,-,-",
                        "I 1,aa,14",
                        "I 2,bb,22");
    }

    @Test
    void updatesAreSplitOnlyWithinAGroupOfAnExclusionConstraint() {
        execute(
                "create extension btree_gist",
                "create table stays (id int primary key, room int, days int4range, exclude using gist (room with =, days with &&))",
                "insert into stays values (1, 1, '[1,2)'), (2, 1, '[2,3)'), (3, 2, '[1,2)')");
        assertThat(changes()).hasSize(3);

        execute("update stays set days = int4range(upper(days), upper(days) + 1)");
        assertThat(changes())
                .containsExactly("D 1,-,-", "D 2,-,-", "U 3,2,[2,3)", "I 1,1,[2,3)", "I 2,1,[3,4)");
    }

    @Test
    void aLongChainOfUniqueValuesIsOrderedOnDisk() {
        execute(
                "create table list (id int primary key, place int unique)",
                "insert into list select n, n from generate_series(1, 5000) n");
        assertThat(changes()).hasSize(5000);

        commit("update list set place = -place", "update list set place = 1 - place");
        assertThat(changes())
                .hasSize(5000)
                .allMatch(change -> change.startsWith("U"))
                .startsWith("U 5000,5001")
                .endsWith("U 1,2");
    }

    @Test
    void aRowThatItsTransactionInsertsAndDeletesArrives() {
        commit(
                "insert into t values (9, 'c', 1)",
                "delete from t where id = 9",
                "insert into t values (8, 'c', 2)",
                "update t set n = 0 where id = 1",
                "delete from t where id <> 2",
                "savepoint a",
                "insert into t values (7)",
                "delete from t where id = 7",
                "rollback to a",
                "insert into t values (9, 'c', 3)");

        assertThat(changes())
                .containsExactly("D 1,-,-", "I 9,c,1", "D 9,-,-", "I 8,c,2", "D 8,-,-", "I 9,c,3");
    }

    @Test
    void suchARowArrivesWithItsLargeValuesAfterStagingAndAfterTheAgeOfVersions() {
        execute("create table outbox (id int primary key, body text) with (version_age = '2s')");
        commit(
                "set local capstan.staging_threshold = 2",
                "set local capstan.chunk_threshold = '8kB'",
                "insert into outbox select n, repeat('x', 30000 * n) from generate_series(1, 5) n",
                "delete from outbox");
        pass(120);
        execute("vacuum");

        assertThat(changes()).hasSize(10).endsWith("I 5," + "x".repeat(150_000), "D 5,-");
    }

    @Test
    void suchARowFindsItsUniqueValueFree() {
        commit(
                "update t set name = 'c' where id = 1",
                "insert into t values (3, 'a')",
                "delete from t where id = 3");

        assertThat(changes()).containsExactly("D 1,-,-", "I 3,a,-", "D 3,-,-", "I 1,c,10");
    }

    @Test
    void suchARowFindsFreeWhatOnlyAUsersFunctionKnows() {
        execute(
                "create function half(int) returns int immutable language sql as 'select $1 / 2'",
                "create unique index on t (half(n))");
        commit(
                "update t set n = 50 where id = 1",
                "insert into t values (3, 'c', 10)",
                "delete from t where id = 3",
                "update t set n = 10 where id = 1");

        assertThat(changes()).containsExactly("D 1,-,-", "I 3,c,10", "D 3,-,-", "I 1,a,10");
    }

    @Test
    void suchARowOfARegionalTableArrivesThroughItsOwnShardsOrIsRefused() {
        String regional = "(id int primary key) with (leader_preference = 'zone=z1'";
        execute(
                "create table own " + regional + ")",
                "create table hashed " + regional + ", partitioning = 'hash', shards = 2)");
        commit("insert into own values (3)", "delete from own");
        assertThat(changes()).containsExactly("I 3", "D 3");

        execute("begin", "insert into hashed values (3)");
        assertFails("delete from hashed", "0A000");
    }

    @Test
    void suchARowArrivesWhileItsTableGainsAndLosesAPlacement() {
        execute("create table own (id int primary key) with (replicas = 3)");
        execute("alter table own set (leader_preference = 'zone=z1')");
        commit("insert into own values (3)", "delete from own");
        assertThat(changes()).containsExactly("I 3", "D 3");

        commit("insert into own values (4)", "delete from own");
        execute("alter table own reset (leader_preference)");
        commit("insert into own values (5)", "delete from own");
        assertThat(changes()).containsExactly("I 4", "D 4", "I 5", "D 5");

        execute("alter table own set (leader_preference = 'zone=z2')");
        commit("insert into own values (6)", "delete from own");
        assertThat(changes()).containsExactly("I 6", "D 6");
    }

    @Test
    void aPartitionThatIsTruncatedAloneCannotHideSuchARow() {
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
    void aReaderRunsNoCheckOfADomain() {
        execute(
                "create function loud(int) returns bool immutable language plpgsql as $$ begin if current_setting('application_name') = 'reader' then raise 'called'; end if; return true; end $$",
                "create domain checked as int check (loud(value))",
                "create unique index on t ((n::checked))",
                "update t set n = n + 1",
                "set application_name = reader");

        assertThat(changes()).containsExactly("U 1,a,11", "U 2,b,21");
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
    void aRewriteCannotHideSuchARow() {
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
    void aPartitionKeepsItsRowsAtAReaderThatWantsNoTruncations() {
        execute(
                "alter publication p set (publish = 'insert, update, delete', publish_via_partition_root)",
                "create table parts (id int primary key) partition by range (id)",
                "create table low partition of parts for values from (0) to (10)",
                "insert into parts values (1)");
        commit("truncate low", "insert into parts values (2)");

        assertThat(changes()).containsExactly("I 1", "I 2");
    }

    @Test
    void aTruncationRestartsTheSequencesOfOnlyThoseTablesThatAskedForIt() {
        execute("create table u (id serial)", "truncate u restart identity", "truncate u");
        commit("truncate u restart identity", "truncate t");

        assertThat(changes()).containsExactly("T 1 restart", "T 1", "T 2", "T 1 restart");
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
    void aPublicationWithoutDeletionsIsRefused() {
        execute("alter publication p set (publish = 'insert, update')", "update t set n = 0");

        assertFails("select * from " + call("peek"), "0A000");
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
    void tablesAreTruncatedTogetherBeforeTheirNewRows() {
        execute(
                "create table child (parent int references t)",
                "begin",
                "insert into t values (3)",
                "truncate t cascade",
                "insert into t values (4)",
                "commit");

        assertThat(changes()).containsExactly("T 2", "I 4,-,-");
    }

    @Test
    void aRowThatEntersOrLeavesTheFilterIsAnInsertOrADeletion() {
        execute(
                "alter table t replica identity full",
                "drop publication p",
                "create publication p for table t where (n > 15)");
        execute("update t set n = 30 - n", "update t set n = n + 1");

        assertThat(changes()).containsExactly("I 1,a,20", "D 2,b,20", "U 1,a,20 to 1,a,21");
    }

    @Test
    void partitionsComeWithTheColumnsOfTheirRoot() {
        execute(
                "create table parts (id int primary key, name text) partition by range (id)",
                "create table low (name text, id int not null)",
                "alter table parts attach partition low for values from (0) to (10)",
                "alter publication p set (publish_via_partition_root = true)",
                "insert into parts values (1, 'x')",
                "truncate low",
                "truncate parts");

        assertThat(changes()).containsExactly("I 1,x", "D 1,-", "T 1");
    }

    @Test
    void moreTablesThanHaveFeedsOfTheirOwnAllArrive() {
        for (int i = 0; i < 20; i++)
            execute("create table t" + i + " (id int primary key, n int unique)");
        for (int i = 0; i < 20; i++) execute("insert into t" + i + " values (1, 1)");

        assertThat(changes()).hasSize(20).containsOnly("I 1,1");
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
    void aSlotKeepsItsChangesBeyondTheAgeOfVersions() {
        execute(
                "create table brief (id int primary key, n int) with (version_age = '2s')",
                "insert into brief values (1, 1)",
                "update brief set n = 2",
                "drop table brief",
                "vacuum");
        pass(120);
        execute("vacuum");

        assertThat(changes()).containsExactly("I 1,1", "U 1,2");
    }

    @Test
    void aSlotKeepsItsDatabasesNameAndIsDroppedWithIt() {
        execute("create database shop");
        SqlConnection main = sql;
        sql =
                on(
                        main.process(),
                        () -> new SqlConnection(main.process(), "shop", 0, false, _ -> {}));
        execute(
                "select pg_drop_replication_slot('s')",
                "select pg_create_logical_replication_slot('s', 'pgoutput')");
        sql = main;

        assertFails("alter database shop rename to former", "55006");
        assertThat(execute("drop database shop", "select from pg_replication_slots")).isEmpty();
    }

    @Test
    void aTemporarySlotBelongsToItsSessionAndEndsWithIt() {
        sql.process().listAllSessions();
        SqlConnection owner =
                on(
                        sql.process(),
                        () -> new SqlConnection(sql.process(), "capstan", 0, false, _ -> {}));
        var _ =
                run(
                        owner,
                        "select count(*) from pg_create_logical_replication_slot('brief', 'pgoutput', true)");
        assertFails("select pg_drop_replication_slot('brief')", "55006");

        var _ =
                on(
                        sql.process(),
                        () -> {
                            owner.close();
                            return true;
                        });

        assertThat(execute("select slot_name from pg_replication_slots"))
                .containsExactly(List.of("s"));
    }

    @Test
    void advancingSkipsChangesAndNeverGoesBack() {
        execute(
                "delete from t where id = 1",
                "select pg_replication_slot_advance('s', 'FFFFFFFF/0')",
                "delete from t where id = 2");

        assertFails("select pg_replication_slot_advance('s', '0/1')", "55000");
        assertThat(changes()).containsExactly("D 2,-,-");
    }

    /// It says nothing, and runs `onMessage` for each message.
    private void streamTo(Runnable onMessage) {
        sql.replicateTo(
                new ReplicationChannel() {
                    @Override
                    public void begin(long timeoutMillis) {
                        hasStreamTimeout = true;
                    }

                    @Override
                    public void send(Bytes message) {
                        onMessage.run();
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public @Nullable Bytes poll() {
                        return null;
                    }

                    @Override
                    public boolean isEndedByClient() {
                        return false;
                    }

                    @Override
                    public void end() {}

                    @Override
                    public void close() {
                        hasStreamTimeout = false;
                    }
                });
    }

    @Test
    void aConcurrentIndexBuildDoesNotWaitForAStream() {
        execute("set wal_sender_timeout = 0");
        streamTo(() -> {});
        SqlConnection reader = sql;
        reader.process().startThread(0, () -> reader.execute(START), () -> {});
        pass(2);
        sql = connect(2);
        sql.process().usePeers(() -> List.of(reader.process()));
        sql.process().listAllSessions();

        execute("create index concurrently on t (n)");

        assertThat(
                        execute(
                                "select xact_start is null from pg_stat_activity where query ^@ 'START'"))
                .containsExactly(List.of("true"));
    }

    @Test
    void aSilentReaderIsDisconnectedAndFreesItsSlot() {
        execute("set wal_sender_timeout = '3s'", "delete from t where id = 1");
        streamTo(() -> {});

        assertFails(START, "08006");
        assertThat(hasStreamTimeout).isFalse();
        sql = connect(2);
        assertThat(changes()).containsExactly("D 1,-,-");
    }

    @Test
    void aNodeThatIsCutOffEndsItsStreamAndRefusesReaders() {
        execute("set wal_sender_timeout = 0", "delete from t where id = 1");
        streamTo(() -> {
            for (int other = 2; other <= 3; other++) {
                world.network().cut(1, other, FaultKind.PARTITION);
                world.network().cut(other, 1, FaultKind.PARTITION);
            }
        });

        assertFails(START, "57P03");
        assertFails(START, "57P03");
        sql = connect(2);
        execute("delete from t where id = 2");
        assertThat(changes()).containsExactly("D 1,-,-", "D 2,-,-");
    }

    @Test
    void namesAndPluginsAreChecked() {
        assertFails("select pg_create_logical_replication_slot('s', 'pgoutput')", "42710");
        assertFails("select pg_create_logical_replication_slot('My slot', 'pgoutput')", "42602");
        assertFails("select pg_create_logical_replication_slot('other', 'wal2json')", "0A000");
        assertFails("select pg_drop_replication_slot('other')", "42704");
        execute("drop publication p");
        assertFails("select * from " + call("peek"), "42704");
    }
}
