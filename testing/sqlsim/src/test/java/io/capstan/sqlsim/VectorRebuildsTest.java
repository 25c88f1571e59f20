package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A vector index on three nodes, while its storage is replaced. It begins with one list.
@Tag("slow")
class VectorRebuildsTest extends SimulatedSqlCases {
    private static final int ROWS = 600;
    private static final String SEARCH = "select id from t order by e <-> '[77,77]' limit 2";
    private static final String INDEXES =
            "select count(*) from pg_class where relname like 'near%'";

    private List<SqlConnection> sessions = List.of();

    @BeforeEach
    void fill() {
        sessions = IntStream.rangeClosed(1, 3).mapToObj(place -> connectAgain(place, 1)).toList();
        for (SqlConnection own : sessions) {
            List<SqlProcess> peers =
                    sessions.stream()
                            .filter(other -> !other.equals(own))
                            .map(SqlConnection::process)
                            .toList();
            own.process().usePeers(() -> peers);
            own.process().listAllSessions();
            run(own, "set enable_seqscan = off", "set capstan.distributed_build_rows = 0");
        }
        run(
                sessions.getFirst(),
                "create extension vector",
                "create table t (id int primary key, e vector(2))",
                "create index near on t using hnsw (e vector_l2_ops)",
                "insert into t select i, array[i, i + 0.5] from generate_series(1, " + ROWS + ") i",
                "alter table t split at values (200), (400)",
                "analyze t");
        pass(5);
    }

    @Test
    void ofTheNodesThatFindItOutgrownOneRebuildsIt() {
        SqlConnection first = sessions.getFirst();
        for (SqlConnection session : sessions) assertThat(entriesRead(session)).isEqualTo(ROWS);
        sessions.forEach(this::watchBuilds);
        for (int i = 0; i < 100; i++) {
            world.runFor(SECOND_NANOS / 20);
            assertThat(run(first, INDEXES).getFirst()).isLessThanOrEqualTo(2);
        }
        assertRebuilt(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"near_autonew", "near_autoold"})
    void anotherNodeClearsUpAfterOneThatDiedDuringTheRebuild(String spare) {
        SqlConnection first = sessions.getFirst();
        SqlConnection second = sessions.getLast();
        assertThat(entriesRead(first)).isEqualTo(ROWS);
        watchBuilds(first);
        awaitIndex(spare);
        first.process().kill(true);
        pass(15);
        assertThat(run(second, INDEXES)).containsExactly(2L);

        assertThat(run(second, SEARCH)).containsExactly(77L, 76L);
        watchBuilds(second);
        pass(20);

        assertRebuilt(second);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reindex index concurrently near",
                "drop index near; create index near on t using hnsw (e vector_l2_ops)",
                "drop index near; create index concurrently near on t using hnsw (e vector_l2_ops)",
                "alter table t set (replication = paxos)",
                "alter table t set (replication = multi_primary); alter table t set (replication = raft)",
                "alter table t set (partitioning = 'hash', shards = 2)"
            })
    void theEntriesFitTheCentresOfTheirStorage(String statements) {
        run(sessions.getFirst(), "reindex index near");
        run(sessions.getFirst(), statements.split("; ", -1));
        SqlConnection other = sessions.getLast();
        run(other, "delete from t where id = 76");
        assertThat(run(other, SEARCH)).containsExactly(77L, 78L);
        assertThat(answer(other, "check table t")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 15, 30, 60, 120})
    void aRebuildFailsNoMigration(int afterMillis) {
        SqlConnection user = sessions.getLast();
        assertThat(entriesRead(sessions.getFirst())).isEqualTo(ROWS);
        watchBuilds(sessions.getFirst());
        world.runFor(afterMillis * SECOND_NANOS / 1000);
        run(user, "begin", "set local lock_timeout = '1s'", "update t set e = e where id = 1");
        pass(1);
        run(user, "alter table t add note text", "commit");
        pass(10);
        assertThat(run(user, INDEXES)).containsExactly(1L);
    }

    @Test
    void aRebuildFailsNoTransactionThatHasOnlyASnapshotSoFar() {
        SqlConnection user = sessions.getLast();
        assertThat(entriesRead(sessions.getFirst())).isEqualTo(ROWS);
        watchBuilds(sessions.getFirst());
        awaitIndex("near_autonew");
        run(user, "begin isolation level repeatable read", "select 1 from pg_class limit 1");
        pass(10);
        run(user, "update t set e = e where id = 1", "commit");
        pass(10);
        assertRebuilt(user);
    }

    @ParameterizedTest
    @CsvSource({"truncate t, 1", "alter table t alter id type text, 1", "drop index near, 0"})
    void aChangeOfTheTableDropsTheSpareIndexAndACopyLacksIt(String statement, long indexes) {
        SqlConnection user = sessions.getLast();
        assertThat(entriesRead(sessions.getFirst())).isEqualTo(ROWS);
        watchBuilds(sessions.getFirst());
        awaitIndex("near_autonew");
        sessions.getFirst().process().kill(true);
        pass(15);
        run(user, "create table u (like t including all)", statement);
        assertThat(run(user, INDEXES)).containsExactly(indexes);
        assertThat(run(user, "select count(*) from pg_indexes where tablename = 'u'"))
                .containsExactly(2L);
    }

    @Test
    void aCopyFillsATableThatWasEmptiedAfterItGotCentres() {
        SqlConnection first = sessions.getFirst();
        run(
                first,
                "create table u (like t)",
                "insert into u table t",
                "create index on u using hnsw (e vector_l2_ops)",
                "delete from u",
                "set capstan.staging_threshold = 2");
        var lines = IntStream.range(0, ROWS).mapToObj(id -> id + "\t[" + id + ",1]");
        on(first.process(), () -> first.copy("copy u from stdin", lines.iterator()));
        assertThat(run(first, "select id from u order by e <-> '[9,1]' limit 1"))
                .containsExactly(9L);
        assertThat(answer(first, "check table u")).isEmpty();
    }

    private void awaitIndex(String name) {
        String exists = "select 1 from pg_class where relname = '" + name + "'";
        for (int polls = 0; run(sessions.getFirst(), exists).isEmpty(); polls++) {
            assertThat(polls).isLessThan(2000);
            world.runFor(SECOND_NANOS / 200);
        }
    }

    private void watchBuilds(SqlConnection session) {
        SqlProcess process = session.process();
        process.startThread(0, () -> process.continueIndexBuilds(Duration.ZERO), () -> {});
    }

    private void assertRebuilt(SqlConnection session) {
        assertThat(run(session, INDEXES)).containsExactly(1L);
        assertThat(entriesRead(session)).isLessThan(ROWS / 2);
        assertThat(answer(session, "check table t")).isEmpty();
    }

    private int entriesRead(SqlConnection session) {
        String plan = answer(session, "explain analyze " + SEARCH).toString();
        return Integer.parseInt(plan.replaceAll("(?s).*Entries: (\\d+).*", "$1"));
    }

    private List<List<String>> answer(SqlConnection session, String query) {
        return on(session.process(), () -> session.execute(query)).rows();
    }
}
