package io.capstan.sql.session;

import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.ParsedStatement;
import io.capstan.sql.api.Portal;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlEngine;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.MemoryKvDatabase;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sql.type.TextFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One session on a database in memory. It runs SQL text as the simple query protocol does.
public final class TestDatabase {
    /// The outcome of a statement, with its values as text.
    public record Result(
            List<ResultColumn> columns, List<List<@Nullable String>> rows, String tag) {
        /// Each row like `1|a|NULL`.
        public List<String> lines() {
            return rows.stream()
                    .map(row ->
                            row.stream()
                                    .map(value -> value == null ? "NULL" : value)
                                    .collect(Collectors.joining("|")))
                    .toList();
        }
    }

    private record RealTime(Random random) implements Environment {
        @Override
        public long unixMicros() {
            return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
        }

        @Override
        public long randomLong() {
            return random.nextLong();
        }

        @Override
        public void sleep(long millis) {
            LockSupport.parkNanos(millis * 1_000_000);
        }
    }

    private final MemoryKvDatabase store;
    private final Environment environment;
    private final TestDirectory directory;
    private final Engine engine;
    private final TestClient client = new TestClient();
    private final SqlSession session;

    public TestDatabase() {
        this(new RealTime(new Random(1)));
    }

    public TestDatabase(Environment environment) {
        this(new MemoryKvDatabase(), environment, new TestDirectory(), "capstan");
    }

    private TestDatabase(
            MemoryKvDatabase store,
            Environment environment,
            TestDirectory directory,
            String database) {
        this(store, environment, directory, database, "capstan");
    }

    private TestDatabase(
            MemoryKvDatabase store,
            Environment environment,
            TestDirectory directory,
            String database,
            String user) {
        this(store, environment, directory, database, user, new Engine(environment));
    }

    private TestDatabase(
            MemoryKvDatabase store,
            Environment environment,
            TestDirectory directory,
            String database,
            String user,
            Engine engine) {
        this.directory = directory;
        this.store = store;
        this.environment = environment;
        this.engine = engine;
        this.session =
                engine.open(
                        store,
                        new OpenSessionRequest(user, database, Map.of(), directory.newProcessId()),
                        client,
                        Optional.empty(),
                        directory);
    }

    /// Another session on the same data. As on another node, it shares no cached catalog.
    public TestDatabase connect() {
        return connect("capstan");
    }

    public TestDatabase connect(String database) {
        return new TestDatabase(store, environment, directory, database);
    }

    public TestDatabase connectAtSameNode(String user) {
        return connectAtSameNode(user, "capstan");
    }

    public TestDatabase connectAtSameNode(String user, String database) {
        return new TestDatabase(store, environment, directory, database, user, engine);
    }

    public TestDatabase connectAs(String user) {
        return new TestDatabase(store, environment, directory, "capstan", user);
    }

    /// A session that the others do not see, as on a node that does not answer them.
    public TestDatabase connectUnlisted() {
        return new TestDatabase(store, environment, new TestDirectory(), "capstan");
    }

    public SqlEngine engine() {
        return (request, itsClient) -> engine.open(store, request, itsClient);
    }

    /// One run of the node's background job. Returns whether nothing is left.
    public boolean updateStatistics() {
        return updateStatistics(() -> {});
    }

    public boolean updateStatistics(Runnable betweenBatches) {
        return engine.updateStatistics(
                store,
                new WaitLimit() {
                    @Override
                    public void check() {}

                    @Override
                    public void batchEnded(long micros, int rows) {
                        betweenBatches.run();
                    }

                    @Override
                    public long lockTimeoutMillis() {
                        return 0;
                    }
                });
    }

    /// One round of the node's watch over index builds.
    public void continueIndexBuilds() {
        engine.continueIndexBuilds(
                store, Optional.empty(), directory, directory::newProcessId, Duration.ZERO);
    }

    public void refreshNode() {
        engine.newRefresh(store).runRound();
    }

    public SqlSession session() {
        return session;
    }

    public MemoryKvDatabase store() {
        return store;
    }

    public List<String> log() {
        return directory.log;
    }

    public TestClient client() {
        return client;
    }

    public List<Notice> notices() {
        return client.notices;
    }

    /// Runs the statements, and returns the result of the last one.
    public Result execute(String sql) {
        return untilSync(() -> {
            var result = new Result(List.of(), List.of(), "");
            for (Iterator<ParsedStatement> rest = session.parse(sql).iterator(); rest.hasNext(); )
                result = run(rest.next().prepareOnce(), !rest.hasNext());
            return result;
        });
    }

    public Result execute(PreparedStatement statement, @Nullable Object... parameters) {
        return untilSync(() -> run(statement, true, parameters));
    }

    public PreparedStatement prepare(String sql) {
        return untilSync(() -> session.parse(sql).getFirst().prepare(List.of()));
    }

    /// The rows of the last statement, each like `1|a|NULL`.
    public List<String> rows(String sql) {
        return execute(sql).lines();
    }

    public SqlException error(String sql) {
        try {
            throw new AssertionError(sql + " succeeded with " + execute(sql));
        } catch (SqlException error) {
            return error;
        }
    }

    /// The command tag, or the SQLSTATE if the statement fails.
    public String outcome(String sql) {
        try {
            return execute(sql).tag();
        } catch (SqlException error) {
            return error.code();
        }
    }

    /// Runs a statement on another thread, and returns once it waits for a lock.
    public CompletableFuture<String> blockedOutcome(String sql) {
        CompletableFuture<String> outcome =
                CompletableFuture.supplyAsync(
                        () -> outcome(sql), task -> Thread.ofPlatform().daemon().start(task));
        while (!store.hasWaiters()) {
            if (outcome.isDone())
                throw new AssertionError(sql + " did not wait: " + outcome.join());
            environment.sleep(1);
        }
        return outcome;
    }

    private <T> T untilSync(Supplier<T> work) {
        try {
            T result = work.get();
            session.sync();
            return result;
        } catch (RuntimeException failure) {
            session.fail();
            throw failure;
        }
    }

    private Result run(PreparedStatement statement, boolean last, @Nullable Object... parameters) {
        Portal portal = statement.bind(parameters);
        if (last) portal.markLastBeforeSync();
        @Nullable Object[] row = portal.next();
        List<ResultColumn> columns = statement.columns().orElse(List.of());
        List<List<@Nullable String>> rows = new ArrayList<>();
        for (; row != null; row = portal.next()) {
            List<@Nullable String> texts = new ArrayList<>();
            for (ResultColumn column : columns) {
                Object value = row[texts.size()];
                texts.add(
                        value == null
                                ? null
                                : TextFormat.format(column.type(), value, session.typeContext()));
            }
            rows.add(texts);
        }
        return new Result(columns, rows, portal.commandTag());
    }
}
