package io.capstan.checker.report;

import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.linearizability.ModelSearch;
import io.capstan.checker.linearizability.Verdict;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The result of a check that names anomalies, with one example of each kind.
///
/// @param guarantee what was checked, such as `serializable`
/// @param violations anomalies that the guarantee forbids
/// @param allowed anomalies that only a stronger guarantee forbids
/// @param undecided why the check could not be completed, if so
public record AnomalyReport(
        String guarantee,
        List<Anomaly> violations,
        List<Anomaly> allowed,
        Optional<String> undecided,
        List<ReportFigure> figures) {
    public AnomalyReport {
        violations = List.copyOf(violations);
        allowed = List.copyOf(allowed);
        figures = List.copyOf(figures);
    }

    /// The report of a check that could not begin.
    public static AnomalyReport unknown(String guarantee, String reason) {
        return new AnomalyReport(guarantee, List.of(), List.of(), Optional.of(reason), List.of());
    }

    /// The report of a search for a linearization of the operations.
    public static AnomalyReport ofSearch(
            ModelSearch.Result result, List<RecordedOperation> operations) {
        String guarantee = "linearizable";
        return switch (result) {
            case ModelSearch.Linearizable _ ->
                    new AnomalyReport(guarantee, List.of(), List.of(), Optional.empty(), List.of());
            case ModelSearch.Undecided(String reason) -> unknown(guarantee, reason);
            case ModelSearch.NotLinearizable(int last, var orders, var involved) -> {
                List<String> sentences = new ArrayList<>(orders);
                sentences.addFirst(
                        "no order explains " + operations.get(last).describeWithEvents() + ".");
                Anomaly anomaly =
                        Anomaly.of(
                                "nonlinearizable",
                                sentences,
                                involved.stream().map(operations::get).toList());
                yield new AnomalyReport(
                        guarantee, List.of(anomaly), List.of(), Optional.empty(), List.of());
            }
        };
    }

    /// A violation decides, even if the check was not completed. The counter-example has only
    /// sentences; the operations are in [#violations].
    public Verdict verdict() {
        if (violations.isEmpty()) {
            return undecided.<Verdict>map(Verdict.Unknown::new).orElseGet(Verdict.Valid::new);
        }
        List<String> lines =
                violations.stream().flatMap(anomaly -> anomaly.lines().stream()).toList();
        return new Verdict.Violated(new Counterexample(Value.nil(), List.of(), lines));
    }

    public List<String> violationNames() {
        return violations.stream().map(Anomaly::name).distinct().toList();
    }

    public List<String> allowedNames() {
        return allowed.stream().map(Anomaly::name).distinct().toList();
    }

    /// Adds the report on another part of the history: its new kinds of anomalies, and its counts.
    public AnomalyReport plus(AnomalyReport other) {
        Map<String, Value> sums = new LinkedHashMap<>();
        Stream.concat(figures.stream(), other.figures.stream())
                .forEach(figure -> sums.merge(figure.name(), figure.value(), AnomalyReport::sum));
        return new AnomalyReport(
                guarantee,
                firstOfEachName(violations, other.violations),
                firstOfEachName(allowed, other.allowed),
                undecided.or(other::undecided),
                sums.entrySet().stream()
                        .map(sum -> new ReportFigure(sum.getKey(), sum.getValue()))
                        .toList());
    }

    private static Value sum(Value first, Value second) {
        return first instanceof Value.IntegerValue(long a)
                        && second instanceof Value.IntegerValue(long b)
                ? Value.of(a + b)
                : first;
    }

    private static List<Anomaly> firstOfEachName(List<Anomaly> first, List<Anomaly> second) {
        Map<String, Anomaly> byName = new LinkedHashMap<>();
        Stream.concat(first.stream(), second.stream())
                .forEach(anomaly -> byName.putIfAbsent(anomaly.name(), anomaly));
        return List.copyOf(byName.values());
    }
}
