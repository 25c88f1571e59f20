package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.PartitionFormat;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// One page of a scan over the [PartitionedKeys] of one storage id. Within a partition the keys of
/// a storage id lie together. Between those of two partitions lie other indexes, which the scan
/// leaves out.
///
/// Example: the rows have the storage id 5 and an index has 9, so the keys lie in the order `a 5`,
/// `a 9`, `b 5`, `b 9`. If a page of rows ends within `a 9`, the next one begins at `b`. So a scan
/// reads at most one page of other keys for each partition.
public record PartitionedScan(KvScan scan, PartitionFormat format) {
    private static final int LONGEST = RequestLimits.MAX_KEY_BYTES;

    public static KvPage read(KvScan scan, Function<KvScan, KvPage> source) {
        return PartitionedKeys.formatOf(scan.keyspace(), scan.from())
                .map(format -> new PartitionedScan(scan, format).read(source))
                .orElseGet(() -> source.apply(scan));
    }

    /// Bounds that are longer than any key are widened.
    private KvPage read(Function<KvScan, KvPage> source) {
        Bytes from = stored(scan.from());
        Bytes to = end();
        KvPage page =
                source.apply(
                        new KvScan(
                                scan.keyspace(),
                                from.slice(0, Math.min(from.length(), LONGEST)),
                                to.length() > LONGEST ? to.slice(0, LONGEST).prefixEnd() : to,
                                scan.limit(),
                                scan.continuation()));
        List<KvPage.Entry> entries = new ArrayList<>();
        for (KvPage.Entry entry : page.entries()) {
            Bytes key = PartitionedKeys.original(entry.key());
            if (key.compareTo(scan.from()) >= 0 && key.compareTo(scan.to()) < 0)
                entries.add(new KvPage.Entry(key, entry.value()));
        }
        Bytes next = page.continuation() == null ? to : skipOtherStorage(page.continuation());
        return new KvPage(entries, next.compareTo(to) < 0 ? next : null);
    }

    /// As early as possible, because the next partition may be in another region.
    private Bytes end() {
        Bytes to = scan.to();
        Optional<Bytes> first = untilFirstValue(scan.from());
        if (first.map(Bytes::prefixEnd).equals(Optional.of(to)))
            return stored(first.orElseThrow()).prefixEnd();
        if (!to.startsWith(storageId())) return PartitionedKeys.range(format).until();
        return untilFirstValue(to).equals(Optional.of(to))
                ? PartitionedKeys.partitionStart(format, to)
                : stored(to);
    }

    private Optional<Bytes> untilFirstValue(Bytes key) {
        return format.prefixIn(key.slice(StorageKeys.PREFIX_BYTES, key.length()))
                .map(storageId()::concat);
    }

    private Bytes skipOtherStorage(Bytes next) {
        Bytes partition = PartitionedKeys.partitionOf(next).orElse(null);
        if (partition == null) return next;
        Bytes own = partition.concat(storageId());
        if (next.startsWith(own) || own.length() > LONGEST) return next;
        return next.compareTo(own) < 0 ? own : partition.prefixEnd();
    }

    private Bytes storageId() {
        return scan.from().slice(0, StorageKeys.PREFIX_BYTES);
    }

    private Bytes stored(Bytes key) {
        return PartitionedKeys.stored(scan.keyspace(), key);
    }
}
