package io.capstan.checker.siblings;

import io.capstan.checker.convergence.FinalReads;
import io.capstan.checker.history.History;
import io.capstan.checker.history.OperationFormatter;
import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.report.CounterexampleBuilder;
import io.capstan.checker.report.ReportFigure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the final values of a table that keeps siblings.
public final class SiblingsChecker {
    private final History history;
    private final CheckLimits limits;
    private final FinalReads finals;
    private final OperationFormatter formatter;
    private int judged;
    private int kept;
    private @Nullable String unknown;

    /// A key with wrong final values.
    private record SiblingsViolation(String summary, String explanation, List<Integer> rows) {}

    private SiblingsChecker(History history, CheckLimits limits) {
        this.history = history;
        this.limits = limits;
        this.finals = FinalReads.of(history);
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
        for (int[] rows : history.rowsByKey()) {
            if (limits.cancellation().isRequested()) {
                unknown = "the time limit was reached; raise it";
                break;
            }
            Optional<SiblingsViolation> fault = check(rows);
            if (fault.isPresent()) {
                return report(violated(fault.get()), fault.get().summary());
            }
        }
        if (judged == 0 && history.size() > 0 && unknown == null) {
            unknown = "no key has a read marked :final? true, or one that began after all writes";
        }
        return report(unknown == null ? new Verdict.Valid() : new Verdict.Unknown(unknown), "");
    }

    private Verdict violated(SiblingsViolation fault) {
        return new Verdict.Violated(
                CounterexampleBuilder.of(history, List.of(fault.explanation()), fault.rows()));
    }

    private CheckReport report(Verdict verdict, String action) {
        return new CheckReport(
                verdict,
                "no acknowledged sibling lost",
                action,
                List.of(
                        ReportFigure.of("keys-with-final-reads", judged),
                        ReportFigure.of("siblings-left", kept)));
    }

    private Optional<SiblingsViolation> check(int[] rows) {
        List<Integer> reads = finals.of(rows);
        if (reads.isEmpty()) {
            return Optional.empty();
        }
        judged++;
        SiblingReplacements values = new SiblingReplacements(history, rows);
        Set<Integer> first = found(reads.getFirst());
        kept += first.size();
        for (int read : reads) {
            if (read != reads.getFirst() && found(read).equals(first)) continue;
            Optional<SiblingsViolation> fault =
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
    private Optional<SiblingsViolation> findInvalidValue(int read, SiblingReplacements values) {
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
                        new SiblingsViolation(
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

    private SiblingsViolation replacedValueReturned(int read, int value, int by) {
        String story =
                formatter.describeWithEvents(read)
                        + " at the end, although "
                        + formatter.describeWithEvents(by)
                        + " having seen "
                        + history.value(value)
                        + ": a replaced value has come back.";
        return new SiblingsViolation("returned a replaced value", story, List.of(by, read));
    }

    private Optional<SiblingsViolation> findLostValue(int read, SiblingReplacements values) {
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
                        new SiblingsViolation(
                                "lost a sibling", story, List.of(write.getValue(), read)));
            }
        }
        return Optional.empty();
    }

    private Optional<SiblingsViolation> findDisagreement(
            int read, Set<Integer> found, int other, SiblingReplacements values) {
        Set<Integer> difference = found(other);
        for (int value : found) {
            if (!difference.remove(value)) difference.add(value);
        }
        if (difference.isEmpty()) {
            return Optional.empty();
        }
        if (!finals.areMarked() && difference.stream().allMatch(values::isOpen)) {
            unknown =
                    "a write of unknown outcome may have taken effect between the last reads; mark"
                            + " the final reads with :final? true";
            return Optional.empty();
        }
        String story =
                formatter.describeWithEvents(other)
                        + " at the end, but "
                        + formatter.describeWithEvents(read)
                        + ": the replicas do not agree.";
        return Optional.of(
                new SiblingsViolation(
                        "did not converge", story, new ArrayList<>(List.of(read, other))));
    }
}
