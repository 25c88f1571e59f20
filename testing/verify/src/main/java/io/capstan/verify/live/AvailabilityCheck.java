package io.capstan.verify.live;

import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.recording.judge.ModeCheck;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.judge.TableLayout;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.LinkFault;
import io.capstan.verify.plan.PartitionShape;
import io.capstan.verify.record.FaultInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Checks what a card promises to keep answering. It cuts off each region, or else each of the
/// first nodes, and at last kills the node with the most leaders. Meanwhile every node gets every
/// kind of request on new connections, and must serve those whose requirement its side meets.
///
/// The other requests are sent once, and all join the history. Each node reads what the others have
/// written during the cut, so a level that is claimed falsely fails without luck.
final class AvailabilityCheck {
    /// Random requests run so long after the cut, so that no lease from before it helps the last
    /// ones.
    private static final Duration HOLD = Duration.ofSeconds(6);

    /// For elections and for the detection of failures. A promise that takes longer is broken.
    private static final Duration PATIENCE = Duration.ofSeconds(25);

    /// Nodes without regions are alike, so no more of them are cut off.
    private static final int MAX_SINGLE_NODES = 3;

    /// `apart`: the nodes that are cut off together, or killed.
    private record Outage(
            FaultKind kind, List<Integer> apart, TableLayout layout, long startNanos) {
        String description() {
            return apart.stream().map(node -> "n" + node).collect(Collectors.joining(" "))
                    + (kind == FaultKind.KILL ? " killed" : " cut off");
        }
    }

    private interface NodeTask {
        void run(int node) throws InterruptedException;
    }

    private final WireTable table;
    private final LiveWorkload.RunContext run;
    private final LiveCluster cluster;
    private final List<CardClient> clients;
    private final Consumer<FaultInterval> faults;
    private final Queue<String> broken = new ConcurrentLinkedQueue<>();
    private final AtomicInteger kept = new AtomicInteger();

    /// `clients`: one for each node.
    AvailabilityCheck(
            WireTable table,
            LiveWorkload.RunContext run,
            List<CardClient> clients,
            Consumer<FaultInterval> faults) {
        this.table = table;
        this.run = run;
        this.cluster = run.cluster();
        this.clients = clients;
        this.faults = faults;
    }

    /// Uses only the kinds of faults that the run has.
    RunVerdict check(List<FaultKind> kinds) throws InterruptedException {
        awaitService();
        if (kinds.contains(FaultKind.PARTITION))
            for (List<Integer> group : groups()) play(FaultKind.PARTITION, group);
        if (kinds.contains(FaultKind.KILL))
            play(FaultKind.KILL, List.of(cluster.leader().orElse(1)));
        if (!broken.isEmpty())
            return new RunVerdict.Violated("availability", List.copyOf(broken), Optional.empty());
        return new RunVerdict.Valid(
                kept.get() == 0
                        ? "no promise of availability was tested"
                        : "all " + kept + " promised requests were served in outages");
    }

    private Collection<List<Integer>> groups() {
        Map<String, List<Integer>> regions = new LinkedHashMap<>();
        for (int i = 0; i < table.localities().size(); i++)
            regions.computeIfAbsent(table.localities().get(i).region(), _ -> new ArrayList<>())
                    .add(i + 1);
        // Of two regions, either cut is the same.
        return regions.size() > 1
                ? regions.values().stream().skip(regions.size() == 2 ? 1 : 0).toList()
                : cluster.numbers().stream().limit(MAX_SINGLE_NODES).map(List::of).toList();
    }

    /// Without faults every node serves everything. The final check reports replicas that stay
    /// different.
    private void awaitService() throws InterruptedException {
        onEach(
                cluster.numbers(),
                node -> {
                    for (Availability promise : table.card().promises())
                        send(promise, node, node, PATIENCE.multipliedBy(2))
                                .ifPresent(why ->
                                        broken.add(
                                                "without faults, n"
                                                        + node
                                                        + " did not serve "
                                                        + promise.label()
                                                        + ": "
                                                        + why));
                });
        var _ = new ReplicaEquality(cluster.addresses(), run.table().id()).await(PATIENCE);
    }

