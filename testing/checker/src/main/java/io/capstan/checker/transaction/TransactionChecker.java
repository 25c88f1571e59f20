package io.capstan.checker.transaction;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.report.AnomalyReport;
import io.capstan.checker.report.ReportFigure;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Checks a history of transactions against an isolation level.
///
/// All keys are empty at first, and no key gets the same value from two writes that may have
/// committed; otherwise the verdict is unknown. The transactions may be given in any order, except
/// that those of one process with equal invocation times must be in the order in which it ran them.
public final class TransactionChecker {
    /// Heap for the index, the graphs and the searches, per transaction and per step.
    private static final long TRANSACTION_BYTES = 700;

    private static final long STEP_BYTES = 300;

    /// One step of [VersionOrderSearch] counts as this many of [CheckLimits#stepsPerKey].
    private static final long STEP_COST = 2;

    /// Steps per edge for a search at another level than the claimed one; then it is given up.
    private static final long OPTIONAL_STEPS_PER_EDGE = 100;

    private static final String OUT_OF_TIME = "the time limit was reached; raise it";

    private final AccessIndex index;
    private final IsolationLevel level;
    private final CheckLimits limits;
    private final FoundAnomalies findings;
    private final DependencyGraph graph;

    private TransactionChecker(AccessIndex index, IsolationLevel level, CheckLimits limits) {
        this.index = index;
        this.level = level;
        this.limits = limits;
        this.findings = new FoundAnomalies(index.transactions());
        this.graph = new DependencyGraph(index);
    }

    /// Checks transactions that append to lists and read them whole.
    public static AnomalyReport listAppend(
            List<Transaction> history, IsolationLevel level, CheckLimits limits) {
        return check(new AccessIndex(byInvocation(history), Step.Kind.APPEND), level, limits);
    }

    /// Checks transactions that write and read registers.
    public static AnomalyReport rwRegister(
            List<Transaction> history, IsolationLevel level, CheckLimits limits) {
        return check(new AccessIndex(byInvocation(history), Step.Kind.WRITE), level, limits);
    }

    private static List<Transaction> byInvocation(List<Transaction> history) {
        return history.stream()
                .sorted(Comparator.comparingLong(transaction -> transaction.span().invoked()))
                .toList();
    }

    static AnomalyReport check(AccessIndex index, IsolationLevel level, CheckLimits limits) {
        TransactionChecker checker = new TransactionChecker(index, level, limits);
        return checker.report(checker.obstacle().or(checker::findAnomalies));
    }

    /// Why the check cannot begin, if so.
    private Optional<String> obstacle() {
        if (count(OperationOutcome.OK) == 0)
            return Optional.of("no transaction committed, so there is nothing to check");
        long bytes =
                index.transactions().stream()
                        .mapToLong(each -> TRANSACTION_BYTES + STEP_BYTES * each.steps().size())
                        .sum();
        if (bytes > limits.memoryBytes()) {
            return Optional.of(
                    "the dependency graph needs "
                            + (bytes >> 10)
                            + " KiB, but the memory limit leaves "
                            + (limits.memoryBytes() >> 10)
                            + " KiB; raise it");
        }
        return index.problem()
                .map(problem ->
                        FoundAnomalies.name(problem.transaction()) + ": " + problem.cause());
    }

    /// Returns the limit that was reached, if any.
    private Optional<String> findAnomalies() {
        index.keys().forEach(key -> ReadAnalysis.run(index, key, findings));
        boolean allowsDirtyReads = !level.implies(IsolationLevel.READ_COMMITTED);
        if (allowsDirtyReads) index.forgetObserved();
        for (KeyAccesses key : index.keys()) {
            if (limits.cancellation().isRequested()) return Optional.of(OUT_OF_TIME);
            if (allowsDirtyReads && key.hasRetriedValues) continue;
            if (index.hasLists()) ListDependencies.add(index, key, graph, findings);
            else RegisterDependencies.add(index, key, graph);
        }
        graph.addTemporalOrder();
        if (!CycleSearch.run(graph, findings, limits.cancellation()))
            return Optional.of(OUT_OF_TIME);
        if (findings.violate(level) || !versionOrderMatters() || decideVersionOrder())
            return Optional.empty();
        return Optional.of(
                limits.cancellation().isRequested()
                        ? OUT_OF_TIME
                        : "the certain dependencies have no forbidden cycle, but the search for an order of the writes reached the step limit of "
                                + limits.stepsPerKey()
                                + "; raise it");
    }

    /// Otherwise any topological order of the graph orders the versions too.
    private boolean versionOrderMatters() {
        return !graph.unordered().isEmpty()
                && (index.hasLists()
                        ? level.isolation() == IsolationLevel.Isolation.SNAPSHOT_ISOLATION
                        : level.isAboveReadCommitted());
    }

    /// Tries the strongest order first: it leaves the fewest choices, and a schedule for it serves
    /// the weaker ones too. After a violation, the weaker orders may give it a more severe name.
    private boolean decideVersionOrder() {
        long allSteps = limits.stepsPerKey() / STEP_COST;
        long someSteps = Math.min(allSteps, OPTIONAL_STEPS_PER_EDGE * graph.edges().size());
        for (IsolationLevel.Order order : List.of(IsolationLevel.Order.values()).reversed()) {
            IsolationLevel tried = level.with(order);
            if (findings.violate(tried)) continue;
            VersionOrderSearch.Result result =
                    new VersionOrderSearch(graph, tried)
                            .run(
                                    findings,
                                    tried.equals(level) ? allSteps : someSteps,
                                    limits.cancellation());
            if (result == VersionOrderSearch.Result.FOUND)
                return tried.implies(level) || findings.violate(level);
        }
        return findings.violate(level);
    }

    private AnomalyReport report(Optional<String> undecided) {
        List<Value> ruledOut =
                findings.ruledOut().stream()
                        .<Value>map(each -> new Value.Symbol(each.label()))
                        .toList();
        return new AnomalyReport(
                level.label(),
                findings.anomalies(found -> found.violates(level)),
                findings.anomalies(found -> !found.violates(level)),
                undecided,
                List.of(
                        ReportFigure.of("ok-count", count(OperationOutcome.OK)),
                        ReportFigure.of("fail-count", count(OperationOutcome.FAIL)),
                        ReportFigure.of("info-count", count(OperationOutcome.INFO)),
                        ReportFigure.of("key-count", index.keys().size()),
                        new ReportFigure("not", new Value.VectorValue(ruledOut))));
    }

    private long count(OperationOutcome outcome) {
        return index.transactions().stream()
                .filter(each -> each.span().outcome() == outcome)
                .count();
    }
}
