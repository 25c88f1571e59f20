package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.shard.Partitioning;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/// Where SQL's keys are in a keyspace of cells. A stored key is SQL's after a header.
///
/// A row of a hashed table is a partition, whose token is the hash of its key. An index, or the
/// rows of a range table, are one partition, and so in order. So are the rows with one
/// [HashedPrefix].
public final class CellLayout {
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private CellLayout() {}

    /// `key` begins with a storage id of the table.
    public static Bytes storedKey(TableDefinition table, Bytes key) {
        if (isOrdered(table, key)) return inPartition(KeyHash.of(storageOf(key)), key);
        Bytes prefix = HashedPrefix.of(table, key).orElse(null);
        return prefix == null ? head(KeyHash.of(key), key) : inPartition(KeyHash.of(prefix), key);
    }

    /// Scans return the rows of any table in the order of their routing keys.
    public static Bytes routingKey(TableDefinition table, Bytes key) {
        if (table.storage().keyspace().ordered()) return key;
        return hashOfPrefix(HashedPrefix.of(table, key).orElse(key)).concat(key);
    }

    /// The same scan of rows, with the bounds of their routing keys.
    public static KvScan withRoutingKeys(TableDefinition table, KvScan scan) {
        if (table.storage().keyspace().ordered()) return scan;
        Optional<Bytes> hash =
                HashedPrefix.ofRange(table, scan.from(), scan.to()).map(CellLayout::hashOfPrefix);
        return new KvScan(
                scan.keyspace(),
                hash.map(its -> its.concat(scan.from())).orElse(Bytes.EMPTY),
                hash.map(its -> its.concat(scan.to())).orElse(Bytes.EMPTY),
                scan.limit(),
                scan.continuation());
    }

    private static Bytes hashOfPrefix(Bytes prefix) {
        return Bytes.ofLong(KeyHash.of(prefix));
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

    /// The partition with the marks of a foreign key's deleted parents. It is in the shard of the
    /// key's index.
    public static Bytes parentMarks(TableDefinition child, ForeignKey key) {
        return head(
                KeyHash.of(StorageKeys.prefix(CellIndex.of(child, key).stored().storageId())),
                StorageKeys.parentMarks(key.oid()));
    }

    private static boolean isOrdered(TableDefinition table, Bytes key) {
        return table.storage().keyspace().ordered() || key.intAt(0) != table.storage().id();
    }

    private static Bytes head(long hash, Bytes partition) {
        return CellKeys.head(hash ^ Long.MIN_VALUE, partition);
    }

    private static Bytes storageOf(Bytes key) {
        return key.slice(0, StorageKeys.PREFIX_BYTES);
    }

    private static Bytes inPartition(long hash, Bytes key) {
        return head(hash, storageOf(key)).concat(key.slice(StorageKeys.PREFIX_BYTES, key.length()));
    }

    private static Bytes hashOf(Bytes position) {
        return Bytes.wrap(Arrays.copyOf(position.toArray(), Long.BYTES));
    }

    /// A page within one storage id, with SQL's keys and encoded cells. Its continuation is the
    /// first routing key that it has not read.
    public static KvPage scan(TableDefinition table, KvScan scan, Function<KvScan, KvPage> stored) {
        KvPage page =
                isOrdered(table, scan.from())
                        ? inOrder(storageOf(scan.from()), Bytes.EMPTY, scan, stored)
                        : HashedPrefix.ofRange(table, scan.from(), scan.to())
                                .map(prefix -> inOrder(prefix, hashOfPrefix(prefix), scan, stored))
                                .orElseGet(() -> byHash(table, scan, stored));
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

    /// Reads keys with one hashed `prefix`. Their routing keys have `header` before them.
    private static KvPage inOrder(
            Bytes prefix, Bytes header, KvScan scan, Function<KvScan, KvPage> stored) {
        long hash = KeyHash.of(prefix);
        Bytes rest = scan.continuation();
        Bytes from =
                inPartition(
                        hash,
                        rest == null ? scan.from() : rest.slice(header.length(), rest.length()));
        Bytes to =
                scan.to().startsWith(prefix)
                        ? inPartition(hash, scan.to())
                        : inPartition(hash, prefix).prefixEnd();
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
                return new KvPage(page.entries(), header.concat(sqlKey(after)).concat(ZERO));
        }
    }

    /// A page ends between two hashes, where both kinds of keys have the same order, or among the
    /// rows of a [HashedPrefix]. It leaps over the partitions of indexes.
    private static KvPage byHash(
            TableDefinition table, KvScan scan, Function<KvScan, KvPage> stored) {
        boolean hasPrefixes = !MergedColumns.hashedIn(table).isEmpty();
        Bytes rest = Objects.requireNonNullElse(scan.continuation(), Bytes.EMPTY);
        Bytes start =
                hasPrefixes && rest.length() > Long.BYTES
                        ? inPartition(rest.longAt(0), Partitioning.HASH.key(rest))
                        : hashOf(rest);
        List<KvPage.Entry> rows = new ArrayList<>();
        for (Bytes from = start; ; ) {
            KvPage page =
                    stored.apply(
                            new KvScan(scan.keyspace(), from, Bytes.EMPTY, scan.limit() + 1, null));
            rows.addAll(page.entries());
            Bytes last = page.continuation();
            if (last == null) return new KvPage(rows, null);
            Bytes end = hashOf(last);
            if (hasPrefixes
                    && CellKeys.isKey(last)
                    && sqlKey(last).startsWith(storageOf(scan.from())))
                return new KvPage(rows, end.concat(sqlKey(last)).concat(ZERO));
            if (end.compareTo(start) > 0) {
                rows.removeIf(row -> row.key().compareTo(end) >= 0);
                return new KvPage(rows, end);
            }
            from = CellKeys.isKey(last) ? CellKeys.headOf(last).prefixEnd() : last.concat(ZERO);
        }
    }
}
