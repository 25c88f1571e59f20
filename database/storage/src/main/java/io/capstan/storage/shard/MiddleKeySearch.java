package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Optional;

/// Finds the row at which a shard's bytes are halved, by a binary search over the store's
/// estimates. It treats routing keys as fractions: `40` is a quarter, `80 01` a little over a half.
///
/// Keys often share a long prefix, so that nearly all of that interval is empty. After each probe
/// that finds no row, the next one covers a much smaller share: 1/2, 1/4, 1/16, 1/256 and so on.
final class MiddleKeySearch {
    /// After so many probes the best row so far is taken.
    private static final int MAX_PROBES = 256;

    private static final int MAX_SHIFT = 1 << 16;

    private final KvStore store;
    private final VersionSpan rows;
    private final long half;
    private Optional<Bytes> best = Optional.empty();
    private long bestDistance = Long.MAX_VALUE;

    /// The rows that are still in question lie after `low` and before `high` (empty: no bound).
    private Bytes low = Bytes.EMPTY;

    private Bytes high;

    private MiddleKeySearch(KvStore store, VersionSpan rows) {
        this.store = store;
        this.rows = rows;
        half = store.estimatedBytes(rows.from(), rows.until()) / 2;
        high = rows.range().until();
    }

    /// The routing key of a row other than the first; empty if there is none.
    static Optional<Bytes> find(KvStore store, VersionSpan rows) {
        return new MiddleKeySearch(store, rows).run();
    }

    private Optional<Bytes> run() {
        low = rowFrom(Bytes.EMPTY).orElse(Bytes.EMPTY);
        int shift = 1;
        for (int probes = 0; probes < MAX_PROBES; probes++) {
            Optional<Bytes> next = rowFrom(DeletedRanges.after(low));
            if (next.isEmpty()) break;
            if (best.isEmpty()) best = next;
            shift = probe(between(next.get(), shift)) ? 1 : Math.min(2 * shift, MAX_SHIFT);
        }
        return best;
    }

    /// Narrows the search by the first row from this key on; false if there is none.
    private boolean probe(Bytes key) {
        Optional<Bytes> row = rowFrom(key);
        if (row.isPresent() && weigh(row.get()) <= half) low = row.get();
        else high = key;
        return row.isPresent();
    }

    /// The bytes before this row.
    private long weigh(Bytes row) {
        long before = store.estimatedBytes(rows.from(), rows.from(row));
        if (Math.abs(before - half) < bestDistance) {
            bestDistance = Math.abs(before - half);
            best = Optional.of(row);
        }
        return before;
    }

    private Optional<Bytes> rowFrom(Bytes routingKey) {
        try (KvStore.Cursor cursor = rows.scan(store.latest(), rows.from(routingKey))) {
            if (!cursor.next()) return Optional.empty();
            return Optional.of(StoreKeys.routingKey(cursor.key()))
                    .filter(row -> high.isEmpty() || row.compareTo(high) < 0);
        }
    }

    /// The key that lies 1/2^`shift` of the way from `from` to `high`.
    private Bytes between(Bytes from, int shift) {
        int length = Math.max(from.length(), high.length());
        BigInteger start = number(from, length);
        BigInteger end =
                high.isEmpty() ? BigInteger.ONE.shiftLeft(8 * length) : number(high, length);
        BigInteger step = end.subtract(start).shiftRight(shift);
        if (step.signum() == 0) return from;
        // The further bit keeps leading zeros.
        byte[] digits = start.add(step).setBit(8 * length).toByteArray();
        return Bytes.wrap(digits, 1, length);
    }

    private static BigInteger number(Bytes key, int length) {
        return new BigInteger(1, Arrays.copyOf(key.toArray(), length));
    }
}
