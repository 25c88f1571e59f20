package io.capstan.acceptance.sql;

import static io.capstan.acceptance.sql.SqlCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Sessions beside each other on a real cluster, whose locks and snapshots differ in detail from
/// those of the engine's store in memory.
abstract class ConcurrencyCases {
    private static final int ROUNDS = Integer.getInteger("capstan.stress.transactions", 20);
    private static final List<String> WRITES =
            List.of(
                    "insert into p values (#, #) on conflict do nothing",
                    "insert into p values (#, #) on conflict (u) do update set id = excluded.id",
                    "update p set u = # where id = #",
                    "delete from p where u = #",
                    "insert into c select #, id, # from p order by id desc limit 1",
                    "insert into c values (#, #, #) on conflict (id) do update set p = excluded.p",
                    "update c set v = # where v >= #",
                    "savepoint s; delete from p; rollback to s");
    private static final List<String> SCHEMA_CHANGES =
            List.of(
                    "drop index by_v; create index by_v on c (v)",
                    "alter table p alter u type int using u",
                    "alter table c alter v type int using v",
                    "begin; create index on p (u); rollback",
                    "vacuum");
    private static final String VIOLATIONS =
            """
            (select 'orphan', p from c except select 'orphan', id from p)
            union all select 'duplicate', u + 0 from p group by 2 having count(*) > 1
            union all select 'index', 0 where array(select id from c where v >= 0 order by v, id)
                                           <> array(select id from c order by v + 0, id)
            """;

    private interface Work {
        void run(Connection connection, int number) throws SQLException;
    }

    private final SqlCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private Connection one;
    private Connection two;

    ConcurrencyCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void createSchema() throws SQLException {
        one = connect(0);
        two = connect(1);
        run(
                one,
                "create schema race; create table t (id int primary key, v int); create table log"
                        + " (v int)");
        run(one, "insert into t values (1, 0)");
    }

    @AfterEach
    void dropSchema() throws SQLException {
        two.close();
        run(one, "rollback");
        run(one, "drop schema race cascade");
        one.close();
        threads.close();
    }

    @Test
    void aStatementKeepsItsSnapshotWhileItWaitsForALock() throws Exception {
        run(one, "begin; update t set v = 1; insert into log values (1)");
        Future<String> update =
                blocked(two, "update t set v = v + 1 returning (v, (select count(*) from log))");
        run(one, "commit");
        assertThat(update.get()).isEqualTo("(2,0)");
    }

    @Test
    void aDeadlockInTheFirstStatementOfABlockIsNotReported() throws Exception {
        run(one, "insert into t values (2, 0)");
        run(one, "begin; update t set v = 1 where id = 2");
        run(two, "begin");
        Future<String> younger = blocked(two, "select v from t order by id for update");
        run(one, "update t set v = 1 where id = 1; commit");
        assertThat(younger.get()).isEqualTo("1,1");
    }

    @Test
    void anUpdateFollowsAChangedPrimaryKey() throws Exception {
        run(one, "begin; update t set id = 2");
        Future<String> update = blocked(two, "update t set v = 1 returning id");
        run(one, "commit");
        assertThat(update.get()).isEqualTo("2");
    }

    @Test
    void aTruncationWaitsOnlyForTransactionsThatUsedItsTable() throws SQLException {
        run(one, "begin isolation level serializable; update t set v = 1");
        run(two, "truncate log");
        assertThat(outcome(one, "commit")).isEmpty();
        run(one, "begin; table log; update t set v = 2");
        assertThat(outcome(two, "set lock_timeout = 100; truncate log")).isEqualTo("55P03");
        assertThat(outcome(one, "commit")).isEmpty();
    }

    @Test
    void aTruncationWaitsForASerializableReaderThatAlsoWrites() throws SQLException {
        run(one, "begin isolation level serializable; table log; update t set v = 2");
        assertThat(outcome(two, "set lock_timeout = 100; truncate log")).isEqualTo("55P03");
        assertThat(outcome(one, "commit")).isEmpty();
    }

    @Test
    void aWriteWithAnOutdatedDefinitionNeverCommits() throws SQLException {
        run(one, "begin; delete from log");
        run(two, "create unique index on t (v)");
        assertThat(outcome(one, "insert into t values (2, 0); commit")).isIn("40001", "23505");
    }

    @Test
    void aWaitForAnIndexFailsNoWriterOfAnotherTable() throws Exception {
        try (Connection third = connect(2)) {
            run(third, "begin; insert into log values (1)");
            run(one, "begin; create index on t (v)");
            Future<String> waiter = blocked(two, "insert into log values (2); update t set v = 1");
            run(one, "commit");
            waiter.get();
            assertThat(outcome(third, "commit")).isEmpty();
        }
    }

