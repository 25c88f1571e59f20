package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;

/// One way in which the clients of a front end read and write rows, and what their reads then show.
///
/// @param name the protocol's word for it, such as `QUORUM`, or [#DEFAULT]
/// @param seesAcknowledged whether a read sees every acknowledged write, whatever its level
/// @param hasConditions whether a write with a condition is a compare-and-set
@Internal
public record AccessMode(
        String name, Consistency level, boolean seesAcknowledged, boolean hasConditions) {
    /// The requests name no level.
    public static final String DEFAULT = "default";

    /// With the table's own quorums.
    public static AccessMode of(String name, Guarantees table, Consistency level) {
        boolean overlaps =
                !table.policy().has(Trait.ONE_ORDER)
                        && table.readOfMeetsWrites(Requirement.ofReads(table, level).replicas());
        return new AccessMode(name, level, overlaps, table.policy().supportsConditions());
    }

    public boolean isDefault() {
        return name.equals(DEFAULT);
    }

    public boolean isLinearizable() {
        return level instanceof Consistency.Linearizable;
    }

    /// Whether the level speaks of what one session has done.
    public boolean isSessionLevel() {
        return switch (level) {
            case Consistency.Linearizable unused -> false;
            case Consistency.Bounded unused -> false;
            case Consistency.Eventual unused -> false;
            case Consistency.Causal unused -> true;
            case Consistency.ReadYourWrites unused -> true;
            case Consistency.MonotonicReads unused -> true;
        };
    }

    /// What its reads show, in words.
    public String describe() {
        if (isLinearizable()) return level.toString();
        return level
                + (seesAcknowledged
                        ? ", sees every acknowledged write"
                        : ", may miss acknowledged writes");
    }
}
