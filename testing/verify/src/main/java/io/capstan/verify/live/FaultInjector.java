package io.capstan.verify.live;

import io.capstan.verify.plan.Fault;
import io.capstan.verify.plan.LinkDirection;
import io.capstan.verify.plan.PlannedFault;
import io.capstan.verify.record.FaultInterval;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Injects the faults of one lane of the schedule, one after the other, and ends each.
final class FaultInjector {
    private final LiveCluster cluster;
    private final OperationRecorder recorder;
    private final List<PlannedFault> faults;
    private final CountDownLatch over;
    private final Consumer<FaultInterval> reportFault;

    FaultInjector(
            LiveCluster cluster,
            OperationRecorder recorder,
            List<PlannedFault> faults,
            CountDownLatch over,
            Consumer<FaultInterval> told) {
        this.cluster = cluster;
        this.recorder = recorder;
        this.faults = List.copyOf(faults);
        this.over = over;
        this.reportFault = told;
    }

    /// Runs the faults; returns when the last one has ended, or soon after the end of the run.
    void run() throws InterruptedException {
        for (PlannedFault planned : faults) {
            long wait = planned.startMillis() * 1_000_000 - recorder.now();
            if (over.await(Math.max(0, wait), TimeUnit.NANOSECONDS)) return;
            injectFault(planned);
        }
    }

    private void injectFault(PlannedFault planned) throws InterruptedException {
        Fault fault = planned.fault();
        OptionalInt leader = fault.targets().leaderFirst() ? cluster.leader() : OptionalInt.empty();
        List<Integer> order = fault.targets().ordered(leader);
        List<Integer> affected = fault.targets().select(leader);
        long before = cluster.proxies().heldBytes();
        long refusedBefore = cluster.proxies().refusals();
        long from = recorder.now();
        long underWay = recorder.count().underWay();
        begin(fault, order, affected);
        var _ = over.await(planned.durationMillis(), TimeUnit.MILLISECONDS);
        end(fault, order, affected);
        String effects =
                fault instanceof Fault.Partition
                        ? held(
                                cluster.proxies().heldBytes() - before,
                                cluster.proxies().refusals() - refusedBefore)
                        : underWay + " operations under way";
        reportFault.accept(
                new FaultInterval(
                        fault.kind(),
                        words(fault, affected, leader),
                        affected,
                        from,
                        recorder.now(),
                        effects));
    }

    private static String held(long bytes, long refusals) {
        return (bytes + 1023) / 1024 + " KiB held back, " + refusals + " connections refused";
    }

    private static String words(Fault fault, List<Integer> affected, OptionalInt leader) {
        String nodes =
                affected.stream()
                        .map(n -> "n" + n + (leader.orElse(0) == n ? " (leader)" : ""))
                        .collect(Collectors.joining(" "));
        String whole = fault.description();
        String whom = " " + fault.targets();
        return whole.substring(0, whole.length() - whom.length()) + " " + nodes;
    }

    private void begin(Fault fault, List<Integer> order, List<Integer> affected)
            throws InterruptedException {
        switch (fault) {
            case Fault.Kill _, Fault.PowerLoss _ -> killAll(affected);
            case Fault.Pause _ -> affected.forEach(n -> cluster.node(n).pause());
            case Fault.Restart _ -> terminateAll(affected);
            case Fault.Partition(var _, var shape, var linkFault) ->
                    cluster.proxies().set(shape.cuts(order), linkFault);
            case Fault.ClockSkew(var _, int offset, int drift) -> {
                terminateAll(affected);
                startAll(affected, new NodeClocks(offset, drift));
            }
        }
    }

    private void end(Fault fault, List<Integer> order, List<Integer> affected)
            throws InterruptedException {
        switch (fault) {
            case Fault.Kill _, Fault.PowerLoss _, Fault.Restart _ ->
                    startAll(affected, NodeClocks.ACCURATE);
            case Fault.Pause _ -> affected.forEach(n -> cluster.node(n).resume());
            case Fault.Partition(var _, var shape, var _) -> {
                List<LinkDirection> cuts = shape.cuts(order);
                cluster.proxies().heal(cuts);
            }
            case Fault.ClockSkew _ -> {
                terminateAll(affected);
                startAll(affected, NodeClocks.ACCURATE);
            }
        }
    }

    private void killAll(List<Integer> nodes) throws InterruptedException {
        List<Thread> killers = new ArrayList<>();
        for (int n : nodes) killers.add(Thread.ofVirtual().start(cluster.node(n)::kill));
        for (Thread killer : killers) killer.join();
    }

    private void terminateAll(List<Integer> nodes) {
        for (int n : nodes) cluster.node(n).terminate();
    }

    private void startAll(List<Integer> nodes, NodeClocks clocks) {
        for (int n : nodes) cluster.start(n, clocks);
    }
}
