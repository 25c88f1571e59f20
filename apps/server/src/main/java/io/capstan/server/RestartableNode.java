package io.capstan.server;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.host.NodeExcluded;
import io.capstan.server.admin.ConsoleHandler;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.network.FaultyNetwork;
import io.capstan.server.port.store.StoreReopenRequired;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A node that can be paused, stopped and started again within its process, as the fault lab does.
/// Its owner does not notice this: [#ended] completes only when the node is closed or fails. It
/// also starts again by itself if its store must be repaired or opened again.
///
/// A stopped node keeps its admin port, where it learns that it should start again.
public final class RestartableNode implements AutoCloseable {
    /// What the node was last told to do.
    public enum State {
        RUNNING,
        /// Its loop takes no turns. Its connections stay open, and its clock goes on.
        PAUSED,
        /// It has closed its connections and files, without handing over its leaderships.
        STOPPED
    }

    /// Where the node listens for the clients of other databases.
    public record ClientPorts(
            InetSocketAddress sql, SortedMap<GatewayKind, InetSocketAddress> gateways) {}

    /// How long an excluded node still tells its clients to use other nodes, and saves why it ends.
    public static final Duration EXCLUDED_LINGER = Duration.ofSeconds(1);

    /// A node whose store is damaged more often than this within [#REPAIR_WINDOW] fails.
    private static final int MAX_REPAIRS = 5;

    private static final Duration REPAIR_WINDOW = Duration.ofMinutes(10);

    private final List<Long> repairsNanos = new ArrayList<>();
    private final Supplier<NodeRunner> launcher;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<NodeExcluded> excluded = new CompletableFuture<>();
    private volatile NodeRunner runner;
    private volatile State state = State.RUNNING;
    private volatile Optional<NodeRunner> stoppedRunner = Optional.empty();
    private volatile Optional<NodeRunner> readyRunner = Optional.empty();
    private volatile Optional<ClientPorts> ports = Optional.empty();
    private CompletableFuture<Void> resumed = new CompletableFuture<>();
    private Optional<ConsoleHandler> console = Optional.empty();
    private List<FaultyNetwork.LinkRule> linkRules = List.of();
    private volatile List<FaultyNetwork.LinkRule> lastingLinkRules = List.of();

    /// Launches the node. Call [#awaitReady] next.
    public RestartableNode(Supplier<NodeRunner> launcher) {
        this.launcher = launcher;
        runner = launch();
        watch(runner);
    }

    private NodeRunner launch() {
        while (true) {
            try {
                return launcher.get();
            } catch (KvStore.Damaged damage) {
                admitRepair(damage);
            }
        }
    }

    private void admitRepair(KvStore.Damaged damage) {
        long now = System.nanoTime();
        repairsNanos.removeIf(earlier -> now - earlier > REPAIR_WINDOW.toNanos());
        if (repairsNanos.size() == MAX_REPAIRS)
            throw new PortFailure(
                    damage.getMessage()
                            + ". "
                            + MAX_REPAIRS
                            + " repairs have not helped: move the data folder to a sound disk, or use capstan node replace",
                    damage);
        repairsNanos.add(now);
        System.getLogger("capstan.store")
                .log(
                        System.Logger.Level.ERROR,
                        "{0}; the node closes its ports, repairs the store and goes on",
                        damage.getMessage());
    }

    private static boolean needsRestart(Throwable failure) {
        return failure.getCause() instanceof KvStore.Damaged
                || failure.getCause() instanceof StoreReopenRequired;
    }

    private synchronized void restartAfter(NodeRunner failed, Throwable failure) {
        if (!runner.equals(failed) || state == State.STOPPED || ended.isDone()) return;
        readyRunner = Optional.empty();
        endIfFails(() -> {
            if (failure.getCause() instanceof KvStore.Damaged damage) admitRepair(damage);
            restart();
        });
    }

