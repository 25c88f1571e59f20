package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvBatch;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Makes a store from which damaged files were removed show the same rows as the one that has them,
/// wherever that one can be read. It writes only the differences, so it needs about the space of
/// those files.
final class RowSalvage {
    private static final long BATCH_BYTES = 4 << 20;

    /// The search for the end of a hole looks at this many bytes beyond the length of the last
    /// readable key.
    private static final int FURTHER_KEY_BYTES = 64;

    /// Beyond this many in one file, the rest of the file counts as one hole.
    private static final int MAX_HOLES = 256;

    private final RocksDB damaged;
    private final RocksDB repaired;
    private final LongConsumer progress;
    private KvBatch batch = new KvBatch();

    /// `progress` gets the bytes of each row that is read.
    RowSalvage(RocksDB damaged, RocksDB repaired, LongConsumer progress) {
        this.damaged = damaged;
        this.repaired = repaired;
        this.progress = progress;
    }

    /// Returns the ranges that could not be read. They keep what the other files hold.
    List<KeyRange> copy(KeyRange keys) throws RocksDBException {
        List<KeyRange> holes = new ArrayList<>();
        Bytes at = copyReadable(keys.from(), keys.until());
        while (keys.contains(at)) {
            Bytes end = holes.size() < MAX_HOLES ? endOfHole(at, keys.until()) : keys.until();
            holes.add(new KeyRange(at, end));
            at = keys.contains(end) ? copyReadable(end, keys.until()) : end;
        }
        write(repaired, batch);
        batch = new KvBatch();
        return holes;
    }

    /// Returns the key before which the two stores are equal now.
    private Bytes copyReadable(Bytes from, Bytes until) throws RocksDBException {
        try (var everyKey = new ReadOptions().setTotalOrderSeek(true);
                RocksIterator source = damaged.newIterator();
                RocksIterator target = repaired.newIterator(everyKey)) {
            Bytes done = from;
            target.seek(from.toArray());
            for (source.seek(from.toArray()); isBefore(source, until); source.next()) {
                Bytes key = Bytes.wrap(source.key());
                byte[] value = source.value();
                deleteBefore(key, target);
                done = TableFile.after(key);
                boolean exists = isBefore(target, done);
                if (!exists || !Arrays.equals(target.value(), value))
                    batch.put(key, Bytes.wrap(value));
                if (exists) target.next();
                writeIfFull();
                progress.accept((long) key.length() + value.length);
            }
            if (hasFailed(source)) return done;
            deleteBefore(until, target);
            return until;
        }
    }

    private void deleteBefore(Bytes key, RocksIterator target) throws RocksDBException {
        for (; isBefore(target, key); target.next()) {
            batch.delete(Bytes.wrap(target.key()));
            writeIfFull();
        }
        target.status();
    }

    /// The keys of a damaged block are unknown. So this reads keys as numbers, doubles its step
    /// until a seek succeeds, and then bisects.
    private Bytes endOfHole(Bytes from, Bytes until) {
        int length = from.length() + FURTHER_KEY_BYTES;
        BigInteger bad = number(from, length);
        BigInteger limit = number(until, length);
        BigInteger good = bad.add(BigInteger.ONE);
        for (int shift = 1; good.compareTo(limit) < 0 && !canSeek(key(good, length)); shift++) {
            bad = good;
            good = good.add(BigInteger.ONE.shiftLeft(shift));
        }
        good = good.min(limit);
        while (good.subtract(bad).compareTo(BigInteger.ONE) > 0) {
            BigInteger middle = good.add(bad).shiftRight(1);
            if (canSeek(key(middle, length))) good = middle;
            else bad = middle;
        }
        return good.equals(limit) ? until : key(good, length);
    }

    private static BigInteger number(Bytes key, int length) {
        return new BigInteger(1, Arrays.copyOf(key.toArray(), length));
    }

    /// The first key with this number.
    private static Bytes key(BigInteger number, int length) {
        byte[] digits = number.setBit(Byte.SIZE * length).toByteArray();
        return Bytes.wrap(digits, 1, length - number.getLowestSetBit() / Byte.SIZE);
    }

    private boolean canSeek(Bytes key) {
        try (RocksIterator rows = damaged.newIterator()) {
            rows.seek(key.toArray());
            return !hasFailed(rows);
        }
    }

    private static boolean isBefore(RocksIterator rows, Bytes key) {
        return rows.isValid() && Bytes.wrap(rows.key()).compareTo(key) < 0;
    }

    private static boolean hasFailed(RocksIterator rows) {
        try {
            rows.status();
            return false;
        } catch (RocksDBException _) {
            return true;
        }
    }

    private void writeIfFull() throws RocksDBException {
        if (batch.bytes() < BATCH_BYTES) return;
        write(repaired, batch);
        batch = new KvBatch();
    }

    static void write(RocksDB db, KvBatch batch) throws RocksDBException {
        try (var options = new WriteOptions().setDisableWAL(true);
                var changes =
                        new WriteBatch(RocksBatchFormat.encode(batch, BatchSorter.of(batch)))) {
            db.write(options, changes);
        }
    }
}
