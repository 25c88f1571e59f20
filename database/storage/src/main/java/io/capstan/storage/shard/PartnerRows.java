package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.KeyRanges;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.RowProgramRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The partners of one part of a scan in an ordered shard: the ranges in which its program looks up
/// the rows to join with. It reads them from the part's snapshot, past the scan cache.
///
/// Invariant: a program gets no row outside the partners that the part names. Grants and prepared
/// writes were checked only for these.
final class PartnerRows implements AutoCloseable {
    /// A search passes so many rows before it seeks, which costs about as much.
    private static final int MAX_PASSED_ROWS = 16;

    private static final int ROWS_PER_CLOCK_READING = 256;

    private final KvStore.View versions;
    private final VersionSpan shard;
    private final List<KeyRange> named;
    private final HybridTime time;
    private final List<Search> searches = new ArrayList<>();

    PartnerRows(KvStore.View versions, VersionSpan shard, List<KeyRange> named, HybridTime time) {
        this.versions = versions;
        this.shard = shard;
        this.named = named;
        this.time = time;
    }

    /// See [RowProgramRunner.Rows#partner].
    RowProgramRunner.@Nullable Partner open(KeyRange keys, RowProgramRunner.Rows part) {
        if (!named.contains(keys)
                || !KeyRanges.within(List.of(keys), shard.range()).equals(List.of(keys)))
            return null;
        searches.add(new Search(keys, part));
        return searches.getLast();
    }

    @Override
    public void close() {
        searches.forEach(Search::closeWalk);
    }

    private final class Search implements RowProgramRunner.Partner {
        private final KeyRange keys;
        private final RowProgramRunner.Rows part;
        private @Nullable VersionWalk walk;
        private Bytes prefix = Bytes.EMPTY;

        /// The key of the walk's row, which nobody has got yet; null at the end.
        private @Nullable Bytes ahead;

        private Bytes key = Bytes.EMPTY;
        private Bytes value = Bytes.EMPTY;
        private int steps;

        Search(KeyRange keys, RowProgramRunner.Rows part) {
            this.keys = keys;
            this.part = part;
        }

        @Override
        public void seek(Bytes next) {
            if (!keys.contains(next))
                throw new IllegalArgumentException("the key lies outside the partner");
            boolean follows =
                    walk != null && next.compareTo(prefix) > 0 && !next.startsWith(prefix);
            prefix = next;
            for (int left = MAX_PASSED_ROWS; follows && left > 0 && isBehind(); left--) advance();
            if (follows && !isBehind()) return;
            closeWalk();
            var rest = new VersionSpan(shard.section(), new KeyRange(prefix, keys.until()));
            walk = new VersionWalk(versions, rest, time, false);
            advance();
        }

        private boolean isBehind() {
            return ahead != null && ahead.compareTo(prefix) < 0;
        }

        private void advance() {
            if (++steps % ROWS_PER_CLOCK_READING == 0) checkTime();
            VersionWalk rows = Objects.requireNonNull(walk);
            ahead = null;
            if (!rows.hasNext()) return;
            rows.next();
            ahead = StoreKeys.routingKey(rows.storeKey());
        }

        @Override
        public boolean next() {
            while (ahead != null && ahead.startsWith(prefix)) {
                key = ahead;
                VersionWalk rows = Objects.requireNonNull(walk);
                Bytes live = rows.isLive() ? rows.value().keep() : null;
                advance();
                if (live == null) continue;
                value = live;
                return true;
            }
            return false;
        }

        @Override
        public Bytes key() {
            return key;
        }

        @Override
        public Bytes value() {
            return value;
        }

        @Override
        public void checkTime() {
            part.checkTime();
        }

        void closeWalk() {
            if (walk != null) walk.close();
            walk = null;
        }
    }
}
