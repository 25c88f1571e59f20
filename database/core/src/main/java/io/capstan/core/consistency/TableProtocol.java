package io.capstan.core.consistency;

import io.capstan.core.Internal;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// What the public [TablePolicy] has no components for, and keeps in the text of its `replication`.
/// A node's catalog and replicas hold this form, so that no request reads that text.
///
/// @param options those that the protocol declares, such as `ack`
@Internal
public record TableProtocol(
        String name, Set<Trait> traits, SortedMap<String, String> options, boolean keepsPrefixes) {
    public TableProtocol {
        Set<Trait> copy = Trait.setOf();
        copy.addAll(traits);
        traits = Collections.unmodifiableSet(copy);
        options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
    }

    public static TableProtocol of(TablePolicy policy) {
        Set<Trait> traits = Trait.setOf(Trait.values());
        traits.removeIf(trait -> !policy.has(trait));
        return new TableProtocol(
                policy.replication(), traits, policy.protocolOptions(), policy.keepsPrefixes());
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    public boolean runsPrograms() {
        return has(Trait.TRANSACTIONS) || has(Trait.IN_MEMORY);
    }
}
