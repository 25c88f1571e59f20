package io.capstan.sqlsim;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.node.actor.HostObserver;
import io.capstan.sim.network.LinkProfile;
import io.capstan.sim.world.World;
import io.capstan.sim.world.WorldObserver;
import io.capstan.sim.world.WorldOptions;
import io.capstan.sql.layout.SchemaLeaseRows;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Three simulated nodes without faults, and SQL sessions on them.
abstract class SimulatedSqlCases {
    static final long SECOND_NANOS = 1_000_000_000L;

    /// How many requests the replicas of each node have taken.
    final long[] requestsAt = new long[places() + 1];

    private final long[] servedAt = new long[places() + 1];

    private final WorldObserver observer =
            new WorldObserver() {
                @Override
                public HostObserver hostObserver(int place) {
                    return new HostObserver() {
                        @Override
                        public void replicaAsked(ShardId shard) {
                            asked(shard);
                            requestsAt[place]++;
                        }

                        @Override
                        public void requestAnswered(
                                Request request, NodeOutcome outcome, long begunNanos) {
                            sentBySql(request.operation());
                            if (outcome instanceof Outcome.Done done)
                                answered(request.operation(), done.result());
                        }
                    };
                }

                @Override
                public int takeHandledRequests(int place) {
                    long handled = requestsAt[place] - servedAt[place];
                    servedAt[place] = requestsAt[place];
                    return (int) handled;
                }

                @Override
                public void delivered(int fromPlace, int toPlace, NodeId from, Bytes frame) {}

                @Override
                public void eventOccurred(int place, String what) {}
            };

    final World world;
    private final List<SqlProcess> processes = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();

    SimulatedSqlCases() {
        this(1);
    }

    SimulatedSqlCases(long seed) {
        world =
                new World(
                        new WorldOptions(
                                seed,
                                places(),
                                3,
                                LinkProfile.RELIABLE,
                                ReplicationOptions.DEFAULT,
                                1 << 20,
                                Duration.ofMillis(1_500),
                                new LogOptions(
                                        1 << 20, 8, 16_384, 1 << 20, 1 << 20, 16L << 20, 1L << 30),
                                250),
                        observer,
                        3);
    }

    /// Those after the third are empty.
    int places() {
        return 3;
    }

    @BeforeEach
    void startNodes() {
        world.useNewestVersion();
        startWorld();
    }

    /// Called alone, it leaves the cluster at version 1.
    void startWorld() {
        for (int place = 1; place <= 3; place++) world.startNode(place, "n" + place);
        pass(10);
    }

    @AfterEach
    void endThreads() {
        processes.forEach(SqlProcess::end);
    }

    /// A node has answered a request of the SQL engine.
    void sentBySql(NodeOperation operation) {}

    /// The same for one that was carried out.
    void answered(NodeOperation operation, Result result) {}

    /// A replica on any node has taken a request.
    void asked(ShardId shard) {}

    SqlProcess startProcess(int place) {
        return startProcess(place, 0);
    }

    SqlProcess startProcess(int place, int start) {
        var process =
                new SqlProcess(
                        world,
                        world.node(place),
                        places() + Math.min(place, 3),
                        new Randomness(place + 100L * start),
                        true,
                        failures::add);
        processes.add(process);
        return process;
    }

    SqlConnection connect(int place) {
        return connectAgain(place, 0);
    }

    /// Each `start` of a node has other random numbers.
    SqlConnection connectAgain(int place, int start) {
        SqlProcess process = startProcess(place, start);
        return on(
                process,
                () ->
                        new SqlConnection(process, "capstan", place, false, _ -> {})
                                .offeringOnLoop());
    }

    /// The numbers that the last statement returns.
    List<Long> run(SqlConnection connection, String... statements) {
        return on(
                        connection.process(),
                        () -> Stream.of(statements).map(sql -> connection.execute(sql)).toList())
                .getLast()
                .numbers();
    }

    <T> T on(SqlProcess process, Supplier<T> work) {
        List<T> result = new ArrayList<>();
        process.startThread(0, () -> result.add(work.get()), () -> {});
        world.runUntil(() -> result.size() + failures.size() > 0, 60 * SECOND_NANOS);
        if (!failures.isEmpty()) throw (RuntimeException) failures.removeFirst();
        return result.getFirst();
    }

    void raiseVersion(SqlProcess process, int version) {
        on(
                process,
                () -> {
                    process.client().raiseVersion(version);
                    return true;
                });
        pass(5);
    }

    void pass(int seconds) {
        world.runFor(seconds * SECOND_NANOS);
    }

    /// Stops the session's process until its leases have run out.
    void loseLocks(SqlConnection connection) {
        connection.process().pause(3 * SECOND_NANOS);
        pass(3);
    }

    /// Whether it stores or renews a node's lease on the catalog.
    static boolean concernsLease(NodeOperation operation) {
        if (operation instanceof CommitRequest commit)
            return commit.tables().stream()
                    .flatMap(part -> part.rows().writes().stream())
                    .anyMatch(write -> SchemaLeaseRows.isOne(write.key()));
        return operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Keys(List<Bytes> keys)
                && keys.stream().anyMatch(SchemaLeaseRows::isOne);
    }

    /// Whether it asks for a table lock, as a node does now and then for all its writers.
    static boolean locksTable(NodeOperation operation) {
        return operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Keys(List<Bytes> keys)
                && keys.stream()
                        .allMatch(key ->
                                key.startsWith(StoredCatalog.PREFIX.concat(Bytes.utf8("k"))));
    }
}
