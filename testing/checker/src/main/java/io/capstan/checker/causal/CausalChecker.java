package io.capstan.checker.causal;

import io.capstan.checker.graph.DirectedGraph;
import io.capstan.checker.history.History;
import io.capstan.checker.history.IntColumn;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.ReportFigure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Checks a history for causal consistency: searches for the patterns that a causally consistent
/// history cannot contain.
public final class CausalChecker {
    /// Operations between two checks for cancellation.
    private static final int NODES_BETWEEN_LOOKS = 1024;

    private static final String OUT_OF_TIME = "the time limit was reached; raise it";

    private final History history;
    private final CausalModel model;
    private final CheckLimits limits;
    private final ReadsFrom origins;

    private CausalChecker(History history, CausalModel model, CheckLimits limits) {
        this.history = history;
        this.model = model;
        this.limits = limits;
        this.origins = ReadsFrom.of(history);
    }

    public static CheckReport check(History history, CausalModel model, CheckLimits limits) {
        CausalChecker judge = new CausalChecker(history, model, limits);
        return new CheckReport(
                judge.verdict(), model.description(), judge.violation(), judge.figures());
    }

    private String violation() {
        return "is not " + model.description();
    }

    private List<ReportFigure> figures() {
        int untold = 0;
        for (int row = 0; row < history.size(); row++) {
            boolean read =
                    history.kind(row) == RegisterOperationKind.READ
                            && history.outcome(row) == OperationOutcome.OK;
            if (read && origins.of(row) == ReadsFrom.AMBIGUOUS) untold++;
        }
        return List.of(
                ReportFigure.of("sessions", history.processCount()),
                ReportFigure.of("unjudged-reads", untold));
    }

    private Verdict verdict() {
        Optional<String> ambiguity = origins.ambiguity();
        if (ambiguity.isPresent()) {
            return new Verdict.Unknown(ambiguity.get());
        }
        for (int row = 0; row < history.size(); row++) {
            if (origins.of(row) == ReadsFrom.UNWRITTEN) {
                return new Verdict.Violated(CausalExplanation.ofThinAir(history, row));
            }
        }
        return verdict(CausalOrder.of(history, origins));
    }

    private Verdict verdict(CausalOrder order) {
        if (order.clockBytes() > limits.memoryBytes()) {
            return new Verdict.Unknown(
                    "the causal order of "
                            + order.size()
                            + " operations in "
                            + order.lanes()
                            + " sessions does not fit the memory limit of "
                            + (limits.memoryBytes() >> 10)
                            + " KiB; raise it");
        }
        order.computeClocks();
        WritesByKey writes = new WritesByKey(order, history.keyCount());
        for (int node = 0; node < order.size(); node++) {
            if (node % NODES_BETWEEN_LOOKS == 0 && limits.cancellation().isRequested()) {
                return new Verdict.Unknown(OUT_OF_TIME);
            }
            Optional<CausalAnomaly> pattern =
                    order.isRead(node) ? findStaleRead(order, writes, node) : Optional.empty();
            if (pattern.isPresent()) {
                return violated(order, pattern.get());
            }
        }
        return switch (model) {
            case CC -> new Verdict.Valid();
            case CCV -> checkConvergence(order, writes);
            case CM -> checkMemory(order, writes);
        };
    }

    /// The steps of a cycle. The first `causal` edges of the graph belong to the causal order; each
    /// other edge follows from one read.
    static List<CausalAnomaly.CycleStep> steps(
            DirectedGraph graph, int[] cycle, int causal, IntColumn because) {
        List<CausalAnomaly.CycleStep> steps = new ArrayList<>();
        for (int edge : cycle) {
            int read =
                    edge < causal
                            ? CausalAnomaly.CycleStep.CAUSAL_ORDER
                            : because.cell(edge - causal);
            steps.add(new CausalAnomaly.CycleStep(graph.tail(edge), read));
        }
        return steps;
    }

    private Verdict violated(CausalOrder order, CausalAnomaly pattern) {
        return new Verdict.Violated(CausalExplanation.of(history, order, pattern));
    }

    /// The violation that a read shows by the causal order alone, if any.
    private static Optional<CausalAnomaly> findStaleRead(
            CausalOrder order, WritesByKey writes, int read) {
        int origin = order.origin(read);
        IntColumn replaced = new IntColumn();
        writes.latestBefore(
                read,
                origin,
                write -> {
                    if (origin == ReadsFrom.INITIAL || order.isBefore(origin, write))
                        replaced.add(write);
                });
        if (replaced.size() == 0) {
            return Optional.empty();
        }
        int by = replaced.cell(0);
        return Optional.of(
                origin == ReadsFrom.INITIAL
                        ? new CausalAnomaly.WriteCOInitRead(by, read)
                        : new CausalAnomaly.WriteCORead(origin, by, read));
    }

    /// Checks for one order of all writes in which every read found the latest write to its key
    /// that is causally before it.
    private Verdict checkConvergence(CausalOrder order, WritesByKey writes) {
        DirectedGraph settled = new DirectedGraph(order.size());
        for (int edge = 0; edge < order.graph().edges(); edge++) {
            settled.add(order.graph().tail(edge), order.graph().head(edge));
        }
        int causal = settled.edges();
        IntColumn because = new IntColumn();
        for (int read = 0; read < order.size(); read++) {
            int origin = order.isRead(read) ? order.origin(read) : ReadsFrom.INITIAL;
            if (origin < 0) continue;
            int reader = read;
            writes.latestBefore(
                    read,
                    origin,
                    write -> {
                        if (order.isBefore(write, origin)) return;
                        settled.add(write, origin);
                        because.add(reader);
                    });
            if (settled.bytes() + order.clockBytes() > limits.memoryBytes()) {
                return new Verdict.Unknown("the conflicts do not fit the memory limit; raise it");
            }
        }
        int[] cycle = settled.cycle();
        if (cycle.length == 0) {
            return new Verdict.Valid();
        }
        return violated(order, new CausalAnomaly.CyclicCF(steps(settled, cycle, causal, because)));
    }

    /// Checks that each session has an order of operations that explains all its reads.
    private Verdict checkMemory(CausalOrder order, WritesByKey writes) {
        DirectedGraph before = new DirectedGraph(order.size());
        for (int edge = 0; edge < order.graph().edges(); edge++) {
            before.add(/* tail= */ order.graph().head(edge), /* head= */ order.graph().tail(edge));
        }
        long stepsLeft = limits.stepsPerKey();
        for (int[] reads : readsByLane(order)) {
            if (limits.cancellation().isRequested()) {
                return new Verdict.Unknown(OUT_OF_TIME);
            }
            SessionHappenedBefore.SaturationResult view =
                    SessionHappenedBefore.of(order, writes, before, reads, stepsLeft);
            stepsLeft -= view.steps();
            if (view.pattern().isPresent()) {
                return violated(order, view.pattern().get());
            }
            if (stepsLeft <= 0) {
                return new Verdict.Unknown(
                        "gave up after " + limits.stepsPerKey() + " steps; raise the step limit");
            }
        }
        return new Verdict.Valid();
    }

    private static int[][] readsByLane(CausalOrder order) {
        IntColumn[] reads = new IntColumn[order.lanes()];
        Arrays.setAll(reads, lane -> new IntColumn());
        for (int node = 0; node < order.size(); node++) {
            if (order.isRead(node)) reads[order.lane(node)].add(node);
        }
        return Arrays.stream(reads).map(IntColumn::toArray).toArray(int[][]::new);
    }
}
