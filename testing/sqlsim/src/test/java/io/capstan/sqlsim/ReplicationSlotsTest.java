package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rules of slots and their streams, through the SQL functions. The workload `sql-replication`
/// adds faults.
@Tag("slow")
class ReplicationSlotsTest extends SlotCases {
    private static final String START =
            "START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', publication_names 'p')";

    private boolean hasStreamTimeout;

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
    void aPublicationWithoutDeletionsIsRefused() {
        execute(
                "select pg_drop_replication_slot('s')",
                "alter publication p set (publish = 'insert, update')",
                "select pg_create_logical_replication_slot('s', 'pgoutput')",
                "update t set n = 0");

        assertFails("select * from " + call("peek"), "0A000");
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
