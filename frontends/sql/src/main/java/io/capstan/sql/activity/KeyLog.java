package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.KeyspaceNames;
import io.capstan.sql.table.transaction.PartitionedKeys;
import io.capstan.sql.table.transaction.StorageKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Keys that a transaction has locked or written. One thread adds to it, in constant time, and any
/// thread reads it: the entries form a linked list whose links never change.
final class KeyLog {
    /// Repeated keys are removed whenever the log has doubled, from this size on.
    private static final int FIRST_COMPACTION_ENTRIES = 4096;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    record Entry(String keyspace, Bytes key, boolean exclusive) {
        Bytes target() {
            if (!KeyspaceNames.belongsToSql(keyspace) || key.length() < StorageKeys.PREFIX_BYTES)
                return Bytes.EMPTY;
            return key.intAt(0) == 0
                    ? key
                    : PartitionedKeys.original(key).slice(0, StorageKeys.PREFIX_BYTES);
        }

        /// Equal on all nodes and in all versions.
        long keyHash() {
            long hash = (FNV_OFFSET ^ keyspace.hashCode()) * FNV_PRIME;
            for (int i = 0; i < key.length(); i++) hash = (hash ^ (key.at(i) & 0xff)) * FNV_PRIME;
            return hash;
        }
    }

    private static final class Link {
        final Entry entry;
        final @Nullable Link older;

        Link(Entry entry, @Nullable Link older) {
            this.entry = entry;
            this.older = older;
        }
    }

    private record GroupKey(String keyspace, Bytes target, boolean exclusive) {}

    private volatile @Nullable Link newest;
    private int size;
    private int compactionSize = FIRST_COMPACTION_ENTRIES;

    /// The log of a staged transaction ends at the limit of all others.
    void add(String keyspace, Bytes key, boolean exclusive) {
        if (size >= KvTransaction.MAX_ROWS) return;
        newest = new Link(new Entry(keyspace, key, exclusive), newest);
        if (++size == compactionSize) compact();
    }

    private void compact() {
        SequencedSet<Entry> distinct = entries();
        Link compacted = null;
        for (Entry entry : distinct) compacted = new Link(entry, compacted);
        newest = compacted;
        size = distinct.size();
        compactionSize = Math.max(FIRST_COMPACTION_ENTRIES, 2 * size);
    }

    /// The oldest first.
    SequencedSet<Entry> entries() {
        SequencedSet<Entry> entries = new LinkedHashSet<>();
        for (Link link = newest; link != null; link = link.older) entries.addFirst(link.entry);
        return entries;
    }

    List<LockGroup> groups(LockGroup.Status status) {
        Map<GroupKey, WireWriter> hashes = new LinkedHashMap<>();
        for (Entry entry : entries()) {
            var group = new GroupKey(entry.keyspace(), entry.target(), entry.exclusive());
            WireWriter keys = hashes.computeIfAbsent(group, _ -> new WireWriter());
            if (status != LockGroup.Status.WRITTEN) keys.i64(entry.keyHash());
        }
        List<LockGroup> groups = new ArrayList<>();
        hashes.forEach((group, keys) ->
                groups.add(
                        new LockGroup(
                                group.keyspace(),
                                group.target(),
                                group.exclusive(),
                                status,
                                keys.take())));
        return groups;
    }
}
