package io.capstan.verify.live;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.judge.TransferHistory;
import io.capstan.verify.live.HostFaults.ActiveFault;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.FaultInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Plays lasting faults of hosts one at a time, and judges each node's time without service: the
/// longest time in which its [TransferClient] committed nothing.
///
/// 1. During a fault, a node that reaches a majority is never without service for longer than the
///    bound. Dropped large packets are only measured.
/// 2. After a fault every node serves again, none has exited, and damaged replicas are refilled.
/// 3. No acknowledged transfer is lost, and none takes effect in part or twice.
/// 4. While a node is cut off, [SideTransfers] keep their laws.
final class ServiceCheck {
    /// A fault outlasts the bound by this much, so that its end cannot be what restores the
    /// service.
    private static final Duration BEYOND_BOUND = Duration.ofSeconds(5);

    /// Transfers through each node before a fault, so that there is something new to lose.
    private static final int CALM_TRANSFERS = 8;

    private static final int SIDES = 3;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Duration REFILL_POLL_INTERVAL = Duration.ofSeconds(1);

    private final RunSettings settings;
    private final Duration bound;
    private final LiveCluster cluster;
    private final OperationRecorder clock;
    private final Consumer<String> progress;
    private final Ledger ledger;
    private final HostFaults faults;
    private final List<TransferClient> clients;
    private final List<String> outages = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    ServiceCheck(
            RunSettings settings,
            LiveCluster cluster,
            OperationRecorder clock,
            Consumer<String> progress) {
        this.settings = settings;
        this.cluster = cluster;
        this.clock = clock;
        this.progress = progress;
        bound = settings.serviceBound().orElseThrow();
        ledger = new Ledger(cluster);
        faults = new HostFaults(cluster, settings.seed());
        clients =
                cluster.numbers().stream()
                        .map(node -> new TransferClient(node, ledger, clock))
                        .toList();
    }

    /// Plays each kind once, and goes on in turn until the run's duration is over.
    void run(ExecutorService workers, Consumer<FaultInterval> ended) throws InterruptedException {
        ledger.create();
        CountDownLatch over = new CountDownLatch(1);
        List<Future<?>> work = new ArrayList<>();
        for (TransferClient client : clients)
            work.add(workers.submit(FaultRun.callable(() -> client.work(over))));
        boolean wereReadAgain;
        try {
            wereReadAgain = playAll(workers, ended);
            if (wereReadAgain)
                ledger.imbalance()
                        .ifPresent(
                                sum -> losses.add("the balances add up to " + sum + ", not to 0"));
        } finally {
            over.countDown();
        }
        FaultRun.await(work);
        for (TransferClient client : clients)
            client.ask(TransferHistory::violation)
                    .ifPresent(story -> losses.add("through n" + client.node() + ", " + story));
        int commits =
                clients.stream().mapToInt(client -> client.ask(its -> its.commitsAfter(0))).sum();
        notes.add(
                commits
                        + " SQL transfers over several shards were acknowledged"
                        + (wereReadAgain && losses.isEmpty() ? ", and none is missing" : ""));
    }

    /// False if the cluster stopped serving for good.
    private boolean playAll(ExecutorService workers, Consumer<FaultInterval> ended)
            throws InterruptedException {
        List<FaultKind> kinds = settings.faults();
        for (int turn = 0;
                turn < kinds.size() || clock.now() < settings.duration().toNanos();
                turn++) {
            if (!awaitTransfers(CALM_TRANSFERS, "without a fault")) return false;
            if (kinds.isEmpty()) continue;
            ledger.spreadLeaders(progress);
            boolean isVariant = (settings.seed() + turn / kinds.size()) % 2 == 0;
            FaultKind kind = kinds.get(turn % kinds.size());
            // With further nodes, not every side would have a replica.
            boolean hasSides = kind == FaultKind.DROP_NODE && cluster.size() == SIDES;
            boolean goesOn =
                    hasSides ? playOnBothSides(workers, ended) : play(kind, isVariant, ended);
            if (!goesOn) return false;
        }
        return true;
    }