    @Test
    void aLoadDoesNotWaitForALockOfItsOwnTransaction() throws SQLException {
        run(
                one,
                "begin; set lock_timeout = '2s'; truncate t; select from t where id = 5 for"
                        + " update");
        run(one, "insert into t select generate_series(1, 4100); commit");
        assertThat(run(two, "select (count(*), (select max(id) from t)) from t"))
                .isEqualTo("(4100,4100)");
    }

    @Test
    void anAdvisoryLockPassesFromNodeToNode() throws Exception {
        run(one, "select pg_advisory_lock(1)");
        Future<String> waiter = blocked(two, "select pg_advisory_lock(1)");
        run(one, "update t set v = 1");
        run(one, "select pg_advisory_unlock(1)");
        waiter.get();
        assertThat(run(one, "select pg_try_advisory_lock(1)")).isEqualTo("f");
    }

    @Test
    void concurrentSessionsGetEachValueOfASequenceOnce() throws Exception {
        run(one, "create sequence s maxvalue 100");
        inParallel(
                12,
                (connection, _) -> {
                    for (int i = 0; i < 10; i++)
                        assertThat(outcome(connection, "insert into log values (nextval('s'))"))
                                .isIn("", "2200H");
                });
        assertThat(run(one, "select (count(*), count(distinct v)) from log"))
                .isEqualTo("(100,100)");
    }

    @Test
    void vacuumRemovesTheRowsAndShardsOfDroppedTablesOnly() throws SQLException {
        run(
                one,
                "create table gone as select 'dropped row'; create table hashed (id int) with"
                        + " (shards = 1)");
        String keyspace = "sql.capstan.table_" + run(one, "select 'hashed'::regclass::oid");
        try (CapstanClient client = cluster.javaClient()) {
            assertThat(countStored(client, "dropped row")).isOne();
            assertThat(client.table(keyspace)).isNotNull();
            run(one, "drop table gone, hashed");
            run(two, "vacuum");
            assertThat(countStored(client, "dropped row")).isZero();
            assertThatThrownBy(() -> client.table(keyspace)).hasMessageContaining(keyspace);
        }
        assertThat(run(one, "table t")).isEqualTo("1");
    }

    @Test
    void everySnapshotKeepsItsConstraintsAndIndexesAcrossShards() throws Exception {
        run(one, "create table p (id int primary key, u int unique) with (shards = 2)");
        run(
                one,
                "create table c (id int primary key, p int references p on delete cascade on update"
                        + " cascade, v int); create index by_v on c (v)");
        inParallel(4, ConcurrencyCases::writeAtRandom);
    }

    private static void writeAtRandom(Connection connection, int number) throws SQLException {
        var random = new Random(number);
        String level = List.of("read committed", "repeatable read", "serializable").get(number % 3);
        for (int i = 0; i < ROUNDS; i++) {
            String sql =
                    random.nextInt(15) == 0
                            ? pick(SCHEMA_CHANGES, random)
                            : "begin isolation level %s; %s; %s; commit"
                                    .formatted(level, pick(WRITES, random), pick(WRITES, random));
            assertThat(outcome(connection, sql))
                    .as(sql)
                    .isIn("", "23503", "23505", "40001", "40P01");
            run(connection, "rollback");
            assertThat(run(connection, VIOLATIONS)).isEmpty();
        }
    }

    private static String pick(List<String> statements, Random random) {
        return Pattern.compile("#")
                .matcher(statements.get(random.nextInt(statements.size())))
                .replaceAll(_ -> Integer.toString(random.nextInt(8)));
    }

    private static long countStored(CapstanClient client, String text) {
        var count = new AtomicLong();
        client.table("sql.capstan")
                .scan(
                        Bytes.EMPTY,
                        Bytes.EMPTY,
                        row -> {
                            if (row.value().utf8().contains(text)) count.incrementAndGet();
                        });
        return count.get();
    }

    private void inParallel(int sessions, Work work) throws Exception {
        List<Future<?>> running = new ArrayList<>();
        for (int i = 0; i < sessions; i++) {
            int number = i;
            running.add(
                    threads.submit(() -> {
                        try (Connection connection = connect(number % 3)) {
                            work.run(connection, number);
                        }
                        return number;
                    }));
        }
        for (Future<?> session : running) session.get();
    }

    /// Runs SQL on another thread, and returns once it waits for a lock.
    private Future<String> blocked(Connection connection, String sql) {
        Future<String> result = threads.submit(() -> run(connection, sql));
        try (CapstanClient client = cluster.javaClient()) {
            while (client.transactions().list().activities().stream()
                    .allMatch(found -> found.activity().blockers().isEmpty()))
                assertThat(result).isNotDone();
        }
        return result;
    }

    /// The SQLSTATE; empty after success.
    private static String outcome(Connection connection, String sql) {
        try {
            run(connection, sql);
            return "";
        } catch (SQLException failure) {
            return failure.getSQLState();
        }
    }

    private Connection connect(int node) throws SQLException {
        Connection connection = cluster.connect(node);
        run(connection, "set search_path = race");
        return connection;
    }
}
