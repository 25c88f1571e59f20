package io.capstan.core.policy;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Trait;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What a protocol makes of the options of one table.
///
/// - `options`: its own ones with their defaults, as they are stored and printed. A value such as
///   `majority` stays a word, so that it follows when the number of replicas is altered.
/// - `defaultLevel`: the table's `consistency` unless one is given.
/// - `merging`: how concurrent writes are merged; present exactly without [Trait#ONE_ORDER].
public record ProtocolSettings(
        Set<Trait> traits,
        Map<String, String> options,
        Consistency defaultLevel,
        Optional<QuorumPolicy> merging) {
    public ProtocolSettings {
        Invariant.check(
                traits.contains(Trait.ONE_ORDER) == merging.isEmpty(),
                "traits %s with %s",
                traits,
                merging);
    }

    /// For a protocol with one order of writes.
    public ProtocolSettings(
            Set<Trait> traits, Map<String, String> options, Consistency defaultLevel) {
        this(traits, options, defaultLevel, Optional.empty());
    }
}
