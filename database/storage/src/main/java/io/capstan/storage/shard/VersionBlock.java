package io.capstan.storage.shard;

import io.capstan.core.Bytes;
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
        private int index;

        /// That of the version at `index`; null at the end.
        private @Nullable Bytes key;

        Remainder(PackedVersions versions, Bytes start, Bytes end) {
            this.versions = versions;
            index = (start.compareTo(from) <= 0 ? 0 : versions.countBefore(start)) - 1;
            endIndex = end.compareTo(until) >= 0 ? versions.count() : versions.countBefore(end);
            advance();
        }

        void advance() {
            key = ++index < endIndex ? versions.key(index) : null;
        }
    }

    private static final class NewestCursor implements KvStore.Cursor {
        private final Remainder rows;
        private final Remainder changes;
        private Remainder taken;
        private Bytes key = Bytes.EMPTY;

        NewestCursor(Remainder rows, Remainder changes) {
            this.rows = rows;
            this.changes = changes;
            taken = rows;
        }

        /// The key of a change comes before that of the version which it replaces, or equals it.
        @Override
        public boolean next() {
            boolean isChange =
                    changes.key != null
                            && (rows.key == null || changes.key.compareTo(rows.key) <= 0);
            taken = isChange ? changes : rows;
            if (taken.key == null) return false;
            key = taken.key;
            taken.advance();
            if (isChange && rows.key != null && StoreKeys.sameRow(rows.key, key)) rows.advance();
            return true;
        }

        @Override
        public Bytes key() {
            return key;
        }

        @Override
        public Bytes value() {
            return taken.versions.value(taken.index - 1);
        }

        @Override
        public void close() {}
    }
}
