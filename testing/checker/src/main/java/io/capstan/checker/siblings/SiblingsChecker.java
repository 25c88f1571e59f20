package io.capstan.checker.siblings;

import io.capstan.checker.convergence.FinalStateCheck;
import io.capstan.checker.convergence.FinalStateCheck.Violation;
import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.ReportFigure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Checks the final values of a table that keeps siblings.
public final class SiblingsChecker {
    private final History history;
    private final FinalStateCheck finalState;
    private final OperationFormatter formatter;
    private int kept;

    private SiblingsChecker(History history, CheckLimits limits) {
        this.history = history;
        this.finalState = new FinalStateCheck(history, limits);
        this.formatter = new OperationFormatter(history);
    }

    public static CheckReport check(History history, CheckLimits limits) {
        return new SiblingsChecker(history, limits).check();
    }

    private CheckReport check() {
        Optional<String> ambiguity = ReadsFrom.of(history).ambiguity();
        if (ambiguity.isPresent()) {
            return report(new Verdict.Unknown(ambiguity.get()), "");
        }
        return finalState.run(this::checkKey, this::report);
    }

    private CheckReport report(Verdict verdict, String action) {
        return new CheckReport(
                verdict,
                "no acknowledged sibling lost",
                action,
                List.of(finalState.keysWithFinalReads(), ReportFigure.of("siblings-left", kept)));
    }

    private Optional<Violation> checkKey(int[] rows, List<Integer> reads) {
        SiblingReplacements values = new SiblingReplacements(history, rows);
        Set<Integer> first = found(reads.getFirst());
        kept += first.size();
        for (int read : reads) {
            if (read != reads.getFirst() && found(read).equals(first)) continue;
            Optional<Violation> fault =
                    findInvalidValue(read, values)
                            .or(() -> findLostValue(read, values))
                            .or(() -> findDisagreement(reads.getFirst(), first, read, values));
            if (fault.isPresent()) {
                return fault;
            }
        }
        return Optional.empty();
    }

    private Set<Integer> found(int read) {
        Set<Integer> found = new TreeSet<>();
        for (int value : history.elements(read)) {
            found.add(value);
        }
        return found;
    }

    /// Finds a value in the read that was never written or had been replaced.
    private Optional<Violation> findInvalidValue(int read, SiblingReplacements values) {
        for (int value : found(read)) {
            if (!values.writers().containsKey(value) && value != history.initial()) {
                String story =
                        formatter.describeWithEvents(read)
                                + ", which holds "
                                + history.value(value)
                                + ", but "
                                + formatter.explainUnwritten(read, value)
                                + ".";
                return Optional.of(
                        new Violation(
                                "returned a value that had not been written",
                                story,
                                List.of(read)));
            }
            int by = values.replacedBy(value);
            if (by >= 0) {
                return Optional.of(replacedValueReturned(read, value, by));
            }
        }
        return Optional.empty();
    }

    private Violation replacedValueReturned(int read, int value, int by) {
        String story =
                formatter.describeWithEvents(read)
                        + " at the end, although "
                        + formatter.describeWithEvents(by)
                        + " having seen "
                        + history.value(value)
                        + ": a replaced value has come back.";
        return new Violation("returned a replaced value", story, List.of(by, read));
    }

    private Optional<Violation> findLostValue(int read, SiblingReplacements values) {
        Set<Integer> explained = values.accountedFor(found(read));
        for (Map.Entry<Integer, Integer> write : values.writers().entrySet()) {
            boolean acknowledged = history.outcome(write.getValue()) == OperationOutcome.OK;
            if (acknowledged && !explained.contains(write.getKey())) {
                String story =
                        formatter.describeWithEvents(read)
                                + " at the end, although "
                                + formatter.describeWithEvents(write.getValue())
                                + ", which was acknowledged, and no write that had seen it"
                                + " replaced it: a sibling was lost.";
                return Optional.of(
                        new Violation("lost a sibling", story, List.of(write.getValue(), read)));
            }
        }
        return Optional.empty();
    }

    private Optional<Violation> findDisagreement(
            int read, Set<Integer> found, int other, SiblingReplacements values) {
        Set<Integer> difference = found(other);
        for (int value : found) {
            if (!difference.remove(value)) difference.add(value);
        }
        if (difference.isEmpty()) {
            return Optional.empty();
        }
        if (!finalState.areReadsMarked() && difference.stream().allMatch(values::isOpen)) {
            finalState.markUnknown(
                    "a write of unknown outcome may have taken effect between the last reads; mark"
                            + " the final reads with :final? true");
            return Optional.empty();
        }
        return Optional.of(finalState.disagreement(read, other));
    }
}
