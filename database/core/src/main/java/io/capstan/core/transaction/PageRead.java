package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;

/// One page of a scan, within one shard: the rows whose keys are in `keys` and whose routing keys
/// are in `routingKeys`.
///
/// `hash` covers their keys and versions. `examinedRows` is what it costs to compute it again.
public record PageRead(KeyRange keys, KeyRange routingKeys, long hash, int examinedRows) {
    /// Whether a row with this key would be on the page.
    public boolean covers(Bytes key, Partitioning partitioning) {
        return keys.contains(key) && routingKeys.contains(partitioning.routingKey(key));
    }

    /// Whether a shard with these bounds holds the whole page. After a split it may not.
    public boolean liesIn(KeyRange bounds) {
        return bounds.contains(routingKeys.from())
                && (bounds.until().isEmpty()
                        || (!routingKeys.until().isEmpty()
                                && routingKeys.until().compareTo(bounds.until()) <= 0));
    }
}
