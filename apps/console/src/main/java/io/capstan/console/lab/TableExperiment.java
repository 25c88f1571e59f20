package io.capstan.console.lab;

import io.capstan.client.net.CapstanClient;
import io.capstan.console.access.ClusterAccess;
import io.capstan.console.table.TableGuarantees;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.policy.Guarantees;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

/// One table in the fault lab, with a client at each node and the verdicts on what they saw. One
/// thread at a time uses it.
final class TableExperiment {
    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final long JUDGE_INTERVAL_NANOS = 2_000_000_000L;

    /// `available`: whether the table keeps answering on both sides of a partition.
    record View(
            String name,
            String level,
            boolean available,
            long nowMillis,
            long windowMillis,
            long operations,
            List<RecentAnswers.View> lanes,
            List<LevelVerdict> verdicts) {}

    /// `result`: `valid`, `violated` or `unknown`. `promised`: whether the table guarantees it.
    record LevelVerdict(
            String level,
            boolean promised,
            String result,
            List<String> explanation,
            List<Step> counterexample) {}

    /// An operation of a counter-example. `endNanos` is empty if its outcome is unknown.
    record Step(
            String node,
            long process,
            boolean write,
            String key,
            Optional<String> value,
            long startNanos,
            Optional<Long> endNanos) {}

    private final TableEntry table;
    private final List<NodeEntry> nodes;
    private final RunningVerdicts history;
    private final List<LabClient> clients;
    private final List<CompletableFuture<Void>> running = new ArrayList<>();
    private CountDownLatch stop = new CountDownLatch(0);
    private long nextJudgeNanos;

    TableExperiment(TableEntry table, List<NodeEntry> nodes) {
        this.table = table;
        this.nodes = nodes;
        history = new RunningVerdicts(table);
        List<String> names = nodes.stream().map(NodeEntry::name).toList();
        clients =
                IntStream.range(0, nodes.size())
                        .mapToObj(index -> new LabClient(index, names, history))
                        .toList();
    }

    /// Starts the clients unless they run.
    void start(ClusterAccess access) {
        if (stop.getCount() > 0) return;
        running.forEach(CompletableFuture::join);
        running.clear();
        // The keys of the last round may have expired, and its sessions have ended.
        history.closeRound();
        CountDownLatch ownStop = new CountDownLatch(1);
        stop = ownStop;
        for (int i = 0; i < nodes.size(); i++) {
            LabClient client = clients.get(i);
            CapstanClient session = access.connectAsNode(nodes.get(i).address(), DEADLINE);
            running.add(
                    CompletableFuture.runAsync(
                            () -> client.run(session, table.name(), ownStop),
                            Thread::startVirtualThread));
        }
    }

    /// The clients end after their present operations.
    void stop() {
        stop.countDown();
    }

    View view() {
        if (history.now() >= nextJudgeNanos || history.judged() == 0) {
            history.judge();
            nextJudgeNanos = history.now() + JUDGE_INTERVAL_NANOS;
        }
        return new View(
                table.name(),
                table.policy().consistency().toString(),
                TableGuarantees.guarantees(table).duringPartition()
                        == Guarantees.PacelcChoice.AVAILABILITY,
                history.now() / 1_000_000,
                RecentAnswers.WINDOW_MILLIS,
                history.judged(),
                clients.stream().map(client -> client.lane().view()).toList(),
                history.verdicts().entrySet().stream()
                        .map(each -> verdict(each.getKey(), each.getValue()))
                        .toList());
    }

    private LevelVerdict verdict(Consistency level, RunVerdict verdict) {
        boolean promised = table.policy().consistency().isAtLeast(level);
        if (!(verdict instanceof RunVerdict.Violated violated))
            return new LevelVerdict(
                    level.toString(),
                    promised,
                    verdict.label(),
                    List.of(verdict.sentence()),
                    List.of());
        List<Step> steps =
                violated.counterexample().stream()
                        .flatMap(example -> example.operations().stream())
                        .map(this::step)
                        .toList();
        return new LevelVerdict(
                level.toString(), promised, verdict.label(), violated.explanation(), steps);
    }

    private Step step(ClientOperation operation) {
        boolean succeeded = operation.result() == ClientOperation.Result.OK;
        return new Step(
                nodes.get(operation.client()).name(),
                operation.process(),
                !operation.isRead(),
                operation.key(),
                operation.value().or(operation::readValue),
                operation.invokedNanos(),
                succeeded ? Optional.of(operation.completedNanos()) : Optional.empty());
    }
}
