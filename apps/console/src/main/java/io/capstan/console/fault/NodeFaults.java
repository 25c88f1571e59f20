package io.capstan.console.fault;

import static java.util.Objects.requireNonNull;

import io.capstan.server.RestartableNode;
import io.capstan.server.port.network.FaultyNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Applies the faults that concern this node, and ends them all some time after the last change.
public final class NodeFaults implements AutoCloseable {
    public static final Duration HEAL_AFTER = Duration.ofMinutes(1);

    /// The faults of one node. Its `links` begin at it. `healsInMillis` is 0 without faults.
    public record Report(
            RestartableNode.State state, List<LinkSetting> links, long healsInMillis) {}

    private final RestartableNode node;
    private final String name;
    private final Duration defaultHealAfter;
    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, LinkSetting> linksByPeer = new TreeMap<>();
    private RestartableNode.State wantedState = RestartableNode.State.RUNNING;
    private Future<?> enforced = CompletableFuture.completedFuture(null);
    private long healAtNanos;
    private @Nullable Future<?> healing;

    /// A restart closes the admin port for a moment, so no request waits for one.
    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("capstan-faults").factory());

    public NodeFaults(RestartableNode node, Duration healAfter) {
        this.node = node;
        this.name = node.runner().settings().host().name();
        this.defaultHealAfter = healAfter;
    }

    /// Returns before the change has taken effect.
    public synchronized Report apply(FaultChange change) {
        if (change.heal()) {
            linksByPeer.clear();
            wantedState = RestartableNode.State.RUNNING;
        }
        learnAddresses();
        for (LinkSetting link : change.links())
            for (LinkSetting direction : List.of(link, link.reversed()))
                if (direction.from().equals(name)) linksByPeer.put(direction.to(), direction);
        linksByPeer
                .values()
                .removeIf(link -> !link.isFaulty() || !addresses.containsKey(link.to()));
        for (FaultChange.NodeSetting setting : change.nodes())
            if (setting.name().equals(name)) wantedState = setting.state();
        enforce();
        restartCountdown(change.healAfterMillis().map(Duration::ofMillis).orElse(defaultHealAfter));
        return report();
    }

    /// They are kept, because a node that has just restarted has no status yet.
    private void learnAddresses() {
        node.runner()
                .telemetry()
                .latestStatus()
                .latest()
                .ifPresent(latest ->
                        latest.status()
                                .peers()
                                .forEach(peer -> addresses.put(peer.name(), peer.address())));
    }

    private void enforce() {
        RestartableNode.State state = wantedState;
        List<FaultyNetwork.LinkRule> rules =
                linksByPeer.values().stream()
                        .map(link ->
                                new FaultyNetwork.LinkRule(
                                        requireNonNull(addresses.get(link.to())),
                                        link.cut(),
                                        link.delayMillis() * 1_000_000))
                        .toList();
        enforced =
                worker.submit(() -> {
                    node.setLinkRules(rules);
                    node.changeTo(state);
                });
    }

    private void restartCountdown(Duration healAfter) {
        if (healing != null) healing.cancel(false);
        if (!hasFaults()) return;
        healAtNanos = System.nanoTime() + healAfter.toNanos();
        healing =
                worker.schedule(
                        () -> apply(FaultChange.HEAL), healAfter.toNanos(), TimeUnit.NANOSECONDS);
    }

    private boolean hasFaults() {
        return wantedState != RestartableNode.State.RUNNING || !linksByPeer.isEmpty();
    }

    public synchronized Report report() {
        long healsInMillis =
                hasFaults() ? Math.max(1, (healAtNanos - System.nanoTime()) / 1_000_000) : 0;
        return new Report(wantedState, List.copyOf(linksByPeer.values()), healsInMillis);
    }

    public synchronized LabNode describe() {
        boolean isStarting = wantedState == RestartableNode.State.RUNNING && !node.isReady();
        return LabNode.of(node, report(), enforced.isDone() && !isStarting);
    }

    @Override
    public void close() {
        worker.shutdownNow();
    }
}
