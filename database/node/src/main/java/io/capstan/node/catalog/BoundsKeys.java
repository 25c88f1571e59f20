package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;

/// The keys of the system table for splits and merges.
///
/// | key | value |
/// | --- | --- |
/// | `reserved/` id of the left shard | the [BoundsIntent] of a split or merge under way |
/// | `resharded/` table id | the left shard and the epoch of the table's last split or merge |
/// | `shard_merged/` id | the ids of the shard that it was merged into, and of their table |
/// | `shard_boundary/` table id, routing key | empty; a user has asked for this boundary |
///
/// They sort in the order of an id's life: `next/`, `reserved/`, `shard/`, `shard_merged/`. So a
/// scan that runs beside a split or merge finds the id in at least one of them.
public final class BoundsKeys {
    static final Bytes INTENTS = Bytes.utf8("reserved/");
    static final Bytes MERGED = Bytes.utf8("shard_merged/");
    private static final Bytes LAST_CHANGES = Bytes.utf8("resharded/");
    private static final Bytes BOUNDARIES = Bytes.utf8("shard_boundary/");

    private BoundsKeys() {}

    static Bytes lastChange(TableId table) {
        return LAST_CHANGES.concat(Bytes.ofLong(table.value()));
    }

    public static Bytes intent(ShardId left) {
        return INTENTS.concat(Bytes.ofLong(left.value()));
    }

    public static Bytes merged(ShardId shard) {
        return MERGED.concat(Bytes.ofLong(shard.value()));
    }

    static Bytes manualBoundary(TableId table, Bytes routingKey) {
        return BOUNDARIES.concat(Bytes.ofLong(table.value())).concat(routingKey);
    }
}
