package io.capstan.sql.activity;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.activity.SessionReport.Wait;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keys that a transaction has locked or written. One thread adds to it, in constant time, and any
/// thread reads it: the entries form a linked list whose links never change.
final class KeyLog {
    /// Repeated keys are removed whenever the log has doubled, from this size on.
    private static final int FIRST_COMPACTION_ENTRIES = 4096;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    record Entry(String keyspace, Bytes key, boolean exclusive) {
        /// What a session waits for when it asks for this lock.
        Wait waitFor() {
            boolean isRow = key.length() < StorageKeys.PREFIX_BYTES || key.intAt(0) != 0;
            return isRow ? Wait.ROW_LOCK : LockTarget.of(target()).waitFor();
        }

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

    /// A state of the log.
    static final class Link {
        private final Entry entry;

        /// How often the key was added; negative for a removal.
        private final int count;

        private final int length;
        private final @Nullable Link older;

        private Link(Entry entry, int count, @Nullable Link older) {
            this.entry = entry;
            this.count = count;
            this.length = older == null ? 1 : older.length + 1;
            this.older = older;
        }
    }

    private record GroupKey(String keyspace, Bytes target, boolean exclusive) {}

    private volatile @Nullable Link newest;

    private int compactionSize = FIRST_COMPACTION_ENTRIES;

    /// The log of a staged transaction ends at the limit of all others.
    void add(String keyspace, Bytes key, boolean exclusive) {
        append(new Entry(keyspace, key, exclusive), 1);
    }

    /// Takes back one [#add] of the key, in either mode.
    void remove(String keyspace, Bytes key) {
        append(new Entry(keyspace, key, false), -1);
    }

    /// Makes these keys shared if they `stay`, and otherwise removes them.
    void lower(String keyspace, List<Bytes> keys, boolean stay) {
        for (Link total : totals()) {
            Bytes key = total.entry.key();
            if (!total.entry.keyspace().equals(keyspace) || !keys.contains(key)) continue;
            append(total.entry, -total.count);
            if (stay) append(new Entry(keyspace, key, false), total.count);
        }
    }

    @Nullable Link state() {
        return newest;
    }

    void restore(@Nullable Link state) {
        newest = state;
    }

    private void append(Entry entry, int count) {
        var link = new Link(entry, count, newest);
        if (link.length > KvTransaction.MAX_ROWS) return;
        newest = link;
        if (link.length >= compactionSize) compact();
    }

    private void compact() {
        Link compacted = null;
        List<Link> totals = totals();
        for (Link total : totals) compacted = new Link(total.entry, total.count, compacted);
        newest = compacted;
        compactionSize = Math.max(FIRST_COMPACTION_ENTRIES, 2 * totals.size());
    }

    /// One for each key that is left, in its strongest mode. The oldest first.
    private List<Link> totals() {
        Deque<Link> links = new ArrayDeque<>();
        for (Link link = newest; link != null; link = link.older) links.addFirst(link);
        Map<Entry, Link> totals = new LinkedHashMap<>();
        for (Link link : links) {
            var key = new Entry(link.entry.keyspace(), link.entry.key(), false);
            Link earlier = totals.get(key);
            int count = link.count + (earlier == null ? 0 : earlier.count);
            if (count <= 0) totals.remove(key);
            else
                totals.put(
                        key,
                        new Link(
                                earlier != null && earlier.entry.exclusive()
                                        ? earlier.entry
                                        : link.entry,
                                count,
                                null));
        }
        return List.copyOf(totals.values());
    }

    /// The oldest first.
    List<Entry> entries() {
        return totals().stream().map(total -> total.entry).toList();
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
