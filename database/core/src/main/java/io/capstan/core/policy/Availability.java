package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.Trait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A card's promise that a kind of request is served on every side of a partition that has what it
/// `needs`.
///
/// @param label the requests, as the card names them
/// @param lasts for how long after the cut; empty for as long as it stays
@Internal
public record Availability(
        Kind kind, AccessMode mode, String label, Requirement needs, Optional<Duration> lasts) {
    /// An `INCREMENT` counts once. `SEVERAL_ROWS` are written all or none. `GENERATED_KEY` is an
    /// insert that uses a sequence.
    public enum Kind {
        READ,
        WRITE,
        INCREMENT,
        SEVERAL_ROWS,
        GENERATED_KEY
    }

    public Availability(Kind kind, AccessMode mode, String label, Requirement needs) {
        this(kind, mode, label, needs, Optional.empty());
    }

    /// Some levels are answered by few replicas only while these can prove them.
    public static List<Availability> ofReads(Guarantees table, AccessMode mode, String label) {
        Requirement few = Requirement.ofReads(table, mode.level());
        Requirement current =
                table.policy().has(Trait.ONE_ORDER)
                                || new QuorumSizes(table.policy()).readsLinearizably(mode.level())
                        ? Requirement.ofWrites(table)
                        : few.and(Requirement.of(table.policy().replicas()));
        Availability always = new Availability(Kind.READ, mode, label, current);
        if (few.equals(current) || mode.level() instanceof Consistency.Causal)
            return List.of(always);
        if (mode.level() instanceof Consistency.Bounded(Duration bound))
            return List.of(
                    always,
                    new Availability(
                            Kind.READ,
                            mode,
                            label + " for up to " + Durations.format(bound),
                            few,
                            Optional.of(bound)));
        String proviso =
                mode.isSessionLevel() && !mode.seesAcknowledged()
                        ? " (unless it lacks a write that the session has made or seen)"
                        : "";
        return List.of(new Availability(Kind.READ, mode, label + proviso, few));
    }

    public Availability needing(Requirement other) {
        return new Availability(kind, mode, label, other, lasts);
    }

    /// Single writes, and transactions if the table has them. The caller may add to the list.
    public static List<Availability> ofWrites(Guarantees table, AccessMode mode) {
        List<Availability> promises = new ArrayList<>();
        promises.add(new Availability(Kind.WRITE, mode, "writes", Requirement.ofWrites(table)));
        if (table.policy().has(Trait.TRANSACTIONS))
            promises.add(
                    new Availability(
                            Kind.SEVERAL_ROWS, mode, "transactions", Requirement.ofWrites(table)));
        return promises;
    }
}
