package io.capstan.recording.judge;

import io.capstan.checker.causal.CausalChecker;
import io.capstan.checker.causal.CausalModel;
import io.capstan.checker.convergence.ConvergenceChecker;
import io.capstan.checker.history.History;
import io.capstan.checker.history.HistoryWorkload;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Counterexample;
import io.capstan.checker.linearizability.LinearizabilityChecker;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.CheckReport;
import io.capstan.checker.session.SessionChecker;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.siblings.SiblingsChecker;
import io.capstan.checker.staleness.StalenessBound;
import io.capstan.checker.staleness.StalenessChecker;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.HistorySlice;
import io.capstan.recording.operation.RunHistory;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Predicate;

/// A check of one guarantee, with its checker from the `checker` module.
sealed interface GuaranteeCheck {
    /// Linearizability of all operations (`all`), or only of those that asked for it.
    record Linearizable(boolean all) implements GuaranteeCheck {}

    /// The session guarantees, key by key.
    record SessionOrder(EnumSet<SessionGuarantee> guarantees) implements GuaranteeCheck {
        public SessionOrder {
            guarantees = guarantees.clone();
        }
    }

    /// Causal consistency over all keys: a read includes what its session wrote and read, and
    /// everything that this depends on.
    record CausalOrder() implements GuaranteeCheck {}

    /// Bounded staleness: a read misses nothing that was known for longer than the bound.
    record BoundedStaleness(StalenessBound bound) implements GuaranteeCheck {}

    /// Convergence: the last write to each key remains at the end. Writes without versions are
    /// ordered by their times, if `clockErrorNanos` is given.
    record Convergence(OptionalLong clockErrorNanos) implements GuaranteeCheck {}

    /// Siblings: at the end every value remains that no write had seen and replaced.
    record SiblingsKept() implements GuaranteeCheck {}

    /// The name of the guarantee, for messages.
    default String guarantee() {
        return switch (this) {
            case Linearizable _ -> "linearizability";
            case SessionOrder _ -> "session consistency";
            case CausalOrder _ -> "causal consistency";
            case BoundedStaleness _ -> "freshness";
            case Convergence _ -> "convergence";
            case SiblingsKept _ -> "sibling retention";
        };
    }

    /// What is true if the check finds no violation, for messages.
    default String summary() {
        return switch (this) {
            case Linearizable(boolean all) ->
                    (all ? "all reads and writes" : "all writes") + " are linearizable";
            case SessionOrder(EnumSet<SessionGuarantee> guarantees) ->
                    guarantees.contains(SessionGuarantee.READ_YOUR_WRITES)
                                    || guarantees.contains(SessionGuarantee.MONOTONIC_READS)
                            ? "sessions never went backwards"
                            : guarantees.isEmpty()
                                    ? "every value that was read had been written"
                                    : "every write was newer than what its session had seen";
            case CausalOrder _ -> "every read included its causal dependencies";
            case BoundedStaleness(StalenessBound bound) ->
                    switch (bound.since()) {
                        case ACKNOWLEDGED ->
                                "no read missed an acknowledged write"
                                        + (bound.nanos() == 0 ? "" : " older than the bound");
                        case READ -> "no read was older than an earlier one";
                    };
            case Convergence _ -> "all replicas hold the same rows, with the last writes";
            case SiblingsKept _ ->
                    "all replicas hold the same rows, with every sibling that no write had seen"
                            + " and replaced";
        };
    }

    private HistoryWorkload workload() {
        return switch (this) {
            case Linearizable _ -> HistoryWorkload.KV;
            case SessionOrder _ -> HistoryWorkload.SESSIONS;
            case CausalOrder _ -> HistoryWorkload.CAUSAL;
            case BoundedStaleness _ -> HistoryWorkload.BOUNDED;
            case Convergence _ -> HistoryWorkload.CONVERGENCE;
            case SiblingsKept _ -> HistoryWorkload.SIBLINGS;
        };
    }

    /// The operations to check. A read without a value may have found any deletion, so the causal
    /// check uses only keys that were never deleted.
    private Predicate<ClientOperation> operations(RunHistory runHistory) {
        return switch (this) {
            case Linearizable(boolean all) -> operation -> all || operation.isLinearizable();
            case SessionOrder _, BoundedStaleness _, Convergence _, SiblingsKept _ -> _ -> true;
            case CausalOrder _ -> {
                TreeSet<String> deleted = new TreeSet<>();
                for (RunHistory.Entry entry : runHistory.entries())
                    if (entry.operation().kind() == ClientOperation.Kind.DELETE)
                        deleted.add(entry.operation().key());
                yield operation -> !deleted.contains(operation.key());
            }
        };
    }

    private CheckReport report(History history, CheckLimits limits) {
        return switch (this) {
            case Linearizable _ ->
                    CheckReport.ofLinearizability(LinearizabilityChecker.check(history, limits));
            case SessionOrder(EnumSet<SessionGuarantee> guarantees) ->
                    SessionChecker.check(history, guarantees, limits);
            case CausalOrder _ -> CausalChecker.check(history, CausalModel.CC, limits);
            case BoundedStaleness(StalenessBound bound) ->
                    StalenessChecker.check(history, bound, limits);
            case Convergence(OptionalLong error) ->
                    ConvergenceChecker.check(history, error, limits);
            case SiblingsKept _ -> SiblingsChecker.check(history, limits);
        };
    }

    /// The first violation; without one, the first unknown verdict; otherwise valid.
    static RunVerdict checkAll(
            List<GuaranteeCheck> checks, RunHistory history, CheckLimits limits) {
        return RunVerdict.ofAll(checks.stream().map(check -> check.check(history, limits)));
    }

    /// Checks what clients saw.
    default RunVerdict check(RunHistory runHistory, CheckLimits limits) {
        HistorySlice excerpt = HistorySlice.of(runHistory, workload(), operations(runHistory));
        return switch (report(excerpt.history(), limits).verdict()) {
            case Verdict.Valid _ -> new RunVerdict.Valid(summary());
            case Verdict.Unknown(String reason) -> new RunVerdict.Unknown(reason);
            case Verdict.Violated(Counterexample example) ->
                    new RunVerdict.Violated(
                            guarantee(),
                            example.sentences(),
                            Optional.of(TimedCounterexample.of(example, excerpt)));
        };
    }
}
