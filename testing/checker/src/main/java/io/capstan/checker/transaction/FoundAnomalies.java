package io.capstan.checker.transaction;

import io.capstan.checker.report.Anomaly;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The anomalies found so far: of each classification the smallest example.
final class FoundAnomalies {
    /// Steps listed of one transaction; the others are counted.
    private static final int MAX_STEPS = 40;

    /// A cycle, and the case in which it exists.
    record Case(String caption, DependencyCycle cycle) {}

    private record Example(List<String> sentences, List<Case> cases, List<Integer> involved) {}

    private final List<Transaction> transactions;
    private final Map<AnomalyClass, Example> examples =
            new TreeMap<>(
                    Comparator.comparing(AnomalyClass::order)
                            .thenComparing(AnomalyClass::type)
                            .thenComparing(AnomalyClass::usesPredicate));

    FoundAnomalies(List<Transaction> transactions) {
        this.transactions = transactions;
    }

    /// A transaction is named by its position in the order of invocation.
    static String name(int transaction) {
        return "T" + transaction;
    }

    void add(AnomalyType type, Supplier<String> sentence, Integer... involved) {
        add(AnomalyClass.of(type, false), sentence, involved);
    }

    void add(AnomalyClass classification, Supplier<String> sentence, Integer... involved) {
        examples.computeIfAbsent(
                classification,
                _ -> new Example(List.of(sentence.get()), List.of(), List.of(involved)));
    }

    void addCycle(AnomalyClass classification, DependencyCycle cycle) {
        addCases(
                classification,
                List.of(),
                List.of(new Case("Each transaction must come before the next", cycle)));
    }

    void addCases(AnomalyClass classification, List<String> sentences, List<Case> cases) {
        List<Integer> involved =
                cases.stream()
                        .flatMap(each -> each.cycle.edges().stream())
                        .map(Dependency::from)
                        .toList();
        examples.merge(
                classification,
                new Example(sentences, cases, involved),
                (old, next) -> next.involved.size() < old.involved.size() ? next : old);
    }

    boolean violate(IsolationLevel level) {
        return examples.keySet().stream().anyMatch(found -> found.violates(level));
    }

    List<Anomaly> anomalies(Predicate<AnomalyClass> wanted) {
        return examples.entrySet().stream()
                .filter(entry -> wanted.test(entry.getKey()))
                .filter(entry ->
                        examples.keySet().stream()
                                .noneMatch(other -> other.supersedes(entry.getKey())))
                .map(entry -> anomaly(entry.getKey(), entry.getValue()))
                .toList();
    }

    /// The weakest levels that the anomalies rule out.
    List<IsolationLevel> ruledOut() {
        List<IsolationLevel> all = IsolationLevel.all().stream().filter(this::violate).toList();
        return all.stream()
                .filter(level -> all.stream().filter(level::implies).count() == 1)
                .toList();
    }

    private Anomaly anomaly(AnomalyClass classification, Example example) {
        List<String> sentences = new ArrayList<>(example.sentences);
        sentences.addFirst(classification.type().meaning() + ".");
        return new Anomaly(
                classification.name(),
                sentences,
                example.cases.stream()
                        .map(each ->
                                new Anomaly.Cycle(
                                        each.caption,
                                        each.cycle.edges().stream().map(this::edge).toList()))
                        .toList(),
                example.involved.stream().distinct().sorted().map(this::operation).toList());
    }

    private Anomaly.Edge edge(Dependency edge) {
        return new Anomaly.Edge(
                operation(edge.from()),
                operation(edge.to()),
                edge.kind().label(),
                edge.key(),
                edge.reason().explain(edge.from(), edge.to()));
    }

    private Anomaly.Operation operation(int transaction) {
        List<Step> steps = transactions.get(transaction).steps();
        List<String> shown =
                new ArrayList<>(steps.stream().limit(MAX_STEPS).map(Step::toString).toList());
        if (steps.size() > MAX_STEPS) shown.add("... (" + steps.size() + " steps)");
        return new Anomaly.Operation(
                name(transaction), transactions.get(transaction).span(), shown);
    }
}
