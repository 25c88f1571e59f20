package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.BeforeAll;

/// Bulk loads, index builds and restores on three nodes.
final class SqlLoadsIT extends LiveFixture {
    private static final int ROWS = scaled(20_000, 200_000);

    private ClusterNode leader;
    private SqlLogin own;
    private SqlLogin other;

    @BeforeAll
    void createTheTable() {
        found(3);
        n1.sql("create table t (k int primary key, v int, note text)");
        leader = leaderOf("sql.capstan");
        own = after(leader).sql();
        other = after(after(leader)).sql();
    }

    private void awaitRow(String query) {
        within(120, () -> assertThat(other.run(query)).as(query).isNotEmpty());
    }

    private static void assertSound(SqlLogin login) {
        assertThat(login.number("select count(*) from t where k > 0")).isEqualTo(ROWS);
        assertThat(login.run("check database")).isEmpty();
    }

    @Step(1)
    void aCopySurvivesASplitAndTheDeathOfItsLeader() {
        SqlSession session = own.open();
        session.run("begin", "truncate t");
        session.copyIn(
                "copy t from stdin",
                ROWS,
                n -> {
                    if (n == ROWS / 2) splitAndKillTheLeader();
                    int key = n <= ROWS / 2 ? n : ROWS + ROWS / 2 + 1 - n;
                    return key + "\t" + key + "\tup, and then down";
                });
        session.run("commit");
        start(leader);
    }

    private void splitAndKillTheLeader() {
        awaitRow("select command from pg_stat_progress_copy where tuples_processed > " + ROWS / 4);
        capstan.succeeds("shard split", shardsOf("sql.capstan").getFirst());
        kill(leader);
    }

    @Step(2)
    void concurrentIndexBuildsWaitForTransactionsAndFailNoWriter() {
        SqlSession open = other.open();
        open.run("begin", "insert into t values (0, 0)");
        List<Load> writers = List.of(startWriter(), startWriter());
        var build = inBackground(() -> own.run("create unique index concurrently by_v on t (v)"));
        awaitRow("select phase from pg_stat_progress_create_index where current_locker_pid > 0");
        assertThat(other.run("select indisvalid from pg_index where indexrelid = 'by_v'::regclass"))
                .isEqualTo("f");
        open.run("commit");
        build.join();
        own.run(
                "reindex index concurrently by_v",
                "create index concurrently few on t (abs(v)) where k < 100",
                "drop index concurrently few");
        writers.forEach(Load::stop);
        assertSound(own);
    }

    private Load startWriter() {
        SqlSession session = other.open();
        return repeat(
                scaled(100, 0),
                _ -> {
                    session.run(
                            "begin",
                            "update t set v = -v where k = "
                                    + ThreadLocalRandom.current().nextInt(1, ROWS + 1));
                    letPass(20);
                    session.run("commit");
                });
    }

    @Step(3)
    void aKilledRestoreIsContinued() {
        n1.succeeds("backup create", file("backup"));
        String restore = "backup restore --rename sql.capstan=sql.copy";
        RunningCommand slow =
                capstan.command(restore, file("backup"), "--rate", scaled(2000, 5000)).spawn();
        within(
                120,
                () ->
                        assertThat(
                                        n1.output("kv scan --table sql.copy --limit 2000 --json")
                                                .lines()
                                                .count())
                                .isGreaterThan(1000));
        assertThat(slow.isRunning()).isTrue();
        slow.kill();
        n2.succeeds(restore, file("backup"));
        assertSound(n3.sql().in("copy"));
    }

    @Step(4)
    void tablesOfEveryProtocolTakeAnImport() {
        int rows = scaled(500, 5000);
        for (String protocol :
                List.of(
                        "raft",
                        "paxos",
                        "primary_backup",
                        "quorum --conflict lww",
                        "multi_primary --conflict lww"))
            createTable(firstMatch("\\w+", protocol), "--shards 3 --replication " + protocol)
                    .importOf(Rows.text(rows), n1, "")
                    .start()
                    .succeeds()
                    .contains("acknowledged " + rows + ",");
    }
}