    private void watch(NodeRunner launched) {
        var _ = launched.excluded().thenAccept(excluded::complete);
        var _ =
                launched.ended()
                        .exceptionally(failure -> {
                            if (needsRestart(failure))
                                Thread.ofPlatform()
                                        .name("capstan-restart")
                                        .start(() -> restartAfter(launched, failure));
                            else ended.completeExceptionally(failure);
                            return null;
                        });
    }

    /// See [NodeRunner#awaitReady].
    public void awaitReady() {
        NodeRunner starting = runner;
        try {
            starting.awaitReady();
            ports =
                    Optional.of(
                            new ClientPorts(starting.sqlAddress(), starting.gatewayAddresses()));
            readyRunner = Optional.of(starting);
        } catch (CancellationException loopHasEnded) {
            if (!stoppedRunner.equals(Optional.of(starting))) throw loopHasEnded;
        } catch (CompletionException failure) {
            if (!needsRestart(failure)) throw failure;
            restartAfter(starting, failure);
            if (ended.isDone()) ended.join();
            else if (!runner.equals(starting)) awaitReady();
        }
    }

    /// The present run of the node, or the last one if it is stopped.
    public NodeRunner runner() {
        return runner;
    }

    /// Whether the present run has opened its ports for clients.
    public boolean isReady() {
        return readyRunner.equals(Optional.of(runner));
    }

    /// The ports of the last run that became ready.
    public Optional<ClientPorts> ports() {
        return ports;
    }

    public State state() {
        return state;
    }

    public synchronized void mountConsole(ConsoleHandler handler) {
        console = Optional.of(handler);
        runner.admin().mountConsole(handler);
    }

    /// Cuts or delays what this node sends to others, also after a restart.
    public synchronized void setLinkRules(List<FaultyNetwork.LinkRule> rules) {
        linkRules = rules;
        runner.links().setRules(Stream.concat(rules.stream(), lastingLinkRules.stream()).toList());
    }

    /// Rules for the links that [#setLinkRules] does not name.
    public synchronized void setLastingLinkRules(List<FaultyNetwork.LinkRule> rules) {
        lastingLinkRules = rules;
        setLinkRules(linkRules);
    }

    /// How long those rules hold back a frame to this address.
    public long lastingDelayNanos(String address) {
        return lastingLinkRules.stream()
                .filter(rule -> rule.address().equals(address))
                .mapToLong(FaultyNetwork.LinkRule::delayNanos)
                .sum();
    }

    public synchronized void changeTo(State wanted) {
        if (wanted == state || ended.isDone()) return;
        resumed.complete(null);
        if (state == State.STOPPED) restart();
        state = wanted;
        switch (wanted) {
            case RUNNING -> {}
            case PAUSED -> {
                resumed = new CompletableFuture<>();
                runner.pauseUntil(resumed);
            }
            case STOPPED -> {
                stoppedRunner = Optional.of(runner);
                runner.closeExceptAdminPort();
            }
        }
    }

    /// Closes all ports but the admin port, for a node that can never serve again in a process that
    /// goes on.
    public synchronized void retire() {
        if (state == State.STOPPED || stoppedRunner.equals(Optional.of(runner))) return;
        resumed.complete(null);
        state = State.STOPPED;
        stoppedRunner = Optional.of(runner);
        runner.closeExceptAdminPort();
    }

    private void restart() {
        endIfFails(() -> {
            runner.close();
            runner = launch();
            setLinkRules(linkRules);
            console.ifPresent(this::mountConsole);
            watch(runner);
            Thread.startVirtualThread(() -> endIfFails(this::awaitReady));
        });
    }

    private void endIfFails(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error failure) {
            ended.completeExceptionally(failure);
        }
    }

    /// Completes when the node is closed, exceptionally if it failed.
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /// See [NodeRunner#excluded].
    public CompletableFuture<NodeExcluded> excluded() {
        return excluded.copy();
    }

    /// See [NodeRunner#drain].
    public synchronized void drain() {
        resumed.complete(null);
        if (state != State.STOPPED) runner.drain();
    }

    @Override
    public synchronized void close() {
        resumed.complete(null);
        stoppedRunner = Optional.of(runner);
        runner.close();
        ended.complete(null);
    }
}