    private void play(FaultKind kind, List<Integer> apart) throws InterruptedException {
        if (!broken.isEmpty()) return;
        Outage outage = new Outage(kind, apart, table.layout(), run.recorder().now());
        List<Integer> asked = kind == FaultKind.KILL ? without(apart) : cluster.numbers();
        int keptBefore = kept.get();
        if (kind == FaultKind.KILL) cluster.node(apart.getFirst()).kill();
        else
            cluster.proxies()
                    .set(PartitionShape.apart(apart, without(apart)), new LinkFault.Stall());
        clients.forEach(CardClient::close);
        onEach(asked, node -> write(outage, node));
        onEach(
                asked,
                node -> clients.get(node - 1).workUntil(outage.startNanos() + HOLD.toNanos()));
        clients.forEach(CardClient::close);
        onEach(asked, node -> askAll(outage, node));
        if (kind == FaultKind.KILL) cluster.start(apart.getFirst(), NodeClocks.ACCURATE);
        else cluster.proxies().healAll();
        faults.accept(
                new FaultInterval(
                        kind,
                        outage.description(),
                        apart,
                        outage.startNanos(),
                        run.recorder().now(),
                        (kept.get() - keptBefore) + " promised requests served"));
        if (broken.isEmpty()) awaitService();
    }

    /// Writes the node's key of each mode, where the card promises that.
    private void write(Outage outage, int node) throws InterruptedException {
        List<Availability> writes = table.card().promisesOf(Availability.Kind.WRITE);
        for (AccessMode mode : table.card().modes()) {
            Availability own =
                    writes.stream()
                            .filter(promise -> promise.mode().equals(mode))
                            .findFirst()
                            .orElse(writes.getFirst());
            Availability write =
                    new Availability(own.kind(), mode, own.label(), own.needs(), own.lasts());
            if (isPromised(write, outage, node)) require(write, outage, node, node);
        }
    }

    private void askAll(Outage outage, int node) throws InterruptedException {
        List<Availability> others = new ArrayList<>();
        for (Availability promise : table.card().promises()) {
            if (!isPromised(promise, outage, node)) others.add(promise);
            else if (promise.kind() != Availability.Kind.READ) require(promise, outage, node, node);
            else for (int writer : cluster.numbers()) require(promise, outage, node, writer);
        }
        int beyond = without(sideOf(outage, node)).getFirst();
        for (Availability other : others)
            if (other.kind() == Availability.Kind.READ || other.kind() == Availability.Kind.WRITE)
                send(other, node, beyond, Duration.ZERO);
    }

    private boolean isPromised(Availability promise, Outage outage, int node) {
        Duration latest = PATIENCE.plusNanos(run.recorder().now() - outage.startNanos());
        return promise.lasts().map(time -> time.compareTo(latest) > 0).orElse(true)
                && outage.layout().meets(table.card().connections(), node, sideOf(outage, node))
                && outage.layout().meets(promise.needs(), node, sideOf(outage, node));
    }

    private void require(Availability promise, Outage outage, int node, int owner)
            throws InterruptedException {
        if (!broken.isEmpty()) return;
        send(promise, node, owner, PATIENCE)
                .ifPresentOrElse(
                        why ->
                                broken.add(
                                        "with %s, n%s did not serve %s for %s s, although the card promises that on a side with %s. The last answer: %s"
                                                .formatted(
                                                        outage.description(),
                                                        node,
                                                        promise.label(),
                                                        PATIENCE.toSeconds(),
                                                        promise.needs()
                                                                .describe(
                                                                        table.card()
                                                                                .table()
                                                                                .policy()
                                                                                .replicas()),
                                                        why)),
                        kept::incrementAndGet);
    }

    /// Asks `node` about the key that `owner` writes, unless a promise is broken already.
    private Optional<String> send(Availability promise, int node, int owner, Duration patience)
            throws InterruptedException {
        if (!broken.isEmpty()) return Optional.empty();
        ModeClient client = clients.get(node - 1).in(promise.mode());
        return CardClient.lastFailure(
                patience,
                () ->
                        client.request(
                                promise.kind(), ModeCheck.keyPrefix(promise.mode()) + "n" + owner));
    }

    private List<Integer> sideOf(Outage outage, int node) {
        return outage.apart().contains(node) ? outage.apart() : without(outage.apart());
    }

    private List<Integer> without(List<Integer> nodes) {
        return cluster.numbers().stream().filter(node -> !nodes.contains(node)).toList();
    }

    private static void onEach(List<Integer> nodes, NodeTask task) throws InterruptedException {
        try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> work = new ArrayList<>();
            for (int node : nodes)
                work.add(workers.submit(FaultRun.callable(() -> task.run(node))));
            FaultRun.await(work);
        }
    }
}
