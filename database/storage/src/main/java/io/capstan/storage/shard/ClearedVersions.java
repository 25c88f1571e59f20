package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The store with a deletion for each row that was live when its [range was cleared][ClearedRange].
/// So no reader needs to know of such ranges. It never changes, and any thread can read a snapshot
/// through it.
///
/// For example, a row has values at 3 and 9, and lies in ranges that were cleared at 5, 7 and 12.
/// It shows deletions at 5 and 12.
///
/// @param jumps whether forward scans leave out the ranges that are not rewritten; only for readers
///   of the rows at a time when all are cleared
record ClearedVersions(KvStore.View stored, List<Span> spans, boolean jumps)
        implements KvStore.View {
    /// A range with its bounds in the store.
    record Span(Bytes from, Bytes until, ClearedRange range) {}

    @Override
    public Optional<Bytes> get(Bytes key) {
        return stored.get(key);
    }

    @Override
    public KvStore.Cursor scan(Bytes from, Bytes until) {
        List<Span> met = between(from, until);
        return met.isEmpty()
                ? stored.scan(from, until)
                : new Deleting(stored.scan(from, until), met, from, until, false);
    }

    /// The bounds must lie between rows.
    @Override
    public KvStore.Cursor scanBackward(Bytes from, Bytes until) {
        List<Span> met = between(from, until);
        KvStore.Cursor all = stored.scanBackward(from, until);
        return met.isEmpty() ? all : new Deleting(all, met, from, until, true);
    }

    @Override
    public KvStore.Cursor scanVersions(Bytes from, Bytes until) {
        return between(from, until).isEmpty()
                ? stored.scanVersions(from, until)
                : scan(from, until);
    }

    private List<Span> between(Bytes from, Bytes until) {
        List<Span> met = new ArrayList<>();
        for (Span span : spans) {
            if (span.from.compareTo(until) >= 0) break;
            if (from.compareTo(span.until) < 0) met.add(span);
        }
        return met;
    }

    private final class Deleting implements KvStore.Cursor {
        private final List<Span> met;
        private final Bytes until;
        private final boolean backward;
        private KvStore.Cursor versions;
        private Bytes from;
        private boolean hasVersion;

        /// The stored version before the one that `versions` is on.
        private Bytes passed = Bytes.EMPTY;

        /// The present key, while it is that of a deletion between those two.
        private @Nullable Bytes deletion;

        Deleting(
                KvStore.Cursor versions,
                List<Span> met,
                Bytes from,
                Bytes until,
                boolean backward) {
            this.versions = versions;
            this.met = met;
            this.from = from;
            this.until = until;
            this.backward = backward;
        }

        @Override
        public boolean next() {
            if (deletion != null) {
                deletion = null;
                return hasVersion;
            }
            Bytes ofPassed = backward && hasVersion ? deletionOfVersion() : null;
            if (hasVersion) passed = versions.key();
            hasVersion = versions.next();
            if (jumps && !backward) jump();
            Bytes found = backward ? ofPassed : hasVersion ? deletionOfVersion() : null;
            // The key of a newer version comes first. One at or before the deletion's time has it
            // instead.
            Bytes newer = !backward ? passed : hasVersion ? versions.key() : Bytes.EMPTY;
            if (found != null && newer.compareTo(found) < 0 && from.compareTo(found) <= 0)
                deletion = found;
            return hasVersion || deletion != null;
        }

        private void jump() {
            for (Span span : met) {
                if (!hasVersion || versions.key().compareTo(span.from) < 0) return;
                if (span.range.isRewritten() || versions.key().compareTo(span.until) >= 0) continue;
                versions.close();
                versions = stored.scan(span.until.compareTo(until) < 0 ? span.until : until, until);
                hasVersion = versions.next();
            }
        }

        /// The key for the first clearing after the version that `versions` is on, unless that is a
        /// deletion.
        private @Nullable Bytes deletionOfVersion() {
            Bytes key = versions.key();
            HybridTime first = HybridTime.MAX;
            for (Span span : met) {
                if (key.compareTo(span.from) < 0) break;
                if (key.compareTo(span.until) < 0
                        && span.range.time().isAfter(StoreKeys.stamp(key)))
                    first = HybridTime.min(first, span.range.time());
            }
            if (first.equals(HybridTime.MAX) || PointInTimeView.isDeleted(versions.value()))
                return null;
            return key.slice(0, key.length() - Long.BYTES).concat(Bytes.ofLong(~first.value()));
        }

        @Override
        public boolean skipTo(Bytes key) {
            if (deletion != null || !versions.skipTo(key)) return false;
            from = key;
            hasVersion = false;
            return true;
        }

        @Override
        public Bytes key() {
            return deletion == null ? versions.key() : deletion;
        }

        @Override
        public Bytes value() {
            return deletion == null ? versions.value() : PointInTimeView.deleted();
        }

        @Override
        public void close() {
            versions.close();
        }
    }
}
