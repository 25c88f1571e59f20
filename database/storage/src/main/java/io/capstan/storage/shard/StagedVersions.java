package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.NumberRanges;
import io.capstan.kernel.port.KvStore;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The store with the rows of one committed staged part as versions, whether they have been moved
/// to the versions yet or not. It never changes, so any thread can read a snapshot through it.
///
/// A row that was moved lies under the same key in both, and is shown once. A row whose writes were
/// all undone shows as a deletion at time zero. That hides nothing, but lets a scan count the row
/// and end its page, instead of passing millions in one step.
///
/// @param store has the staged rows
/// @param others the same with the versions of other staged parts; it can only read versions
record StagedVersions(KvStore.View store, KvStore.View others, Commit commit)
        implements KvStore.View {
    /// The `rows` without the `undone` ones are versions at `time`, in the section `versions`.
    record Commit(StagedRows rows, NumberRanges undone, HybridTime time, Bytes versions) {}

    @Override
    public Optional<Bytes> get(Bytes key) {
        return store.get(key);
    }

    /// Both bounds lie among the versions.
    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        if (from.compareTo(until) >= 0) return others.scan(from, until);
        return new MergingCursor(
                from,
                until,
                others.scan(from, until),
                commit.rows().writes(store, rowsBetween(from, until), commit.undone()));
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        return new MergingCursor(
                from,
                until,
                others.scanVersions(from, until),
                commit.rows().writesOf(store, StoreKeys.routingKey(from), commit.undone()));
    }

    /// The rows that can have versions in [from, until), and at most one more at each end.
    private KeyRange rowsBetween(Bytes from, Bytes until) {
        return new KeyRange(
                StoreKeys.rowOfBound(from),
                until.startsWith(commit.versions())
                        ? DeletedRanges.after(StoreKeys.rowOfBound(until))
                        : Bytes.EMPTY);
    }

    private final class MergingCursor implements KvStore.Cursor {
        private final Bytes from;
        private final Bytes until;
        private final KvStore.Cursor stored;
        private final StagedRows.Writes staged;
        private @Nullable Bytes storedKey;
        private @Nullable Bytes stagedKey;

        /// Negative if the present version is a stored one, positive if staged, and 0 if both.
        private int order;

        MergingCursor(Bytes from, Bytes until, KvStore.Cursor stored, StagedRows.Writes staged) {
            this.from = from;
            this.until = until;
            this.stored = stored;
            this.staged = staged;
        }

        @Override
        public boolean next() {
            if (order <= 0) storedKey = stored.next() ? stored.key() : null;
            if (order >= 0) stagedKey = nextStaged();
            if (stagedKey == null) order = -1;
            else order = storedKey == null ? 1 : storedKey.compareTo(stagedKey);
            return storedKey != null || stagedKey != null;
        }

        private @Nullable Bytes nextStaged() {
            while (staged.next()) {
                HybridTime time = staged.counts() ? commit.time() : HybridTime.ZERO;
                Bytes key = StoreKeys.version(commit.versions(), staged.routingKey(), time);
                if (key.compareTo(from) >= 0) return key.compareTo(until) < 0 ? key : null;
            }
            return null;
        }

        @Override
        public Bytes key() {
            return Objects.requireNonNull(order <= 0 ? storedKey : stagedKey);
        }

        @Override
        public Bytes value() {
            if (order <= 0) return stored.value();
            return staged.counts() ? staged.version(commit.time()) : PointInTimeView.deleted();
        }

        @Override
        public void close() {
            stored.close();
            staged.close();
        }
    }
}
