package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Position;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Tells which sessions have seen writes that the last recovery has lost.
///
/// A shard that may have lost the end of its log, or all rows, has the row `recovered/<id>`: its
/// table, and the time of the last entry that is left.
public record LostHistory(Catalog catalog) {
    public static final Bytes PREFIX = Bytes.utf8("recovered/");

    private static final Refusal REFUSAL =
            new Refusal(
                    ErrorCode.HISTORY_LOST,
                    "the session has seen writes that were lost when the cluster was recovered; start a new session");

    public static Bytes key(ShardId shard) {
        return PREFIX.concat(Bytes.ofLong(shard.value()));
    }

    public static Bytes value(TableId table, HybridTime keptUntil) {
        return Bytes.ofLong(table.value()).concat(Bytes.ofLong(keptUntil.value()));
    }

    /// [HybridTime#ZERO] if the cluster was never recovered.
    public HybridTime recoveredAt() {
        return catalog.row(CatalogKeys.RECOVERED)
                .map(row -> new HybridTime(row.longAt(0)))
                .orElse(HybridTime.ZERO);
    }

    /// Why the table cannot serve the session, as far as the catalog knows.
    public Optional<Refusal> refusal(TableId table, SessionToken token) {
        HybridTime recovered = recoveredAt();
        for (Map.Entry<ShardId, ReadPosition> each : token.positions().entrySet())
            if (recovered.isAfter(each.getValue().time())
                    && isLost(table, each.getKey(), each.getValue())) return Optional.of(REFUSAL);
        return Optional.empty();
    }

    /// The entries that the recovery itself has added have early times too, but a new
    /// [BoundsVersion].
    private boolean isLost(TableId table, ShardId shard, ReadPosition seen) {
        Optional<Bytes> own = catalog.row(key(shard));
        if (own.isEmpty()) return mayBeOfLostSplit(table, shard, seen);
        return endsBefore(own.get(), table, seen)
                && catalog.shard(shard)
                        .filter(now ->
                                !catalog.has(now, Trait.LOSSY_FAILOVER)
                                        && BoundsVersion.of(seen) >= BoundsVersion.of(now))
                        .isEmpty();
    }

    /// A shard from a split that no survivor has heard of has no row, and its table is unknown.
    private boolean mayBeOfLostSplit(TableId table, ShardId shard, ReadPosition seen) {
        return BoundsVersion.of(seen) > 0
                && catalog.shard(catalog.successor(shard)).isEmpty()
                && catalog.rows().subMap(PREFIX, PREFIX.prefixEnd()).values().stream()
                        .anyMatch(row -> endsBefore(row, table, seen));
    }

    private boolean endsBefore(Bytes row, TableId table, ReadPosition seen) {
        return isOrHasReplaced(table, new TableId(row.longAt(0)))
                && seen.time().value() > row.longAt(Long.BYTES);
    }

    private boolean isOrHasReplaced(TableId table, TableId recovered) {
        return table.equals(recovered)
                || catalog.copies().leadingTo(table).stream()
                        .anyMatch(copy -> copy.source().id().equals(recovered));
    }

    /// The same for a replica of a quorum table, which would otherwise excuse the writes of removed
    /// replicas. Until it is complete, another replica may still hold them.
    public Optional<Refusal> refusal(
            ShardId shard,
            SessionToken token,
            Predicate<Dot> isHeld,
            Supplier<HybridTime> completeUntil) {
        ReadPosition seen = token.positions().get(shard);
        if (seen == null
                || !(seen.position() instanceof Position.SeenEvents(var events))
                || !recoveredAt().isAfter(seen.time())) return Optional.empty();
        return events.counts().entrySet().stream()
                .filter(each ->
                        !each.getKey().replica().isNone()
                                && !isHeld.test(new Dot(each.getKey(), each.getValue())))
                .findFirst()
                .map(_ ->
                        completeUntil.get().isAfter(recoveredAt())
                                ? REFUSAL
                                : new Refusal(
                                        ErrorCode.LEVEL_UNPROVEN,
                                        "a replica lacks writes that the session saw before the cluster was recovered; retry, or start a new session"));
    }
}
