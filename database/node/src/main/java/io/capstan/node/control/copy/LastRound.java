package io.capstan.node.control.copy;

import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The end of a copy, while its source is fenced and drained.
///
/// 1. The [Copier] writes what the feed has up to `since`.
/// 2. An empty write moves the log of each target shard past [#completeAt]. A replica that has
///    applied a later stamp has all copied rows.
///
/// A leaderless target needs no empty writes, because all its replicas hold every copied row.
final class LastRound {

    private static final long TIMEOUT_MILLIS = 1_000;

    private final Catalog catalog;
    private final CopyCalls calls;
    private final TableCopy copy;
    private final HybridTime since;
    private final SortedSet<ShardId> asked = new TreeSet<>();
    private final SortedSet<ShardId> marked = new TreeSet<>();
    private @Nullable HybridTime complete;

    LastRound(Catalog catalog, CopyCalls calls, TableCopy copy, HybridTime since) {
        this.catalog = catalog;
        this.calls = calls;
        this.copy = copy;
        this.since = since;
    }

    /// `writtenUntil`: the target has the source's changes up to this time.
    void advance(CurrentTime now, HybridTime writtenUntil) {
        if (complete == null && !since.isAfter(writtenUntil)) complete = now.hybrid();
        if (complete == null) return;
        for (ShardId shard : shardsWithLog(copy.target()))
            if (asked.add(shard))
                calls.write(
                        copy.target(),
                        shard,
                        List.of(),
                        now.hybrid(),
                        now.hybrid().plusMillis(TIMEOUT_MILLIS),
                        (_, outcome) -> {
                            if (outcome instanceof Outcome.Done) marked.add(shard);
                            else asked.remove(shard);
                        });
    }

    private List<ShardId> shardsWithLog(TableEntry table) {
        return TableProtocol.of(table.policy()).has(Trait.ONE_ORDER)
                ? catalog.shardsOf(table.id()).values().stream()
                        .map(ShardDescriptor::shard)
                        .toList()
                : List.of();
    }

    /// A time after all writes of the copy, once the target is complete.
    Optional<HybridTime> completeAt() {
        return Optional.ofNullable(complete)
                .filter(_ -> marked.containsAll(shardsWithLog(copy.target())));
    }
}
