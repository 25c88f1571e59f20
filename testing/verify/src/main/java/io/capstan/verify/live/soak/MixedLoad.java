package io.capstan.verify.live.soak;

import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.policy.AccessMode;
import io.capstan.verify.live.wire.Frontend;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.live.wire.WireSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Clients of SQL, the native port, CQL, DynamoDB and etcd, each with a thread and one request at a
/// time. The SQL table `accounts (id, balance, note)` must exist, with ids from 1 and balances of
/// 0.
public final class MixedLoad {
    private static final int SQL_CLIENTS = 9;
    private static final int CLIENTS_PER_OTHER_PORT = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(200);

    /// So the clients return to a node that was away, and leaks of connections show.
    private static final int STEPS_PER_CONNECTION = 5_000;

    /// A client that is further behind its rate than this skips the older steps.
    private static final Duration MAX_BACKLOG = Duration.ofSeconds(5);

    private final Map<Frontend, List<Address>> ports;
    private final int accounts;
    private final Consumer<String> onFailure;
    private final Map<String, List<LoadClient>> clients = new LinkedHashMap<>();
    private final Map<String, LongAdder> steps = new LinkedHashMap<>();
    private final Map<String, Long> nanosPerStep = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopped;
    private volatile @Nullable RuntimeException violation;

    /// Creates its other tables. `onFailure` hears of each request that fails, on any thread.
    public MixedLoad(
            CapstanClient client,
            Map<Frontend, List<Address>> ports,
            int accounts,
            Consumer<String> onFailure) {
        this.ports = ports;
        this.accounts = accounts;
        this.onFailure = onFailure;
        try (SqlSession sql = sql(0, TIMEOUT).get()) {
            BankClient.createTables(sql, SQL_CLIENTS);
        }
        add("sql", SQL_CLIENTS, number -> new BankClient(sql(number, TIMEOUT), number, accounts));
        client.createTable("registers", Map.of());
        Table table = client.table("registers");
        add(
                "native",
                CLIENTS_PER_OTHER_PORT,
                number ->
                        new RegisterClient(
                                number,
                                key -> table.get(Bytes.utf8(key)).map(row -> row.value().utf8()),
                                (key, value) -> table.put(Bytes.utf8(key), Bytes.utf8(value)),
                                () -> {}));
        addGateway(Frontend.CQL, "QUORUM");
        addGateway(Frontend.DYNAMODB, "ConsistentRead");
        addGateway(Frontend.ETCD, AccessMode.DEFAULT);
    }

    private List<Address> nodes(Frontend frontend) {
        return Objects.requireNonNull(ports.get(frontend));
    }

    private RotatingSession<SqlSession> sql(int number, Duration timeout) {
        return new RotatingSession<>(
                nodes(Frontend.SQL),
                number,
                node -> new SqlSession(node, AccessMode.DEFAULT, timeout));
    }

    private void addGateway(Frontend frontend, String mode) {
        Function<Address, WireSession> connect =
                node -> WireSession.open(frontend, node, mode, TIMEOUT);
        try (WireSession first = connect.apply(nodes(frontend).getFirst())) {
            first.createTable(new TreeMap<>());
        }
        add(
                frontend.word(),
                CLIENTS_PER_OTHER_PORT,
                number -> {
                    var session = new RotatingSession<>(nodes(frontend), number, connect);
                    return new RegisterClient(
                            number,
                            key -> session.get().get(key),
                            (key, value) -> session.get().put(key, value),
                            session::close);
                });
    }

    private void add(String port, int count, IntFunction<LoadClient> client) {
        clients.put(port, IntStream.range(0, count).mapToObj(client).toList());
        steps.put(port, new LongAdder());
    }

    /// Each client waits for `pause` after each step.
    public void start(Duration pause) {
        clients.forEach((port, all) -> {
            for (LoadClient client : all)
                threads.add(
                        Thread.ofPlatform()
                                .daemon()
                                .name("load-" + port)
                                .start(() -> run(port, client, pause)));
        });
    }

    /// From now on, the clients of this port together take so many steps.
    void holdRate(String port, double stepsPerSecond) {
        int count = Objects.requireNonNull(clients.get(port)).size();
        nanosPerStep.put(port, (long) (count * 1e9 / stepsPerSecond));
    }

    private void run(String port, LoadClient client, Duration pause) {
        long due = System.nanoTime();
        LongAdder done = Objects.requireNonNull(steps.get(port));
        for (long step = 1; !isStopped; step++) {
            try {
                client.step();
                done.increment();
                if (step % STEPS_PER_CONNECTION == 0) client.disconnect();
                long now = System.nanoTime();
                due =
                        Math.max(due, now - MAX_BACKLOG.toNanos())
                                + nanosPerStep.getOrDefault(port, 0L);
                LockSupport.parkNanos(Math.max(pause.toNanos(), due - now));
            } catch (WireFailure | CapstanException failure) {
                onFailure.accept(port + ": " + failure.getMessage());
                client.disconnect();
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            } catch (RuntimeException wrong) {
                violation = new IllegalStateException(port + ": " + wrong.getMessage(), wrong);
                isStopped = true;
            }
        }
        client.disconnect();
    }

    /// The steps that have succeeded since the last call, by port. Throws after a wrong answer.
    public Map<String, Long> takeSteps() {
        requireNoViolation();
        Map<String, Long> taken = new LinkedHashMap<>();
        steps.forEach((port, done) -> taken.put(port, done.sumThenReset()));
        return taken;
    }

    private void requireNoViolation() {
        RuntimeException seen = violation;
        if (seen != null) throw seen;
    }

    public void stop() throws InterruptedException {
        isStopped = true;
        for (Thread thread : threads) thread.join();
    }

    /// After [#stop]. Throws unless every acknowledged write is there.
    public void verify() {
        requireNoViolation();
        clients.values().stream()
                .flatMap(List::stream)
                .forEach(client -> {
                    client.verify();
                    client.disconnect();
                });
        try (SqlSession sql = sql(0, SCAN_TIMEOUT).get()) {
            BankClient.verifyTotals(sql, accounts);
        }
    }
}
