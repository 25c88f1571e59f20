package io.capstan.checker;

import io.capstan.checker.causal.CausalChecker;
import io.capstan.checker.convergence.ConvergenceChecker;
import io.capstan.checker.history.History;
import io.capstan.checker.history.ReadsFrom;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.LinearizabilityChecker;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.session.SessionChecker;
import io.capstan.checker.set.FinalSetChecker;
import io.capstan.checker.set.FullSetChecker;
import io.capstan.checker.siblings.SiblingsChecker;
import io.capstan.checker.staleness.StalenessChecker;
import java.util.Optional;

/// Checks a history with the checker that belongs to its workload.
public final class HistoryChecker {
    static final String EMPTY = "the history has no operations, so there is nothing to check";

    private HistoryChecker() {}

    /// Why the history cannot be checked: something that its workload needs is missing.
    public static Optional<String> unsupportedReason(History history) {
        return switch (history.workload()) {
            case CAUSAL, SIBLINGS -> ReadsFrom.of(history).ambiguity();
            case BOUNDED -> StalenessChecker.invalidTimes(history);
            case REGISTER, CAS_REGISTER, KV, SESSIONS, CONVERGENCE, SET, SET_FULL ->
                    Optional.empty();
        };
    }

    /// An empty history is unknown: more likely than not, its recording failed.
    public static CheckReport check(History history, CheckOptions terms, CheckLimits limits) {
        CheckReport report = checkWorkload(history, terms, limits);
        return history.size() > 0
                ? report
                : new CheckReport(
                        new Verdict.Unknown(EMPTY),
                        report.guarantee(),
                        report.violation(),
                        report.figures());
    }

    private static CheckReport checkWorkload(
            History history, CheckOptions terms, CheckLimits limits) {
        return switch (history.workload()) {
            case REGISTER, CAS_REGISTER, KV ->
                    CheckReport.ofLinearizability(LinearizabilityChecker.check(history, limits));
            case SESSIONS -> SessionChecker.check(history, terms.guarantees(), limits);
            case CAUSAL -> CausalChecker.check(history, terms.model(), limits);
            case BOUNDED -> StalenessChecker.check(history, terms.bound(), limits);
            case CONVERGENCE -> ConvergenceChecker.check(history, terms.clockErrorNanos(), limits);
            case SIBLINGS -> SiblingsChecker.check(history, limits);
            case SET -> FinalSetChecker.check(history, limits);
            case SET_FULL -> FullSetChecker.check(history, terms.linearizable(), limits);
        };
    }
}
