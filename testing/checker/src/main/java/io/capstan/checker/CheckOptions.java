package io.capstan.checker;

import io.capstan.checker.causal.CausalModel;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.staleness.StalenessBound;
import java.util.EnumSet;
import java.util.OptionalLong;

/// Options of a check; each applies to one or two workloads.
///
/// @param guarantees of `sessions`
/// @param model of `causal`
/// @param stalenessNanos of `bounded`
/// @param clockErrorNanos of `bounded` and `convergence`; if absent, `bounded` allows no clock
///   error and `convergence` does not order writes by time
/// @param linearizable of `set-full`: whether stale reads are violations
public record CheckOptions(
        EnumSet<SessionGuarantee> guarantees,
        CausalModel model,
        long stalenessNanos,
        OptionalLong clockErrorNanos,
        boolean linearizable) {
    public CheckOptions {
        guarantees = guarantees.clone();
    }

    /// The defaults: all four session guarantees, plain causal consistency, no staleness, sets that
    /// may be stale.
    public static CheckOptions standard() {
        return new CheckOptions(
                EnumSet.allOf(SessionGuarantee.class),
                CausalModel.CC,
                0,
                OptionalLong.empty(),
                false);
    }

    /// How stale a read of `bounded` may be.
    StalenessBound bound() {
        return new StalenessBound(stalenessNanos, clockErrorNanos.orElse(0));
    }
}
