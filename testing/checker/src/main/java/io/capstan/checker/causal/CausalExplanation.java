package io.capstan.checker.causal;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.report.CounterexampleBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Explains a causal violation: what is wrong, and the chain of operations that establishes the
/// order.
final class CausalExplanation {
    /// Explains why one write is ordered before another: which read forces it.
    private interface ForcedOrderExplainer {
        void explain(int older, int newer, int read);
    }

    private final History history;
    private final CausalOrder order;
    private final OperationFormatter formatter;
    private final List<String> sentences = new ArrayList<>();
    private final List<Integer> proof = new ArrayList<>();

    private CausalExplanation(History history, CausalOrder order) {
        this.history = history;
        this.order = order;
        this.formatter = new OperationFormatter(history);
    }

    static Counterexample ofThinAir(History history, int row) {
        OperationFormatter operationFormatter = new OperationFormatter(history);
        String story =
                operationFormatter.describeWithEvents(row)
                        + ", but "
                        + operationFormatter.explainUnwritten(row)
                        + ".";
        return CounterexampleBuilder.of(history, List.of(story), List.of(row));
    }

    static Counterexample of(History history, CausalOrder order, CausalAnomaly pattern) {
        CausalExplanation story = new CausalExplanation(history, order);
        story.explain(pattern);
        return CounterexampleBuilder.of(history, story.sentences, story.proofRows());
    }

    /// Each read comes with the write that it found; without it, the read would prove something
    /// else.
    private List<Integer> proofRows() {
        Stream<Integer> sources =
                proof.stream().filter(order::isRead).map(order::origin).filter(write -> write >= 0);
        return Stream.concat(proof.stream(), sources).map(order::row).toList();
    }

    private void explain(CausalAnomaly pattern) {
        switch (pattern) {
            case CausalAnomaly.WriteCOInitRead(int write, int read) ->
                    explainInitialRead(write, read);
            case CausalAnomaly.WriteCORead(int first, int second, int read) ->
                    explainReplacedRead(first, second, read);
            case CausalAnomaly.CyclicCF(List<CausalAnomaly.CycleStep> steps) ->
                    explainConflicts(steps);
            case CausalAnomaly.WriteHBInitRead(int write, int read, List<Integer> premises) -> {
                explainImpossibleInitialRead(write, read);
                proof.addAll(premises);
            }
            case CausalAnomaly.CyclicHB(
                            List<CausalAnomaly.CycleStep> steps,
                            List<Integer> premises) -> {
                explainSessionCycle(steps);
                proof.addAll(premises);
            }
        }
    }

    private void explainInitialRead(int write, int read) {
        sentences.add(
                describe(read)
                        + ", the initial value, although "
                        + describe(write)
                        + " causally before that read. The causal chain:");
        chain(path(write, read));
    }

    private void explainReplacedRead(int first, int second, int read) {
        sentences.add(
                describe(read)
                        + ", although "
                        + describe(second)
                        + ", which is newer and causally before that read. Why it is newer:");
        chain(path(first, second));
        sentences.add("Why it is before the read:");
        chain(path(second, read));
    }

    private void explainConflicts(List<CausalAnomaly.CycleStep> steps) {
        sentences.add(
                "No single order of the writes explains all reads. These constraints form a"
                        + " cycle:");
        explainCycle(steps, this::explainConflictOrder);
    }

    private void explainImpossibleInitialRead(int write, int read) {
        proof.addAll(List.of(write, read));
        sentences.add(
                describe(read)
                        + ", the initial value, although "
                        + describe(write)
                        + " before that read in every order that explains the reads of "
                        + formatter.process(order.row(read))
                        + ".");
    }

    private void explainSessionCycle(List<CausalAnomaly.CycleStep> steps) {
        sentences.add(
                "No single order explains all reads of one process. These constraints form a"
                        + " cycle:");
        explainCycle(steps, this::explainSessionOrder);
    }

    /// Explains each edge of a cycle; `why` explains the edges that a read forces.
    private void explainCycle(List<CausalAnomaly.CycleStep> steps, ForcedOrderExplainer why) {
        for (int i = 0; i < steps.size(); i++) {
            CausalAnomaly.CycleStep step = steps.get(i);
            int next = steps.get((i + 1) % steps.size()).node();
            if (step.forcingRead() == CausalAnomaly.CycleStep.CAUSAL_ORDER)
                chain(List.of(step.node(), next));
            else why.explain(step.node(), next, step.forcingRead());
        }
    }

    private void explainSessionOrder(int older, int newer, int read) {
        explainOrder(older, newer, read, "with both writes before it");
    }

    private void explainConflictOrder(int older, int newer, int read) {
        explainOrder(older, newer, read, "with both writes causally before it:");
        chain(path(older, read), "    ");
    }

    private void explainOrder(int older, int newer, int read, String why) {
        proof.addAll(List.of(older, newer, read));
        sentences.add(
                "  "
                        + value(newer)
                        + " must be newer than "
                        + value(older)
                        + ": "
                        + describe(read)
                        + " "
                        + why);
    }

    private String value(int write) {
        return history.firstValue(order.row(write)).toString();
    }

    private String describe(int node) {
        return formatter.describeWithEvents(order.row(node));
    }

    /// The nodes of a shortest causal path between two nodes.
    private List<Integer> path(int from, int to) {
        List<Integer> nodes = new ArrayList<>(List.of(from));
        for (int edge : order.graph().path(from, to)) {
            nodes.add(order.graph().head(edge));
        }
        return nodes;
    }

    /// Lists a causal path, one line for each run of nodes of the same process; the nodes within a
    /// run are left out.
    private void chain(List<Integer> nodes) {
        chain(nodes, "  ");
    }

    private void chain(List<Integer> nodes, String margin) {
        for (int begin = 0; begin < nodes.size(); ) {
            int end = begin;
            while (end + 1 < nodes.size()
                    && precedesInSession(nodes.get(begin), nodes.get(end + 1))) end++;
            proof.addAll(List.of(nodes.get(begin), nodes.get(end)));
            addProcessSteps(margin, order.row(nodes.get(begin)), order.row(nodes.get(end)));
            begin = end + 1;
        }
    }

    /// A write of unknown outcome does not precede the later operations of its process.
    private boolean precedesInSession(int node, int other) {
        return history.outcome(order.row(node)) == OperationOutcome.OK
                && history.process(order.row(node)) == history.process(order.row(other));
    }

    private void addProcessSteps(String margin, int first, int last) {
        String then =
                first == last
                        ? ""
                        : ", then "
                                + formatter.describePast(last)
                                + " ("
                                + formatter.events(last)
                                + ")";
        sentences.add(margin + formatter.describeWithEvents(first) + then);
    }
}
