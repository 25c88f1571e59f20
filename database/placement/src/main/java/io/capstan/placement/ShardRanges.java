package io.capstan.placement;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/// Computes the key ranges of a new table's shards.
///
/// Invariants: the ranges are ascending, have no gaps or overlaps, and cover every routing key.
/// Those of a hash table cover equal parts of the hash space, up to a difference of one hash.
public final class ShardRanges {
    private static final BigInteger HASHES = BigInteger.ONE.shiftLeft(Long.SIZE);

    private ShardRanges() {}

    /// The ranges of a new table's shards.
    public static List<KeyRange> of(TablePolicy policy) {
        return TableProtocol.of(policy).keepsPrefixes()
                ? evenly(policy.shards())
                : of(policy.partitioning(), policy.shards());
    }

    /// The ranges of `shards` new shards. A range table starts with one shard, because nothing is
    /// known yet about its keys.
    public static List<KeyRange> of(Partitioning partitioning, int shards) {
        return switch (partitioning) {
            case HASH -> evenly(shards);
            case RANGE -> {
                Invariant.check(shards == 1, "a range table starts with 1 shard, not %s", shards);
                yield List.of(KeyRange.ALL);
            }
        };
    }

    /// Whether a hash table that is created with `shards` shards has a boundary at this key.
    public static boolean isFirstBoundary(Bytes routingKey, int shards) {
        if (routingKey.length() != Long.BYTES) return false;
        double part = (routingKey.longAt(0) >>> 1) / 0x1p63;
        return routingKey.equals(bound((int) Math.round(part * shards), shards));
    }

    /// Those of a table that is hashed or keeps prefixes.
    public static List<KeyRange> evenly(int shards) {
        Invariant.check(shards > 0, "cut into %s shards", shards);
        List<KeyRange> ranges = new ArrayList<>(shards);
        for (int i = 0; i < shards; i++)
            ranges.add(new KeyRange(bound(i, shards), bound(i + 1, shards)));
        return ranges;
    }

    /// The routing-key prefix at which shard `number` of `shards` starts: eight bytes of hash, most
    /// significant first, as in [Partitioning#HASH]. Empty at both ends of the hash space.
    private static Bytes bound(int number, int shards) {
        if (number == 0 || number == shards) return Bytes.EMPTY;
        return Bytes.ofLong(
                HASHES.multiply(BigInteger.valueOf(number))
                        .divide(BigInteger.valueOf(shards))
                        .longValue());
    }
}
