package io.capstan.verify.live;

import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.client.net.Table;
import io.capstan.core.id.TableId;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.judge.RunEvaluator;
import io.capstan.verify.judge.RunRecord;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.FaultSchedule;
import io.capstan.verify.plan.PlannedFault;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.FaultInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs clients and faults against a running cluster, then checks its [RecoveryCheck] and
/// determines the verdict.
final class FaultRun {
    private static final long PROGRESS_MILLIS = 5_000;

    /// Heap for checking, without the history itself.
    private static final long JUDGE_BYTES = 512L << 20;

    private static final Duration JUDGE_PATIENCE = Duration.ofMinutes(5);

    private final RunSettings settings;
    private final LiveWorkload workload;
    private final LiveCluster cluster;
    private final TableId table;
    private final LiveWorkload.RunContext context;
    private final Consumer<String> progress;
    private final OperationRecorder recorder = new OperationRecorder();
    private final CountDownLatch over = new CountDownLatch(1);
    private final ConcurrentLinkedQueue<FaultInterval> bands = new ConcurrentLinkedQueue<>();
    private final List<WorkloadClient> clients = new ArrayList<>();
    private final Optional<ServiceCheck> service;

    FaultRun(
            RunSettings settings,
            LiveWorkload workload,
            LiveCluster cluster,
            Table table,
            Consumer<String> progress) {
        this.settings = settings;
        this.workload = workload;
        this.cluster = cluster;
        this.table = table.id();
        this.progress = progress;
        service = cluster.hosts().map(_ -> new ServiceCheck(settings, cluster, recorder, progress));
        context = new LiveWorkload.RunContext(cluster, table, settings.seed(), recorder, over);
        for (int number = 1; number <= settings.clients(); number++)
            clients.add(workload.client(number, stations(number), context));
    }

    /// Every other client uses a single node, like an application with one address. Of the rest,
    /// one half knows all nodes and stays with one that serves it, and the other half changes the
    /// node for each operation.
    private List<List<Integer>> stations(int number) {
        if (number % 2 == 0) return List.of(List.of(1 + (number / 2) % settings.nodes()));
        return number % 4 == 1
                ? List.of(cluster.numbers())
                : cluster.numbers().stream().map(List::of).toList();
    }

    RunRecord run() throws InterruptedException {
        RecoveryCheck recovery = new RecoveryCheck(settings, cluster, table, recorder, progress);
        Optional<RunVerdict> unserved;
        try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
            play(workers);
            workload.afterFaults(context, settings, this::faultEnded);
            Optional<RunVerdict> unrecovered = recovery.check(workers, clients);
            unserved = service.flatMap(ServiceCheck::violation).or(() -> unrecovered);
        } finally {
            over.countDown();
            clients.forEach(WorkloadClient::close);
        }
        progress.accept("checking " + recorder.count().begun() + " operations");
        return new RunRecord(
                recorder.chronicle(),
                ordered(),
                recovery.healedNanos(),
                recovery.servedNanos(),
                finding(workload, unserved, recovery.healedNanos()),
                notes(unserved, recovery.healedNanos()));
    }

    /// The violation of a claim must not hide one of the table's own level, so that is judged too.
    private List<String> notes(Optional<RunVerdict> unserved, long healedNanos) {
        List<String> notes = new ArrayList<>(service.map(ServiceCheck::notes).orElse(List.of()));
        workload.withoutClaim()
                .ifPresent(own -> {
                    RunVerdict verdict = finding(own, unserved, healedNanos);
                    notes.add(
                            "at the table's own level, "
                                    + own.claim()
                                    + ", the run is "
                                    + verdict.label()
                                    + ": "
                                    + verdict.sentence());
                });
        if (settings.faults().contains(FaultKind.DISK))
            notes.add(
                    "disk: all nodes lost power and their unsynced bytes; a full disk was not"
                            + " tested, since a node has no disk limit to reach");
        return notes;
    }

    private List<FaultInterval> ordered() {
        return bands.stream().sorted(Comparator.comparingLong(FaultInterval::fromNanos)).toList();
    }

    private void play(ExecutorService workers) throws InterruptedException {
        List<Future<?>> work = new ArrayList<>();
        for (WorkloadClient client : clients) work.add(workers.submit(callable(client::work)));
        try {
            if (service.isPresent()) service.get().run(workers, this::faultEnded);
            else playSchedule(workers);
        } finally {
            over.countDown();
        }
        await(work);
    }

    private void playSchedule(ExecutorService workers) throws InterruptedException {
        FaultSchedule schedule =
                FaultSchedule.draw(
                        settings.seed(),
                        settings.nodes(),
                        settings.faults(),
                        settings.duration(),
                        settings.leaderFaultDuration());
        List<Future<?>> actions = new ArrayList<>();
        for (FaultKind.Lane lane : FaultKind.Lane.values()) {
            List<PlannedFault> faults =
                    schedule.faults().stream()
                            .filter(p -> p.fault().kind().lane() == lane)
                            .toList();
            FaultInjector injector =
                    new FaultInjector(cluster, recorder, faults, over, this::faultEnded);
            actions.add(workers.submit(callable(injector::run)));
        }
        reportProgress();
        over.countDown();
        await(actions);
    }

    private void faultEnded(FaultInterval band) {
        bands.add(band);
        progress.accept(
                String.format(
                        Locale.ROOT,
                        "%7.2f s  %-44s %5.2f s  %s",
                        band.fromNanos() / 1e9,
                        band.description(),
                        (band.untilNanos() - band.fromNanos()) / 1e9,
                        band.effect()));
    }

    interface InterruptibleTask {
        void run() throws InterruptedException;
    }

    static Callable<Boolean> callable(InterruptibleTask work) {
        return () -> {
            work.run();
            return true;
        };
    }

    /// Waits until the end of the run and reports progress.
    private void reportProgress() throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        long end = settings.duration().toNanos();
        while (recorder.now() < end) {
            long left = Math.max(1, Math.min(PROGRESS_MILLIS, (end - recorder.now()) / 1_000_000));
            if (never.await(left, TimeUnit.MILLISECONDS)) return;
            OperationRecorder.OperationProgress count = recorder.count();
            progress.accept(
                    String.format(
                            Locale.ROOT,
                            "%7.2f s  %d operations, %d succeeded",
                            recorder.now() / 1e9,
                            count.ended(),
                            count.succeeded()));
        }
    }

    static void await(List<Future<?>> work) throws InterruptedException {
        for (Future<?> each : work) {
            try {
                each.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof LiveRunException known) throw known;
                throw new LiveRunException("the run failed: " + e.getCause(), e);
            }
        }
    }

    private RunVerdict finding(
            LiveWorkload judge, Optional<RunVerdict> unserved, long healedNanos) {
        long deadline = System.nanoTime() + JUDGE_PATIENCE.toNanos();
        CheckLimits limits =
                new CheckLimits(
                        CheckLimits.STEPS_PER_KEY, JUDGE_BYTES, () -> System.nanoTime() > deadline);
        RunVerdict seen =
                RunEvaluator.requireSuccesses(
                        judge.check(recorder.chronicle(), limits),
                        judge.requiredSuccesses(settings.duration()),
                        recorder.chronicle(),
                        healedNanos);
        return RunEvaluator.evaluate(
                seen, unserved, settings.faults(), ordered(), recorder.chronicle(), healedNanos);
    }
}
