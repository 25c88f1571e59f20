package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;

/// One secure cluster with a key-value table and a SQL table of every replication protocol.
final class ProtocolsIT extends LiveFixture {
    private static final Map<String, String> POLICIES =
            Map.of(
                    "raft",
                    "raft",
                    "paxos",
                    "paxos",
                    "sync",
                    "primary_backup --replicas 2 --min-in-sync 1",
                    "async",
                    "primary_backup --ack async",
                    "quorum",
                    "quorum --conflict lww",
                    "multi",
                    "multi_primary --conflict lww",
                    "pbft",
                    "pbft");
    private static final List<String> TABLES =
            List.of("raft", "paxos", "sync", "async", "quorum", "multi", "pbft");
    private static final List<String> LATER_PROTOCOLS =
            List.of("paxos", "sync", "async", "multi", "pbft");

    @BeforeAll
    void startFourNodes() {
        cluster.useCertificates();
        found(4);
    }

    /// SQL reads key-value tables too.
    private static void awaitRows(SqlLogin login, int count, List<String> tables) {
        for (String table : tables)
            within(
                    30,
                    () ->
                            assertThat(login.number("select count(*) from \"" + table + "\""))
                                    .as(table)
                                    .isEqualTo(count));
    }

    @Step(1)
    void allTablesTakeRowsAndGiveReceipts() {
        Path rows = Rows.of(200, n -> "v" + n).writeIn(cluster.folder());
        for (String table : TABLES) {
            n1.succeeds("table create --shards 2 --replication " + POLICIES.get(table), table)
                    .contains("survives");
            n2.succeeds("kv import --table", table, rows);
            n3.succeeds("kv put ann milk --ttl 1h --receipt --table", table).contains("answered=n");
        }
        awaitRows(n4.sql(), 201, TABLES);
        for (String table : LATER_PROTOCOLS)
            n4.succeeds("kv get ann --receipt --table", table)
                    .containsPattern("level=.*answered=n");
    }

    @Step(2)
    void refusalsNameWhatIsPossible() {
        n1.fails("table create t --replication pbft --replicas 3").contains("setting: replicas=4");
        n1.fails("table alter sync --ack async").contains("setting: ack=sync");
        n1.fails("shard split pbft --at m").contains("CAP-1303");
        n1.sql()
                .fails(
                        "create table t (a int primary key) with (replication = 'primary_backup', ack = 'async', consistency = 'linearizable')")
                .contains("possible: consistency=");
    }

    @Step(3)
    void sqlCreatesATableOfEachProtocol() {
        n1.sql()
                .run(
                        "create table r (id int primary key, n int)",
                        "create table p (id int primary key, n int references r) with (replication = 'paxos')",
                        "create table s (id int primary key, n int unique) with (replication = 'primary_backup', replicas = 2, min_in_sync = 1)",
                        "create table d (tenant text, n int, primary key (tenant, n)) with (replication = 'paxos', partitioning = 'directory')",
                        "create table a (id int primary key, n int) with (replication = 'primary_backup', ack = 'async', shards = 1)",
                        "create table m (id int primary key, n int) with (replication = 'multi_primary', conflict = 'lww', shards = 1)",
                        "create table b (id int primary key, n int) with (replication = 'pbft', shards = 1)",
                        "create index on p (n)");
    }

    @Step(4)
    void transactionsSpanTheProtocolsThatHaveThem() {
        SqlSession session = n2.sql().open();
        session.run(
                "begin; insert into r values (1, 1); insert into p values (1, 1); insert into s values (1, 1); insert into d values ('x', 1); commit",
                "begin; delete from p; delete from s; rollback",
                "alter table p split at values (100)");
        for (String table : List.of("a", "m", "b"))
            session.run(
                    "insert into " + table + " values (1, 0)",
                    "update " + table + " set n = 1 where id = 1");
        assertThat(
                        n2.sql()
                                .number(
                                        "select r.n + p.n + s.n + a.n + m.n + b.n from r, p, s, a, m, b where p.n = 1 and s.n = 1"))
                .isEqualTo(6);
        n2.sql()
                .fails("begin; update b set n = 2 where id = 1; update a set n = 2 where id = 1")
                .contains("non-transactional");
        n2.sql().fails("create index on a (n)").contains("without isolation");
    }

    @Step(5)
    void tablesAreAlteredAndSplit() {
        SqlSession session = n1.sql().open();
        assertThat(session.noticesOf("alter table a set (ack = 'semi_sync')"))
                .containsPattern("new a: .*semi_sync");
        assertThat(session.noticesOf("alter table s set (replicas = 3)"))
                .containsPattern("new s: .*N=3");
        n1.succeeds("shard split sync --at m");
        for (String table : List.of("paxos", "async", "multi", "sql.capstan"))
            n1.succeeds("table alter --replicas 4", table).contains("N=4");
        n1.succeeds("table alter pbft --version-age 1h").contains("version_age");
    }

    @Step(6)
    void grantsHold() {
        createUserWithPassword("ann");
        n1.sql().run("grant select on paxos, sync, async, multi, pbft, p, s, a, m, b to ann");
        SqlLogin ann = n1.sql().as("ann");
        List<String> granted = List.of("p", "s", "a", "m", "b");
        awaitRows(ann, 201, LATER_PROTOCOLS);
        awaitRows(ann, 1, granted);
        ann.fails("select count(*) from d").contains("permission denied");
        for (String table : granted)
            ann.fails("delete from " + table + " where id = 1").contains("permission denied");
        for (String table : List.of("async", "multi"))
            n1.as("ann")
                    .fails("kv put ann tea --table", table)
                    .contains("lacks the privilege write");
    }

    @Step(7)
    void aBackupRestoresThemAll() {
        n1.succeeds("backup create", file("backups"));
        String renames =
                TABLES.stream()
                        .map(table -> " --rename " + table + "=" + table + "2")
                        .collect(Collectors.joining());
        n2.succeeds(
                "backup restore --rename sql.capstan=sql.copy" + renames,
                file("backups"),
                "--table",
                "sql.capstan," + String.join(",", TABLES));
        awaitRows(n3.sql(), 201, TABLES.stream().map(table -> table + "2").toList());
        assertThat(
                        n3.sql()
                                .in("copy")
                                .number(
                                        "select r.n + p.n + s.n + d.n + a.n + m.n + b.n from r, p, s, d, a, m, b"))
                .isEqualTo(7);
        n1.succeeds("table list").containsPattern("pbft2 .*replication=pbft");
        n1.succeeds("status").contains("may fail");
    }

    @Step(8)
    void aDeadNodeIsReplaced() {
        start(n5);
        kill(n4);
        for (String table : TABLES) n1.succeeds("kv put bob bread --deadline 30s --table", table);
        n1.succeeds("node replace n4 --with n5")
                .containsPattern("may have lost rows: async, .*multi");
        awaitRows(n5.sql(), 202, TABLES);
        awaitLeaders();
        n5.succeedsAsProcess("status").contains("may fail");
    }

    @Step(9)
    void oneSurvivorHasTheRowsOfTheTablesThatItHeld() {
        kill(n1, n2, n3, n5);
        offline.succeeds("recover --yes --data", n5.data()).contains("pbft becomes a raft table");
        start(n5);
        for (String table : List.of("paxos", "async", "pbft"))
            assertThat(n5.output("kv scan --deadline 30s --table", table)).hasLineCount(202);
        assertThat(n5.sql().run("update b set n = 2 where id = 1", "select n from b"))
                .isEqualTo("2");
    }
}