    private boolean playOnBothSides(ExecutorService workers, Consumer<FaultInterval> ended)
            throws InterruptedException {
        var transfers = new SideTransfers(cluster);
        try {
            transfers.start(workers, settings.seed());
            if (!play(FaultKind.DROP_NODE, false, ended)) return false;
            notes.add(transfers.judge(settings.recoveryTimeout(), losses::add));
            return true;
        } catch (WireFailure failure) {
            outages.add("a database with on_partition = 'continue' fails: " + failure.reason());
            return false;
        } finally {
            transfers.stop();
        }
    }

    private boolean play(FaultKind kind, boolean isVariant, Consumer<FaultInterval> ended)
            throws InterruptedException {
        long from = clock.now();
        ActiveFault fault = faults.begin(kind, isVariant);
        String name = kind.label() + " " + fault.description();
        if (fault.away().size() < cluster.size()) Thread.sleep(bound.plus(BEYOND_BOUND));
        long until = clock.now();
        long dropped = faults.end();
        for (TransferClient client : clients) {
            Duration gap = client.ask(its -> its.longestGap(from, until));
            if (mustServe(client.node(), kind, fault) && gap.compareTo(bound) > 0)
                outages.add(
                        "during %s, n%s reached a majority but committed no transfer for %s; the bound is %s. Its last error: %s"
                                .formatted(
                                        name,
                                        client.node(),
                                        seconds(gap),
                                        seconds(bound),
                                        client.lastError()));
        }
        // The first of two transfers may have read its accounts before the fault.
        boolean recovers = areAllUp(name) && awaitTransfers(2, "after " + name);
        String effect =
                "without service: "
                        + gaps(from, until)
                        + "; afterwards: "
                        + gaps(until, clock.now());
        notes.add(name + ": " + effect);
        // A rule that has met no packet has tested nothing, and does not count as a fault.
        if (dropped > 0 || kind.lane() != FaultKind.Lane.NETWORK)
            ended.accept(new FaultInterval(kind, name, fault.nodes(), from, until, effect));
        return recovers
                && (kind != FaultKind.DAMAGE || awaitRefill(fault.nodes().getFirst(), name));
    }

    /// Transfers through a node prove nothing about its own replicas.
    private boolean awaitRefill(int node, String fault) throws InterruptedException {
        long until = clock.now() + settings.recoveryTimeout().toNanos();
        while (!cluster.isRefilled(node)) {
            if (clock.now() > until) {
                outages.add("after " + fault + ", n" + node + " has not refilled its replicas");
                return false;
            }
            Thread.sleep(REFILL_POLL_INTERVAL);
        }
        return true;
    }

    private boolean mustServe(int node, FaultKind kind, ActiveFault fault) {
        return kind != FaultKind.DROP_LARGE
                && !fault.away().contains(node)
                && 2 * fault.away().size() < cluster.size();
    }

    private boolean areAllUp(String fault) {
        for (int number : cluster.numbers()) {
            NodeProcess node = cluster.node(number);
            try {
                node.awaitReady();
                if (node.isAlive()) continue;
                outages.addAll(node.withLog("has exited during " + fault).lines().toList());
            } catch (LiveRunException e) {
                outages.addAll(("after " + fault + ", " + e.getMessage()).lines().toList());
            }
            return false;
        }
        return true;
    }

    /// Waits for so many further transfers through every node; false if one of them stands still.
    private boolean awaitTransfers(int count, String when) throws InterruptedException {
        long from = clock.now();
        for (TransferClient client : clients) {
            while (client.ask(its -> its.commitsAfter(from)) < count) {
                Duration gap = client.ask(its -> its.longestGap(from, clock.now()));
                if (gap.compareTo(settings.recoveryTimeout()) > 0) {
                    outages.add(
                            "%s, n%s committed no transfer for %s. Its last error: %s"
                                    .formatted(
                                            when, client.node(), seconds(gap), client.lastError()));
                    return false;
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
        return true;
    }

    private String gaps(long from, long until) {
        return clients.stream()
                .map(client ->
                        "n"
                                + client.node()
                                + " "
                                + seconds(client.ask(its -> its.longestGap(from, until))))
                .collect(Collectors.joining(", "));
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
    }

    Optional<RunVerdict> violation() {
        List<String> story = Stream.concat(losses.stream(), outages.stream()).toList();
        if (story.isEmpty()) return Optional.empty();
        return Optional.of(
                new RunVerdict.Violated(
                        losses.isEmpty() ? "availability" : "durability", story, Optional.empty()));
    }

    List<String> notes() {
        return notes;
    }
}
