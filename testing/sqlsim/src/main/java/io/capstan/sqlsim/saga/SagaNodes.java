package io.capstan.sqlsim.saga;

import io.capstan.client.net.CapstanException;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.saga.engine.SagaEngine;
import io.capstan.saga.engine.SagasForSql;
import io.capstan.saga.engine.port.HttpCaller;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The first nodes of the cluster run sagas. This class starts and ends their engines as the nodes
/// start and crash.
final class SagaNodes {
    record Node(SqlProcess process, SagaEngine engine) {}

    private static final int SERVING_NODES = 3;
    private static final long WATCH_INTERVAL_NANOS = 20_000_000;
    private static final double STALL_CHANCE = 0.01;

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final HttpCaller service;
    private final SortedMap<Integer, Node> nodes = new TreeMap<>();
    private boolean closed;

    SagaNodes(ExternalWorkload.Run run, Randomness random, HttpCaller service) {
        this.run = run;
        this.random = random;
        this.service = service;
        world = run.world();
    }

    /// Follows the nodes from now on.
    void watch() {
        if (closed) return;
        for (int place = 1; place <= Math.min(SERVING_NODES, world.options().nodes()); place++) {
            Node node = nodes.get(place);
            if (node != null && node.process().isAlive()) continue;
            if (node != null) end(node);
            nodes.remove(place);
            if (world.node(place).isUp()) nodes.put(place, start(place));
        }
        nodes.forEach((place, node) -> node.engine().tablesChanged(world.node(place).tables()));
        world.scheduler().at(world.now() + WATCH_INTERVAL_NANOS, this::watch);
    }

    private Node start(int place) {
        var process =
                new SqlProcess(
                        world,
                        world.node(place),
                        world.options().nodes() + place,
                        new Randomness(random.nextLong()),
                        false,
                        this::reportDefect);
        var ports =
                new SagaPorts(
                        "n" + place,
                        task -> process.startThread(STALL_CHANCE, task, () -> {}),
                        service,
                        process::open,
                        _ -> new Permissions(List.of(Grant.EVERYTHING)));
        var engine = new SagaEngine(process.client(), ports);
        process.useSagas(new SagasForSql(engine));
        engine.start();
        return new Node(process, engine);
    }

    private static void end(Node node) {
        node.engine().close();
        node.process().end();
    }

    private void reportDefect(Throwable failure) {
        run.violations()
                .report(
                        ViolationCollector.DEFECT,
                        failure + " at " + Stream.of(failure.getStackTrace()).limit(8).toList());
    }

    /// Empty while all are down.
    Optional<Node> any() {
        List<Node> alive = nodes.values().stream().filter(it -> it.process().isAlive()).toList();
        return alive.isEmpty() ? Optional.empty() : Optional.of(random.pick(alive));
    }

    /// Runs the work on a thread of some node. `then` learns whether it returned true; it does not
    /// if the node dies or the cluster refuses.
    void onAny(Predicate<Node> work, Consumer<Boolean> then) {
        boolean[] succeeded = {false};
        Runnable report = () -> world.scheduler().at(world.now(), () -> then.accept(succeeded[0]));
        any().ifPresentOrElse(
                        node ->
                                node.process()
                                        .startThread(
                                                0, () -> succeeded[0] = test(work, node), report),
                        report);
    }

    private boolean test(Predicate<Node> work, Node node) {
        try {
            return work.test(node);
        } catch (CapstanException failure) {
            if (failure.code().filter(SagaNodes::blamesRequest).isPresent()) throw failure;
            world.logEvent(0, "a client gets: " + failure.getMessage());
        } catch (SqlException failure) {
            world.logEvent(0, "a client gets: " + failure.getMessage());
        }
        return false;
    }

    private static boolean blamesRequest(ErrorCode code) {
        return code == ErrorCode.INVALID_SAGA || code == ErrorCode.SAGA_EXISTS;
    }

    void close() {
        closed = true;
        nodes.values().forEach(SagaNodes::end);
        nodes.clear();
    }
}
