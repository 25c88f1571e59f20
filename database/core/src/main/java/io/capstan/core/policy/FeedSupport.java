package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.version.ConflictRule;
import java.util.Optional;

/// Which policies have a feed, and what it promises.
public final class FeedSupport {
    private FeedSupport() {}

    /// Why a table with this policy has no feed; empty if it has one.
    public static Optional<String> obstacle(TablePolicy policy) {
        if (policy.has(Trait.LOSSY_FAILOVER))
            return Optional.of("a failover could take back changes that it has delivered");
        if (policy.has(Trait.BYZANTINE))
            return Optional.of("the replica that serves it would have to be trusted");

        return Optional.empty();
    }

    /// Whether SQL keeps rows there that merge by column.
    @Internal
    public static boolean isAvailableSqlTable(String name, TablePolicy policy) {
        return name.startsWith("sql.")
                && policy.quorum().filter(its -> its.conflict() == ConflictRule.CELLS).isPresent();
    }

    /// What the feed of a table with this policy gives, for its guarantee card.
    public static String cardText(TablePolicy policy) {
        return obstacle(policy)
                .map(why -> "refused: " + why)
                .orElse(
                        policy.has(Trait.ONE_ORDER)
                                ? "every acknowledged change, in order per key, with resolved times"
                                : "merged rows at least once; may skip superseded ones; no resolved times");
    }
}
