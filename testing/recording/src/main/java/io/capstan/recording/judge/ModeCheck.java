package io.capstan.recording.judge;

import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.staleness.StalenessBound;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Guarantees;
import io.capstan.recording.operation.RunHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;

/// Checks the operations of one mode of a front end's card, on the keys with its [#keyPrefix].
///
/// These protocols show no versions. So of two writes to a table that merges by timestamp, one
/// counts as newer only if it began more than `clockError` after the other had ended.
public record ModeCheck(Guarantees table, AccessMode mode, Duration clockError) {
    public static String keyPrefix(AccessMode mode) {
        return mode.name() + "-";
    }

    public RunVerdict check(RunHistory history, CheckLimits limits) {
        RunHistory own = history.ofKeys(keyPrefix(mode));
        return switch (GuaranteeCheck.checkAll(checks(own.isQuiescent()), own, limits)) {
            case RunVerdict.Violated violated -> violated;
            case RunVerdict.Unknown(String reason) ->
                    new RunVerdict.Unknown(mode.name() + ": " + reason);
            case RunVerdict.Valid _ ->
                    hasReadValue(own)
                            ? new RunVerdict.Valid(
                                    mode.name()
                                            + " reads are "
                                            + mode.level()
                                            + (needsFreshness()
                                                    ? " and miss no acknowledged write"
                                                    : ""))
                            : new RunVerdict.Unknown(
                                    "no "
                                            + mode.name()
                                            + " read has found a value, so nothing was tested");
        };
    }

    private static boolean hasReadValue(RunHistory history) {
        return history.entries().stream()
                .anyMatch(entry -> entry.operation().readValue().isPresent());
    }

    private boolean needsFreshness() {
        return mode.seesAcknowledged() && !mode.isLinearizable();
    }

    private List<GuaranteeCheck> checks(boolean hasFinalReads) {
        TablePolicy policy = table.policy();
        long errorNanos = policy.has(Trait.ONE_ORDER) ? 0 : clockError.toNanos();
        List<GuaranteeCheck> checks = new ArrayList<>();
        checks.add(new GuaranteeCheck.SessionOrder(EnumSet.noneOf(SessionGuarantee.class)));
        ExpectedGuarantees level = new ExpectedGuarantees(table, mode.level());
        if (mode.isLinearizable() || mode.isSessionLevel()) checks.addAll(level.levelChecks());
        if (policy.has(Trait.LOSSY_FAILOVER) && level.isPromised())
            return checks.stream().filter(GuaranteeCheck.SessionOrder.class::isInstance).toList();
        if (mode.level() instanceof Consistency.Bounded(Duration bound))
            checks.add(
                    new GuaranteeCheck.BoundedStaleness(
                            new StalenessBound(bound.toNanos(), errorNanos)));
        if (needsFreshness())
            checks.add(new GuaranteeCheck.BoundedStaleness(new StalenessBound(0, errorNanos)));
        if (policy.has(Trait.TRANSACTIONS) && !mode.isLinearizable())
            checks.add(new GuaranteeCheck.Linearizable(false));
        if (hasFinalReads) checks.add(new GuaranteeCheck.Convergence(OptionalLong.of(errorNanos)));
        return checks;
    }
}
