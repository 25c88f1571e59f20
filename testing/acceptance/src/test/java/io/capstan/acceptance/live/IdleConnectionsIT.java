package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SqlSession;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;

/// Thousands of idle SQL connections, a tenth of them in a transaction with a cursor, on a node
/// with a heap of 1 GiB and default settings.
final class IdleConnectionsIT extends LiveFixture {
    private static final int CONNECTIONS = scaled(500, 5000);
    private static final int ACCOUNTS = scaled(5_000, 100_000);
    private static final int READERS = 16;
    private static final int ROUNDS = scaled(3, 5);

    private final List<SqlSession> idle = new ArrayList<>();
    private final List<SqlSession> inTransaction = new ArrayList<>();

    @BeforeAll
    void warmUp() {
        n1.useJvmOptions("-Xms1g", "-Xmx1g");
        found(1);
        new Bank(ACCOUNTS).create(n1.sql());
        connect();
        disconnect();
        microsPerSelect(scaled(2, 20));
    }

    private void connect() {
        for (int i = 0; i < CONNECTIONS; i++) {
            SqlSession session = n1.sql().open();
            boolean hasCursor = i % 10 == 0;
            session.run(
                    hasCursor
                            ? "begin; declare c cursor for select id from tellers; fetch 1 from c"
                            : "select balance from accounts where id = 1");
            (hasCursor ? inTransaction : idle).add(session);
        }
    }

    private Stream<SqlSession> sessions() {
        return Stream.concat(idle.stream(), inTransaction.stream());
    }

    private void disconnect() {
        sessions().forEach(SqlSession::abort);
        idle.clear();
        inTransaction.clear();
        within(
                60,
                () ->
                        assertThat(n1.metric("capstan_network_connections\\{.*port=\"sql\""))
                                .isZero());
    }

    /// The node's processor time for a point select.
    private double microsPerSelect(int seconds) {
        List<SqlSession> readers = Stream.generate(n1.sql()::open).limit(READERS).toList();
        long before = ProcessUsage.processorMillis(n1);
        List<Load> loads =
                readers.stream()
                        .map(reader ->
                                repeat(
                                        0,
                                        _ ->
                                                reader.prepared(
                                                        "select balance from accounts where id = ?",
                                                        ThreadLocalRandom.current()
                                                                        .nextInt(ACCOUNTS)
                                                                + 1)))
                        .toList();
        letPass(seconds * 1000L);
        int selects = loads.stream().mapToInt(Load::stop).sum();
        readers.forEach(SqlSession::close);
        return (ProcessUsage.processorMillis(n1) - before) * 1000.0 / selects;
    }

    @Step(1)
    void theyDoNotSlowTheOthers() {
        double[] alone = new double[ROUNDS];
        double[] crowded = new double[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            alone[round] = microsPerSelect(scaled(2, 5));
            connect();
            crowded[round] = microsPerSelect(scaled(2, 5));
            assertThat(n1.metric("capstan_sql_threads_busy")).isLessThanOrEqualTo(READERS);
            disconnect();
        }
        Arrays.sort(alone);
        Arrays.sort(crowded);
        System.out.printf(
                "a select takes %.1f µs alone, and %.1f µs beside them%n",
                alone[ROUNDS / 2], crowded[ROUNDS / 2]);
        assertThat(crowded[ROUNDS / 2]).isLessThan(1.25 * alone[ROUNDS / 2]);
    }

    @Step(2)
    void theyHoldNoThreads() {
        long before = liveHeapBytes();
        connect();
        assertThat(ProcessUsage.of(n1).threads()).isLessThan(200);
        System.out.printf(
                "a connection holds %d bytes of heap%n", (liveHeapBytes() - before) / CONNECTIONS);
    }

    private long liveHeapBytes() {
        ProcessBuilder jcmd =
                new ProcessBuilder(
                        Path.of(Release.JAVA).resolveSibling("jcmd").toString(),
                        Long.toString(n1.pid()),
                        "GC.class_histogram");
        return Long.parseLong(
                firstMatch(
                        "^Total +\\d+ +(\\d+)",
                        RunningCommand.inProcess(cluster, "jcmd", jcmd).output()));
    }

    @Step(3)
    void theHolderOfARowCommitsWhileMoreStatementsWaitThanThereAreThreads() {
        String update = "update branches set balance = balance + 1 where id + 0 = 1";
        SqlSession holder = idle.getLast();
        holder.run("begin", update);
        var waiters =
                idle.stream()
                        .limit(CONNECTIONS / 5)
                        .map(waiter -> inBackground(() -> waiter.run(update)))
                        .toList();
        letPass(3000);
        holder.run("commit");
        waiters.forEach(CompletableFuture::join);
        assertThat(n1.sql().number("select balance from branches")).isEqualTo(waiters.size() + 1);
        assertThat(n1.metric("jvm_threads_peak")).isLessThan(700);
    }

    @Step(4)
    void aNodeThatStopsTellsThemAll() {
        assertThat(n1.terminate()).isTrue();
        sessions().forEach(session -> session.fails("select 1").startsWith("57P01"));
        assertNoDefectIsLogged();
    }
}
