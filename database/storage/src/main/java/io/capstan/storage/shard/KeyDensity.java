package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Guesses where a scan will be after so many more rows, from the distance that its last rows have
/// spanned. A wrong guess only makes the parts of a scan unequal.
///
/// For example, the last 500 rows had the keys 1,000 to 2,000. Parts of 10,000 rows then begin near
/// 22,000, 42,000 and so on. Keys count as numbers of one width, so texts work too. Only the last
/// rows are used, because a key's encoding jumps where an integer needs another byte.
final class KeyDensity {
    /// The distance is measured over at least this many rows, and at most twice as many.
    private static final int SAMPLE_ROWS = 256;

    private static final int MAX_CUTS = 7;

    /// The store key of a row, and its number in the scan.
    private record Mark(Bytes storeKey, int row) {}

    private @Nullable Mark earlier;
    private @Nullable Mark latest;

    boolean wants(int row) {
        return latest == null || row - latest.row() >= SAMPLE_ROWS;
    }

    /// Call it only for a row that it [#wants].
    void passed(Bytes storeKey, int row) {
        Mark mark = new Mark(storeKey, row);
        earlier = latest == null ? mark : latest;
        latest = mark;
    }

    /// Routing keys within `bounds`, `spacing` rows apart, after the row with this key and number.
    List<Bytes> extrapolate(Bytes storeKey, int row, int spacing, KeyRange bounds) {
        if (earlier == null || row == earlier.row()) return List.of();
        Bytes first = StoreKeys.routingKey(earlier.storeKey());
        Bytes last = StoreKeys.routingKey(storeKey);
        int width = Math.max(first.length(), last.length());
        BigInteger next = number(last, width);
        BigInteger stride =
                next.subtract(number(first, width))
                        .multiply(BigInteger.valueOf(spacing))
                        .divide(BigInteger.valueOf((long) row - earlier.row()));
        List<Bytes> cuts = new ArrayList<>();
        while (cuts.size() < MAX_CUTS && stride.signum() != 0) {
            next = next.add(stride);
            if (next.signum() <= 0 || next.bitLength() > Byte.SIZE * width) break;
            // The added top bit keeps the leading zeros.
            Bytes cut =
                    Bytes.wrap(next.setBit(Byte.SIZE * width).toByteArray()).slice(1, width + 1);
            if (!bounds.contains(cut)) break;
            cuts.add(cut);
        }
        return cuts;
    }

    private static BigInteger number(Bytes key, int width) {
        return new BigInteger(1, Arrays.copyOf(key.toArray(), width));
    }
}
