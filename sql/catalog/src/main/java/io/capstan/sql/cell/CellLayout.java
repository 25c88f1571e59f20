package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// Where SQL's keys are in a keyspace of cells. A stored key is SQL's after a header.
///
/// A row of a hashed table is a partition, whose token is the hash of its key. An index, or the
/// rows of a range table, are one partition, and so in order.
public final class CellLayout {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private CellLayout() {}

    /// `key` begins with a storage id of the table.
    public static Bytes storedKey(TableDefinition table, Bytes key) {
        return isOrdered(table, key) ? inPartition(key) : head(KeyHash.of(key), key);
    }

    public static Bytes sqlKey(Bytes stored) {
        return stored.slice(CellKeys.HEADER_BYTES, stored.length());
    }

    /// The partition for the batch log in the shard that begins at this key.
    public static Bytes batchLog(Bytes shardStart) {
        return head(hashOf(shardStart).longAt(0), StorageKeys.BATCHES);
    }

    /// The row whose timestamp is the oldest version of the definition for which that shard may be
    /// written.
    public static Bytes oldestVersion(Bytes shardStart) {
        return head(hashOf(shardStart).longAt(0), StorageKeys.CATALOG_VERSION);
    }

    private static boolean isOrdered(TableDefinition table, Bytes key) {
        return table.storage().keyspace().ordered() || key.intAt(0) != table.storage().id();
    }

    private static Bytes head(long hash, Bytes partition) {
        return CellKeys.head(hash ^ Long.MIN_VALUE, partition);
    }

    private static Bytes inPartition(Bytes key) {
        Bytes prefix = key.slice(0, StorageKeys.PREFIX_BYTES);
        return head(KeyHash.of(prefix), prefix).concat(key.slice(prefix.length(), key.length()));
    }

    private static Bytes hashOf(Bytes position) {
        return Bytes.wrap(Arrays.copyOf(position.toArray(), Long.BYTES));
    }

    /// A page within one storage id, with SQL's keys and encoded cells. Its continuation is the
    /// first routing key that it has not read.
    public static KvPage scan(TableDefinition table, KvScan scan, Function<KvScan, KvPage> stored) {
        KvPage page = isOrdered(table, scan.from()) ? inOrder(scan, stored) : byHash(scan, stored);
        List<KvPage.Entry> rows = new ArrayList<>();
        for (KvPage.Entry row : page.entries())
            if (includes(scan, sqlKey(row.key())))
                rows.add(new KvPage.Entry(sqlKey(row.key()), row.value()));
        return new KvPage(rows, page.continuation());
    }

    public static boolean includes(KvScan scan, Bytes key) {
        return key.compareTo(scan.from()) >= 0
                && (scan.to().isEmpty() || key.compareTo(scan.to()) < 0);
    }

    private static KvPage inOrder(KvScan scan, Function<KvScan, KvPage> stored) {
        Bytes prefix = scan.from().slice(0, StorageKeys.PREFIX_BYTES);
        Bytes from = inPartition(Objects.requireNonNullElse(scan.continuation(), scan.from()));
        Bytes to =
                scan.to().startsWith(prefix)
                        ? inPartition(scan.to())
                        : inPartition(prefix).prefixEnd();
        if (from.compareTo(to) >= 0) return new KvPage(List.of(), null);
        KvScan wide = KvScan.widened(scan.keyspace(), from, to, scan.limit());
        Bytes after = null;
        while (true) {
            KvPage page =
                    stored.apply(
                            new KvScan(
                                    wide.keyspace(), wide.from(), wide.to(), wide.limit(), after));
            after = page.continuation();
            if (after == null || after.compareTo(to) >= 0) return new KvPage(page.entries(), null);
            if (after.compareTo(from) >= 0)
                return new KvPage(page.entries(), sqlKey(after).concat(ZERO));
        }
    }

    /// A page ends between two hashes, where both kinds of keys have the same order. It leaps over
    /// the partitions of indexes.
    private static KvPage byHash(KvScan scan, Function<KvScan, KvPage> stored) {
        Bytes start = hashOf(Objects.requireNonNullElse(scan.continuation(), Bytes.EMPTY));
        List<KvPage.Entry> rows = new ArrayList<>();
        for (Bytes from = start; ; ) {
            KvPage page =
                    stored.apply(
                            new KvScan(scan.keyspace(), from, Bytes.EMPTY, scan.limit() + 1, null));
            rows.addAll(page.entries());
            Bytes last = page.continuation();
            if (last == null) return new KvPage(rows, null);
            Bytes end = hashOf(last);
            if (end.compareTo(start) > 0) {
                rows.removeIf(row -> row.key().compareTo(end) >= 0);
                return new KvPage(rows, end);
            }
            from = CellKeys.isKey(last) ? CellKeys.headOf(last).prefixEnd() : last.concat(ZERO);
        }
    }
}
