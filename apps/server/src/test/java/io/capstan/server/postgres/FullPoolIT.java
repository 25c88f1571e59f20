package io.capstan.server.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with a single thread for statements, and so one in each reserve.
@Tag("slow")
class FullPoolIT {
    /// It is never short, so it needs a thread while it waits for the row.
    private static final String WAITS = "update t set n = n + 1 where id + 0 = 1";

    private static final String NEEDS_THREAD = "select count(*) from t";

    private static SingleNode node;
    private final List<RawClient> clients = new ArrayList<>();

    @BeforeAll
    static void startNode(@TempDir Path folder) throws IOException {
        node = new SingleNode(folder, 100, 1);
        try (var client = RawClient.connect(node.address())) {
            client.query("create table t (id int primary key, n int)");
            client.query("insert into t select g, 0 from generate_series(1, 9) g");
        }
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RawClient client : clients) client.close();
        awaitPool(0, 0);
    }

    @Test
    void idleSessionsHoldNoThread() throws IOException {
        connect().query("begin; update t set n = 0 where id = 2");
        RawClient cursor = connect();
        cursor.query("begin; declare c cursor for select id from t order by id; fetch 1 from c");
        RawClient portal = connect();
        portal.parse("", "select id from t order by id").bind("", "").execute("", 1);
        portal.message('H', "").readUntil('s');
        connect().raw("Q\0\0\1\0half a mess").send();
        awaitPool(0, 0);

        assertThat(cursor.query("fetch 1 from c")).contains("D:2");
        assertThat(portal.execute("", 1).sync()).isEqualTo("D:2 s Z:I");
    }

    @Test
    void aPipelineOfShortStatementsNeedsNoThread() throws IOException {
        RawClient client = connect();
        client.parse("s", "select id from t where id = $1")
                .bind("", "s", "1")
                .execute("", 0)
                .sync();
        start(connect(), "select pg_sleep(600)", 1, 0);

        for (int i = 0; i < 200; i++)
            client.bind("", "s", Integer.toString(1 + i % 9)).execute("", 0).message('S', "");
        for (int i = 0; i < 200; i++)
            assertThat(client.readUntil('Z')).isEqualTo("2 D:" + (1 + i % 9) + " C:SELECT 1 Z:I");
    }

    @Test
    void aCommitPassesAFullPoolAndAFullReserve() throws IOException {
        RawClient holder = lock(1);
        RawClient other = lock(2);
        RawClient first = connect();
        RawClient queued = connect();
        start(first, WAITS, 1, 0);
        start(other, WAITS + "; commit", 2, 0);
        start(queued, WAITS, 2, 1);

        assertThat(holder.run("commit").sync()).endsWith("C:COMMIT Z:I");
        for (RawClient waiter : List.of(first, other, queued))
            assertThat(waiter.readUntil('Z')).contains("C:UPDATE 1");
    }

    @Test
    void aTransactionWithoutLocksGetsNoReservedThread() throws IOException {
        RawClient reader = connect();
        reader.query("begin; " + NEEDS_THREAD);
        RawClient holder = lock(1);
        start(connect(), WAITS, 1, 0);
        start(reader, WAITS, 1, 1);

        holder.query("rollback");
        assertThat(reader.readUntil('Z')).isEqualTo("C:UPDATE 1 Z:T");
    }

    @Test
    void theHolderOfALockGetsAThreadEvenIfAnotherMustFail() throws IOException {
        RawClient holder = lock(1);
        RawClient other = lock(2);
        start(connect(), WAITS, 1, 0);
        assertThat(holder.query(NEEDS_THREAD)).contains("D:9");
        start(other, WAITS, 2, 0);

        assertThat(holder.query(NEEDS_THREAD)).contains("D:9");
        assertThat(other.readUntil('Z')).isEqualTo("E:53000 Z:E");
    }

    @Test
    void aStatementWithoutAThreadCanBeCancelledTimedOutAndTerminated() throws IOException {
        RawClient queued = connect();
        RawClient impatient = connect();
        impatient.query("set statement_timeout = 100");
        lock(1);
        start(connect(), WAITS, 1, 0);
        RawClient operator = connect();
        long pid = queued.key() >> 32;

        assertThat(impatient.query(NEEDS_THREAD)).isEqualTo("E:57014 Z:I");
        start(queued, NEEDS_THREAD, 1, 1);
        RawClient.cancel(node.address(), queued.key());
        assertThat(queued.readUntil('Z')).isEqualTo("E:57014 Z:I");
        start(queued, NEEDS_THREAD, 1, 1);
        operator.query("select pg_cancel_backend(" + pid + ")");
        assertThat(queued.readUntil('Z')).isEqualTo("E:57014 Z:I");
        start(queued, NEEDS_THREAD, 1, 1);
        operator.query("select pg_terminate_backend(" + pid + ")");
        assertThat(queued.readUntil('Z')).isEqualTo("E:57P01 closed");
    }

    @Test
    void aHolderThatLeavesOrIdlesTooLongLosesItsLockInAFullPool() throws IOException {
        RawClient waiter = connect();
        RawClient leaves = lock(1);
        start(waiter, WAITS, 1, 0);
        leaves.close();
        assertThat(waiter.readUntil('Z')).contains("C:UPDATE 1");

        RawClient idles = lock(1);
        idles.query("set idle_in_transaction_session_timeout = 300");
        assertThat(waiter.query(WAITS)).contains("C:UPDATE 1");
        assertThat(idles.readUntil('Z')).isEqualTo("E:25P03 closed");
    }

    private RawClient lock(int id) throws IOException {
        RawClient client = connect();
        assertThat(client.query("begin; update t set n = 0 where id = " + id)).endsWith("Z:T");
        return client;
    }

    private static void start(RawClient client, String sql, int busy, int queued)
            throws IOException {
        client.sendQuery(sql).send();
        awaitPool(busy, queued);
    }

    private static void awaitPool(int busy, int queued) {
        long until = System.nanoTime() + 30_000_000_000L;
        while (!pool().equals(List.of(busy, queued)) && System.nanoTime() < until)
            LockSupport.parkNanos(20_000_000);
        assertThat(System.nanoTime()).as("busy and queued: %s", pool()).isLessThan(until);
    }

    private static List<Integer> pool() {
        return List.of(
                node.gauge("capstan_sql_threads_busy"),
                node.gauge("capstan_sql_statements_queued"));
    }

    private RawClient connect() throws IOException {
        clients.add(RawClient.connect(node.address()));
        return clients.getLast();
    }
}
