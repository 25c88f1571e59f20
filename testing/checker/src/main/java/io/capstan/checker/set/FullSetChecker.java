package io.capstan.checker.set;

import io.capstan.checker.history.History;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.ReportFigure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks every element of each set against all reads.
///
/// | figure | elements that |
/// | --- | --- |
/// | stable | are found by the latest reads |
/// | stale | are stable, but were missing from a read that began after they were known |
/// | lost | were known, but are not found by the latest reads |
/// | never-read | are neither |
/// | duplicated | a read found more than once |
/// | unexpected | a read found, although no process had tried to add them |
///
/// Lost, duplicated and unexpected elements are violations; stale ones only if the set must be
/// linearizable. The verdict is unknown if no element is stable. The cost is the number of reads
/// times the number of elements, up to the step limit.
public final class FullSetChecker {
    private static final double[] QUANTILES = {0, 0.5, 0.95, 0.99, 1};
    private static final long NANOS_IN_MILLI = 1_000_000;

    private final History history;
    private final boolean linearizable;
    private final List<ElementHistory> stable = new ArrayList<>();
    private final List<ElementHistory> stale = new ArrayList<>();
    private final List<ElementHistory> lost = new ArrayList<>();
    private final List<ElementHistory> neverRead = new ArrayList<>();
    private final SetReadAnalysis reads;

    private FullSetChecker(History history, boolean linearizable, CheckLimits limits) {
        this.history = history;
        this.linearizable = linearizable;
        this.reads = new SetReadAnalysis(history, limits);
    }

    /// Checks all elements against all reads.
    ///
    /// @param linearizable whether a read must find all elements that were known before it began
    public static CheckReport check(History history, boolean linearizable, CheckLimits limits) {
        return new FullSetChecker(history, linearizable, limits).check();
    }

    private CheckReport check() {
        for (int[] rows : history.rowsByKey()) {
            List<ElementHistory> elements = reads.take(rows);
            if (reads.unfinished() != null) break;
            elements.forEach(this::classify);
        }
        @Nullable Counterexample broken = counterexample();
        return new CheckReport(
                broken == null ? verdictWithoutViolation() : new Verdict.Violated(broken),
                linearizable ? "nothing lost and nothing stale" : "nothing lost",
                violation(),
                figures());
    }

    private void classify(ElementHistory element) {
        switch (element.outcome(history)) {
            case STABLE -> stable.add(element);
            case LOST -> lost.add(element);
            case NEVER_READ -> neverRead.add(element);
        }
        if (element.isStale(history)) stale.add(element);
    }

    private @Nullable Counterexample counterexample() {
        SetExplanation explanation = new SetExplanation(history);
        SetReadAnalysis.@Nullable ReadAnomaly duplicate = reads.firstDuplicate();
        SetReadAnalysis.@Nullable ReadAnomaly strange = reads.firstUnexpected();
        if (!lost.isEmpty()) return explanation.lost(lost.getFirst(), lost.size());
        if (duplicate != null) return explanation.duplicated(duplicate);
        if (strange != null) return explanation.unexpected(strange);
        return linearizable && !stale.isEmpty() ? explanation.stale(stale.getFirst()) : null;
    }

    private String violation() {
        if (!lost.isEmpty()) return "lost elements";
        if (reads.firstDuplicate() != null) return "contains duplicate elements";
        return reads.firstUnexpected() != null ? "contains unexpected elements" : "had stale reads";
    }

    private Verdict verdictWithoutViolation() {
        @Nullable String unfinished = reads.unfinished();
        if (unfinished != null) {
            return new Verdict.Unknown(unfinished);
        }
        return stable.isEmpty() && history.size() > 0
                ? new Verdict.Unknown("the latest reads found no element")
                : new Verdict.Valid();
    }

    private List<ReportFigure> figures() {
        List<ReportFigure> figures = new ArrayList<>();
        int attempts = stable.size() + lost.size() + neverRead.size();
        figures.add(ReportFigure.of("attempt-count", attempts));
        figures.add(ReportFigure.of("stable-count", stable.size()));
        figures.addAll(ElementFigures.of(history, "lost", numbers(lost)));
        figures.addAll(ElementFigures.of(history, "never-read", numbers(neverRead)));
        figures.addAll(ElementFigures.of(history, "stale", numbers(stale)));
        figures.addAll(ElementFigures.of(history, "duplicated", reads.duplicated()));
        figures.addAll(ElementFigures.of(history, "unexpected", reads.unexpected()));
        if (isTimed(stable)) figures.add(latencies("stable-latencies-ms", stable));
        if (isTimed(lost)) figures.add(latencies("lost-latencies-ms", lost));
        return figures;
    }

    private boolean isTimed(List<ElementHistory> known) {
        return known.stream().anyMatch(element -> history.hasTime(element.known));
    }

    private List<Integer> numbers(List<ElementHistory> elements) {
        Function<ElementHistory, Integer> number = element -> history.first(element.add);
        return elements.stream().map(number).toList();
    }

    /// The quantiles of the latencies, from the minimum to the maximum.
    private ReportFigure latencies(String name, List<ElementHistory> elements) {
        long[] sorted =
                elements.stream()
                        .mapToLong(element -> element.latencyNanos(history) / NANOS_IN_MILLI)
                        .sorted()
                        .toArray();
        LinkedHashMap<Value, Value> quantiles = new LinkedHashMap<>();
        for (double q : QUANTILES) {
            int index = Math.min(sorted.length - 1, (int) (sorted.length * q));
            quantiles.put(new Value.Symbol(Double.toString(q)), Value.of(sorted[index]));
        }
        return new ReportFigure(name, new Value.MapValue(quantiles));
    }
}
