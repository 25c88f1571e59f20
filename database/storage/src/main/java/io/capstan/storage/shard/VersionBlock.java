package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The newest version or deletion of each row in a range of the store. It never changes: a write
/// makes another block, which shares the `rows` and has a longer list of `changes`.
///
/// Invariant: both bounds are [StoreKeys#firstVersion]s, or those of the section.
record VersionBlock(Bytes from, Bytes until, PackedVersions rows, PackedVersions changes) {
    private static final int OVERHEAD_BYTES = 384;

    /// Every write copies the changes. Beyond these limits they are packed with the rows.
    private static final int MAX_CHANGES = 16;

    private static final int MAX_CHANGE_BYTES = 8 << 10;

    /// `entries`: each key, followed by its value.
    static VersionBlock of(Bytes from, Bytes until, List<Bytes> entries) {
        return new VersionBlock(
                from.compact(), until.compact(), new PackedVersions(entries), PackedVersions.NONE);
    }

    long sizeBytes() {
        return rows.sizeBytes()
                + changes.sizeBytes()
                + from.length()
                + until.length()
                + OVERHEAD_BYTES;
    }

    boolean contains(Bytes key) {
        return from.compareTo(key) <= 0 && key.compareTo(until) < 0;
    }

    boolean hasVersionAfter(HybridTime time) {
        return rows.hasVersionAfter(time) || changes.hasVersionAfter(time);
    }

    VersionBlock with(Bytes key, Bytes value) {
        var allChanges =
                new VersionBlock(from, until, changes, new PackedVersions(List.of(key, value)));
        var next = new VersionBlock(from, until, rows, new PackedVersions(allChanges.entries()));
        return next.changes.count() > MAX_CHANGES || next.changes.sizeBytes() > MAX_CHANGE_BYTES
                ? of(from, until, next.entries())
                : next;
    }

    /// `next` begins where this ends.
    VersionBlock followedBy(VersionBlock next) {
        List<Bytes> both = entries();
        both.addAll(next.entries());
        return of(from, next.until, both);
    }

    private List<Bytes> entries() {
        List<Bytes> entries = new ArrayList<>(2 * (rows.count() + changes.count()));
        try (KvStore.Cursor all = scan(from, until)) {
            while (all.next()) {
                entries.add(all.key());
                entries.add(all.value());
            }
        }
        return entries;
    }

    KvStore.Cursor scan(Bytes start, Bytes end) {
        return new NewestCursor(
                new Remainder(rows, start, end), new Remainder(changes, start, end));
    }

    private final class Remainder {
        private final PackedVersions versions;
        private final int endIndex;

        /// That of the version which was taken last.
        private int index;

        /// That of the version after it, once it was needed.
        private @Nullable Bytes nextKey;

        Remainder(PackedVersions versions, Bytes start, Bytes end) {
            this.versions = versions;
            index = (start.compareTo(from) <= 0 ? 0 : versions.countBefore(start)) - 1;
            endIndex = end.compareTo(until) >= 0 ? versions.count() : versions.countBefore(end);
        }

        boolean hasNext() {
            return index + 1 < endIndex;
        }

        Bytes nextKey() {
            if (nextKey == null) nextKey = versions.key(index + 1);
            return nextKey;
        }

        void advance() {
            index++;
            nextKey = null;
        }
    }

    static final class NewestCursor implements KvStore.Cursor {
        private final Remainder rows;
        private final Remainder changes;
        private boolean isChange;
        private @Nullable Bytes key;

        private NewestCursor(Remainder rows, Remainder changes) {
            this.rows = rows;
            this.changes = changes;
        }

        @Override
        public boolean next() {
            isChange = changes.hasNext() && isChangeNext();
            Remainder taken = taken();
            if (!taken.hasNext()) return false;
            key = taken.nextKey;
            taken.advance();
            if (isChange && rows.hasNext() && StoreKeys.sameRow(rows.nextKey(), key()))
                rows.advance();
            return true;
        }

        /// The key of a change comes before that of the version which it replaces, or equals it.
        private boolean isChangeNext() {
            return !rows.hasNext() || changes.nextKey().compareTo(rows.nextKey()) <= 0;
        }

        /// The present version and those up to the next change, to the last of which it moves. Null
        /// if the present one is a change, or some may be later than `asOf`.
        PackedVersions.@Nullable Run takeRun(HybridTime asOf) {
            if (isChange || rows.versions.hasVersionAfter(asOf)) return null;
            int until =
                    changes.hasNext()
                            ? Math.min(rows.endIndex, rows.versions.countBefore(changes.nextKey()))
                            : rows.endIndex;
            var run = new PackedVersions.Run(rows.versions, rows.index, until);
            rows.index = until - 1;
            key = null;
            return run;
        }

        private Remainder taken() {
            return isChange ? changes : rows;
        }

        @Override
        public Bytes key() {
            if (key == null) key = taken().versions.key(taken().index);
            return key;
        }

        @Override
        public Bytes value() {
            return taken().versions.value(taken().index);
        }

        @Override
        public void close() {}
    }
}
