package io.capstan.checker.set;

import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.RegisterOperationKind;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.CounterexampleBuilder;
import io.capstan.checker.report.ReportFigure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the last read of each set.
///
/// | figure | elements that |
/// | --- | --- |
/// | lost | were acknowledged before the last read began, but are not in it |
/// | unexpected | are in it, although no process had tried to add them |
/// | recovered | are in it, although their addition was not acknowledged |
///
/// Lost and unexpected elements are violations. The verdict is unknown if the set was never read,
/// or if an element was acknowledged only after the last read had begun.
public final class FinalSetChecker {
    private final History history;
    private final CheckLimits limits;
    private final List<Integer> lost = new ArrayList<>();
    private final List<Integer> unexpected = new ArrayList<>();
    private final List<Integer> recovered = new ArrayList<>();
    private int attempts;
    private int acknowledged;
    private int found;
    private String violation = "";
    private @Nullable Counterexample counterexample;
    private @Nullable String unknown;

    private FinalSetChecker(History history, CheckLimits limits) {
        this.history = history;
        this.limits = limits;
    }

    public static CheckReport check(History history, CheckLimits limits) {
        return new FinalSetChecker(history, limits).check();
    }

    private CheckReport check() {
        for (int[] rows : history.rowsByKey()) {
            if (limits.cancellation().isRequested()) {
                unknown = "the time limit was reached; raise it";
                break;
            }
            check(rows);
        }
        Verdict whole = unknown == null ? new Verdict.Valid() : new Verdict.Unknown(unknown);
        return new CheckReport(
                counterexample == null ? whole : new Verdict.Violated(counterexample),
                "nothing lost and nothing unexpected",
                violation,
                figures());
    }

    private List<ReportFigure> figures() {
        List<ReportFigure> figures = new ArrayList<>();
        figures.add(ReportFigure.of("attempt-count", attempts));
        figures.add(ReportFigure.of("acknowledged-count", acknowledged));
        figures.add(ReportFigure.of("ok-count", found));
        figures.addAll(ElementFigures.of(history, "lost", lost));
        figures.addAll(ElementFigures.of(history, "unexpected", unexpected));
        figures.addAll(ElementFigures.of(history, "recovered", recovered));
        return figures;
    }

    private void check(int[] rows) {
        Map<Integer, Integer> tried = new TreeMap<>();
        Map<Integer, Integer> added = new TreeMap<>();
        int last = -1;
        for (int row : rows) {
            boolean ok = history.outcome(row) == OperationOutcome.OK;
            if (history.kind(row) != RegisterOperationKind.READ) {
                tried.putIfAbsent(history.first(row), row);
                if (ok) added.merge(history.first(row), row, this::sooner);
            } else if (ok && (last < 0 || sooner(last, row) == last)) {
                last = row;
            }
        }
        attempts += tried.size();
        acknowledged += added.size();
        if (last < 0) {
            unknown = new OperationFormatter(history).subject(rows[0]) + " was never read";
        } else {
            check(last, tried, added);
        }
    }

    private int sooner(int row, int other) {
        return history.completed(row) < history.completed(other) ? row : other;
    }

    /// @param tried for each element, the first attempt to add it
    /// @param added for each element, the first acknowledged addition
    private void check(int last, Map<Integer, Integer> tried, Map<Integer, Integer> added) {
        TreeSet<Integer> there = new TreeSet<>();
        for (int element : history.elements(last)) {
            there.add(element);
        }
        List<Integer> missing = new ArrayList<>();
        added.forEach((element, add) -> {
            if (there.contains(element)) return;
            if (history.completed(add) < history.invoked(last)) missing.add(element);
            else unknown = late(add);
        });
        List<Integer> strange = there.stream().filter(e -> !hadBegun(tried.get(e), last)).toList();
        there.stream()
                .filter(e -> hadBegun(tried.get(e), last) && !added.containsKey(e))
                .forEach(recovered::add);
        found += there.size() - strange.size();
        lost.addAll(missing);
        unexpected.addAll(strange);
        if (counterexample == null && !missing.isEmpty()) {
            violation = "lost elements";
            counterexample =
                    lost(added.getOrDefault(missing.getFirst(), last), last, missing.size());
        } else if (counterexample == null && !strange.isEmpty()) {
            violation = "contains unexpected elements";
            counterexample = unexpected(strange.getFirst(), last);
        }
    }

    private boolean hadBegun(@Nullable Integer add, int read) {
        return add != null && history.invoked(add) < history.completed(read);
    }

    private String late(int add) {
        return new OperationFormatter(history).describeWithEvents(add)
                + ", which was acknowledged only after the last read had begun; read the set once"
                + " more at the end, or use --workload set-full";
    }

    private Counterexample lost(int add, int last, int count) {
        OperationFormatter formatter = new OperationFormatter(history);
        String others = count == 1 ? "" : " " + (count - 1) + " more are lost.";
        String story =
                formatter.describeWithEvents(add)
                        + ", which was acknowledged, but the last read, by "
                        + formatter.process(last)
                        + " ("
                        + formatter.events(last)
                        + "), does not contain it: the element is lost."
                        + others;
        return CounterexampleBuilder.of(history, List.of(story), List.of(add, last));
    }

    private Counterexample unexpected(int element, int last) {
        OperationFormatter formatter = new OperationFormatter(history);
        String story =
                "The last read, by "
                        + formatter.process(last)
                        + " ("
                        + formatter.events(last)
                        + "), contains "
                        + history.value(element)
                        + ", which no process had tried to add.";
        return CounterexampleBuilder.of(history, List.of(story), List.of(last));
    }
}
