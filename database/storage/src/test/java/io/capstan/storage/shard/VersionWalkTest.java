package io.capstan.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Walks over a store whose cursors can skip, and overwrite the row before, as RocksDB's do.
class VersionWalkTest {
    private static final Bytes SECTION = Bytes.wrap(new byte[StoreKeys.PREFIX]);
    private static final int ROWS = 200;

    private final NavigableMap<Bytes, Bytes> versions = new TreeMap<>();
    private int steps;
    private int copiedValues;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachRowHasItsVersionOfTheTime(boolean backward) {
        for (int row = 0; row < ROWS; row++) write(row, 1 + row % 5, row * 7 % 45);
        for (int time = 0; time < 50; time++) {
            List<Bytes> expected = new ArrayList<>();
            for (int row = 0; row < ROWS; row++) {
                int newest = Math.min(time, row * 7 % 45);
                if (newest >= 1 + row % 5 && !isDeletion(row, newest))
                    expected.add(key(row, newest).concat(value(row, newest)));
            }
            assertThat(walk(time, backward)).isEqualTo(backward ? expected.reversed() : expected);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 700})
    void runsAndTheirBlocksHaveTheSameVersions(int blockBytes) {
        for (int row = 0; row < ROWS; row++) write(row, 1 + row % 5, row * 7 % 45);
        for (int time = 0; time < 50; time++) {
            var cache = new Cache(blockBytes, new TreeMap<>());
            for (int asOf : List.of(time, 49 - time)) {
                var view = new CachedVersions(new Store(), cache, new HybridTime(asOf), true);
                assertThat(walk(view, asOf, false)).isEqualTo(walk(asOf, false));
            }
            assertThat(cache.byEnd.isEmpty()).isEqualTo(blockBytes == 0);
        }
    }

    @Test
    void runsSeekPastManyOldVersions() {
        for (int row = 0; row < ROWS; row++) write(row, 1, 100);
        var asOf = new HybridTime(100);

        assertThat(
                        walk(
                                new CachedVersions(
                                        new Store(), CachedVersions.Blocks.NONE, asOf, true),
                                100,
                                false))
                .isNotEmpty();

        assertThat(steps).isLessThan(9 * ROWS);
    }

    @Test
    void oldVersionsCostFewStepsAndNoCopies() {
        for (int row = 0; row < ROWS; row++) write(row, 1, 100);
        assertThat(walk(100, false)).isNotEmpty();
        assertThat(steps).isLessThan(5 * ROWS);
        assertThat(copiedValues).isEqualTo(ROWS);
    }

    private void write(int row, int firstTime, int lastTime) {
        for (int time = firstTime; time <= lastTime; time++)
            versions.put(
                    key(row, time),
                    isDeletion(row, time)
                            ? PointInTimeView.deleted()
                            : Bytes.wrap(new byte[] {1}).concat(value(row, time)));
    }

    private static boolean isDeletion(int row, int time) {
        return (row + time) % 6 == 0;
    }

    /// Neighbours differ far from their ends.
    private static Bytes key(int row, int time) {
        Bytes routingKey = Bytes.utf8("%03d%s".formatted(row, "k".repeat(row / 8)));
        return StoreKeys.version(SECTION, routingKey, new HybridTime(time));
    }

    private static Bytes value(int row, int time) {
        return Bytes.utf8((row + " at " + time).repeat(time % 3));
    }

    /// The key of each live row, followed by its value.
    private List<Bytes> walk(int time, boolean backward) {
        return walk(new Store(), time, backward);
    }

    private List<Bytes> walk(KvStore.View store, int time, boolean backward) {
        List<Bytes> rows = new ArrayList<>();
        var span = new VersionSpan(SECTION, KeyRange.ALL);
        try (var walk = new VersionWalk(store, span, new HybridTime(time), backward)) {
            while (walk.hasNext()) {
                walk.next();
                if (walk.isLive()) rows.add(walk.storeKey().concat(walk.value().keep()));
            }
        }
        return rows;
    }

    private record Cache(int newBlockBytes, NavigableMap<Bytes, VersionBlock> byEnd)
            implements CachedVersions.Blocks {
        @Override
        public @Nullable VersionBlock firstEndingAfter(Bytes key) {
            Bytes end = byEnd.higherKey(key);
            return end == null ? null : byEnd.get(end);
        }

        @Override
        public void packed(VersionBlock block) {
            byEnd.put(block.until(), block);
        }
    }

    private final class Store implements KvStore.View {
        @Override
        public Optional<Bytes> get(Bytes key) {
            return Optional.ofNullable(versions.get(key));
        }

        @Override
        public KvStore.Cursor scan(Bytes from, Bytes until) {
            return new SkippingCursor(versions.subMap(from, true, until, false));
        }
    }

    private final class SkippingCursor implements KvStore.Cursor {
        private final NavigableMap<Bytes, Bytes> range;
        private Bytes least = Bytes.EMPTY;
        private @Nullable Bytes key;

        SkippingCursor(NavigableMap<Bytes, Bytes> range) {
            this.range = range;
        }

        @Override
        public boolean next() {
            steps++;
            key = range.ceilingKey(least);
            if (key != null) least = key.concat(Bytes.wrap(new byte[1]));
            return key != null;
        }

        @Override
        public boolean skipTo(Bytes target) {
            least = target;
            return true;
        }

        @Override
        public Bytes key() {
            return Objects.requireNonNull(key);
        }

        @Override
        public Bytes value() {
            return Objects.requireNonNull(range.get(key()));
        }

        @Override
        public void keyTo(ReusedBytes target) {
            key().copyTo(target.overwrite(key().length()), 0);
        }

        @Override
        public void valueTo(ReusedBytes target) {
            copiedValues++;
            value().copyTo(target.overwrite(value().length()), 0);
        }

        @Override
        public void close() {}
    }
}
