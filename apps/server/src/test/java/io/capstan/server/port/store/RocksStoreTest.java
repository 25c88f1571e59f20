package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import io.capstan.server.port.RecordedCompletions;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RocksStoreTest {
    @TempDir Path folder;
    private final RecordedCompletions gathered = new RecordedCompletions();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theStoreBehavesLikeASortedMap(long seed) {
        Randomness random = new Randomness(seed);
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        try (RocksStore store = new RocksStore(folder, gathered)) {
            for (int i = 0; i < 1_000; i++) {
                KvBatch batch = StoreModel.batch(random, i);
                assertThat(store.write(batch)).isEqualTo(KvStore.WriteResult.DONE);
                StoreModel.apply(batch, model);
                if (i % 100 == 0) store.flush(i);
                if (i % 50 == 0) assertThat(StoreModel.rows(store.latest())).isEqualTo(model);
                Bytes key = StoreModel.key(random);
                assertThat(store.latest().get(key).orElse(Bytes.EMPTY))
                        .isEqualTo(model.getOrDefault(key, Bytes.EMPTY));
            }
        }
        try (RocksStore again = new RocksStore(folder, gathered)) {
            assertThat(StoreModel.rows(again.latest())).isEqualTo(model);
        }
    }

    @Test
    void aVersionOnDiskIsNeverTakenForAbsentOrReplacedByAnOlderOne() {
        for (long time = 1; time <= 3; time++)
            try (RocksStore store = new RocksStore(folder, gathered)) {
                KvBatch batch = new KvBatch();
                for (long row = 0; row < 3_000; row += time)
                    batch.put(version(row, time), Bytes.wrap(new byte[200]));
                store.write(batch);
            }
        int onDisk = 0;
        try (RocksStore store = new RocksStore(folder, gathered)) {
            KvStore.View inMemory = store.cached();
            for (long i = 0; i < 3_000; i++) {
                long row = i * 7 % 3_000;
                Bytes newest = version(row, row % 3 == 0 ? 3 : 2 - row % 2);
                try {
                    assertThat(newestOf(row, inMemory)).isEqualTo(newest);
                } catch (KvStore.NotInMemory _) {
                    onDisk++;
                    assertThat(newestOf(row, store.latest()))
                            .isEqualTo(newestOf(row, inMemory))
                            .isEqualTo(newest);
                }
            }
        }
        assertThat(onDisk).isBetween(50, 1_000);
    }

    @Test
    void reusedBytesGetKeysAndValuesOfAnyLength() {
        List<Bytes> rows = new ArrayList<>();
        KvBatch batch = new KvBatch();
        for (int i = 1; i < 200; i++) {
            byte[] row = new byte[1 + i * 37 % 300];
            for (int at = 0; at < row.length; at++) row[at] = (byte) (i + at);
            rows.add(Bytes.wrap(row));
            batch.put(rows.getLast(), rows.getLast().slice(1, row.length));
        }
        try (RocksStore store = new RocksStore(folder, gathered)) {
            store.write(batch);
            var reused = new ReusedBytes();
            List<Bytes> found = new ArrayList<>();
            try (KvStore.Cursor all = store.latest().scan(Bytes.EMPTY, Bytes.EMPTY)) {
                while (all.next()) {
                    all.keyTo(reused);
                    found.add(reused.keep());
                    all.valueTo(reused);
                    assertThat(reused.keep()).isEqualTo(all.key().slice(1, all.key().length()));
                }
                assertThatThrownBy(() -> all.keyTo(reused)).hasMessageContaining("not on a row");
            }
            assertThat(found).isEqualTo(rows);
        }
    }

    @Test
    void onlyAReadAheadGivesUpAtManyDeletedKeys() {
        try (RocksStore store = new RocksStore(folder, gathered)) {
            KvBatch batch = new KvBatch();
            for (long row = 0; row < 1_000; row++) batch.delete(version(row, 0));
            batch.put(version(1_000, 0), Bytes.EMPTY);
            store.write(batch);
            KvStore.View ahead = store.forReadAhead().orElseThrow();
            try (KvStore.Cursor needed = store.cached().scan(version(0, 0), Bytes.EMPTY);
                    KvStore.Cursor near = ahead.scan(version(990, 0), Bytes.EMPTY);
                    KvStore.Cursor far = ahead.scan(version(0, 0), Bytes.EMPTY)) {
                assertThat(needed.next()).isTrue();
                assertThat(near.next()).isTrue();
                assertThatThrownBy(far::next).isInstanceOf(KvStore.NotInMemory.class);
            }
        }
    }

    @Test
    void getsAndScansInMemoryAreRightOrBrokenOff() {
        for (long time = 1; time <= 3; time++)
            try (RocksStore store = new RocksStore(folder, gathered)) {
                KvBatch batch = new KvBatch();
                for (long row = 0; row < 6_000; row += time)
                    if (time == 3) batch.delete(version(row, 0));
                    else batch.put(version(row, 0), Bytes.wrap(new byte[100 + (int) time]));
                if (time == 2) batch.deleteRange(version(900, 0), version(1_100, 0));
                store.write(batch);
            }
        int onDisk = 0;
        try (RocksStore store = new RocksStore(folder, gathered);
                KvStore.Snapshot uncached = store.uncachedSnapshot()) {
            KvStore.View inMemory = store.cached();
            for (int i = 0; i < 900; i++) {
                List<Bytes> expected = read(i, uncached);
                try {
                    assertThat(read(i, inMemory)).isEqualTo(expected);
                } catch (KvStore.NotInMemory _) {
                    onDisk++;
                    assertThat(read(i, store.latest()))
                            .isEqualTo(read(i, inMemory))
                            .isEqualTo(expected);
                }
            }
        }
        assertThat(onDisk).isBetween(12, 150);
    }

    private static List<Bytes> read(int number, KvStore.View view) {
        long row = number * 613L % 5_987;
        if (number % 3 == 0) return view.get(version(row, 0)).stream().toList();
        List<Bytes> found = new ArrayList<>();
        try (KvStore.Cursor rows =
                number % 3 == 1
                        ? view.scan(version(row, 0), version(row + 50, 0))
                        : view.scanBackward(version(row, 0), version(row + 50, 0))) {
            while (rows.next()) found.add(rows.key().concat(rows.value()));
        }
        return found;
    }

    private static Bytes version(long row, long time) {
        return Bytes.ofLong(row).concat(Bytes.ofLong(~time));
    }

    private static Bytes newestOf(long row, KvStore.View view) {
        try (KvStore.Cursor versions = view.scanVersions(version(row, 9), Bytes.ofLong(row + 1))) {
            return versions.next() ? versions.key() : Bytes.EMPTY;
        }
    }

    @Test
    void snapshotsAndCursorsDoNotChange() {
        try (RocksStore store = new RocksStore(folder, gathered)) {
            put(store, "a", "1");
            try (KvStore.Snapshot snapshot = store.snapshot();
                    KvStore.Cursor cursor = store.latest().scan(Bytes.EMPTY, Bytes.EMPTY)) {
                put(store, "a", "2");
                put(store, "b", "2");
                assertThat(snapshot.get(Bytes.utf8("a"))).contains(Bytes.utf8("1"));
                assertThat(cursor.next()).isTrue();
                assertThat(cursor.value()).isEqualTo(Bytes.utf8("1"));
                assertThat(cursor.next()).isFalse();
            }
            assertThat(store.latest().get(Bytes.utf8("b"))).contains(Bytes.utf8("2"));
        }
    }

    @Test
    void sizesAreEstimatedInMemoryAndInFilesAndSmallOnesAreCounted() {
        Random random = new Random(1);
        try (RocksStore store = new RocksStore(folder, gathered)) {
            KvBatch batch = new KvBatch();
            for (int row = 0; row < 4_000; row++) {
                byte[] value = new byte[992];
                random.nextBytes(value);
                batch.put(Bytes.ofLong(row), Bytes.wrap(value));
            }
            store.write(batch);
            assertThat(store.estimatedBytes(Bytes.ofLong(0), Bytes.ofLong(2_000)))
                    .isGreaterThan(30_000);
        }
        try (RocksStore again = new RocksStore(folder, gathered)) {
            assertThat(again.estimatedBytes(Bytes.ofLong(0), Bytes.ofLong(2_000)))
                    .isBetween(1_800_000L, 2_200_000L);
            assertThat(again.estimatedBytes(Bytes.ofLong(5), Bytes.ofLong(7))).isEqualTo(2_000);
        }
    }

    /// Reads reuse iterators; none may show the state before a write.
    @Test
    void readsSeeEarlierWrites() {
        try (RocksStore store = new RocksStore(folder, gathered)) {
            for (int i = 0; i < 20; i++) {
                put(store, "a12345678", "old " + i);
                assertThat(first(store)).isEqualTo("old " + i);
                KvStore.Cursor across = versions(store);
                KvStore.Cursor beside = versions(store);
                assertThat(across.next() && beside.next()).isTrue();
                beside.close();
                put(store, "a12345678", "new " + i);
                assertThat(across.value().utf8()).isEqualTo("old " + i);
                across.close();
                assertThat(first(store)).isEqualTo("new " + i);
                if (i % 3 == 0) store.releaseIterators();
                assertThat(first(store)).isEqualTo("new " + i);
            }
        }
    }

    private static String first(RocksStore store) {
        try (KvStore.Cursor cursor = versions(store)) {
            assertThat(cursor.next()).isTrue();
            return cursor.value().utf8();
        }
    }

    private static KvStore.Cursor versions(RocksStore store) {
        return store.latest().scanVersions(Bytes.utf8("a00000000"), Bytes.utf8("b"));
    }

    @Test
    void aScanStaysWithinItsRange() {
        try (RocksStore store = new RocksStore(folder, gathered)) {
            for (String key : new String[] {"a", "b", "c", "d"}) put(store, key, "v");
            TreeMap<Bytes, Bytes> rows = new TreeMap<>();
            StoreModel.into(rows, store.latest().scan(Bytes.utf8("b"), Bytes.utf8("d")));
            assertThat(rows.keySet()).containsExactly(Bytes.utf8("b"), Bytes.utf8("c"));
        }
    }

    @Test
    void flushedCoversAllEarlierWrites() throws InterruptedException {
        try (RocksStore store = new RocksStore(folder, gathered)) {
            put(store, "a", "1");
            assertThat(store.unflushedBytes()).isPositive();
            store.flush(7);
            store.flush(8);
            assertThat(gathered.next()).isEqualTo("flushed 7");
            assertThat(gathered.next()).isEqualTo("flushed 8");
            assertThat(store.unflushedBytes()).isZero();
        }
    }

    /// As those of a dropped table: nobody writes there any more, so RocksDB would leave them.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletedRangesFreeTheirSpace(boolean atOnce) throws InterruptedException, IOException {
        Randomness random = new Randomness(1);
        try (RocksStore store = new RocksStore(folder, gathered)) {
            for (int row = 0; row < 40; row++) {
                KvBatch batch = new KvBatch();
                batch.put(Bytes.utf8("dropped/" + row), randomBytes(random, 256 << 10));
                store.write(batch);
            }
            store.flush(1);
            assertThat(gathered.next()).isEqualTo("flushed 1");
            assertThat(tableBytes()).isGreaterThan(8L << 20);

            KvBatch drop = new KvBatch();
            if (atOnce) drop.deleteRange(Bytes.utf8("dropped/"), Bytes.utf8("dropped0"));
            else for (int row = 0; row < 40; row++) drop.delete(Bytes.utf8("dropped/" + row));
            try (var _ = store.snapshot()) {
                store.write(drop);
                if (!atOnce) store.compact(Bytes.utf8("dropped/"), Bytes.utf8("dropped0"));
                assertThatThrownBy(() ->
                                CompletableFuture.runAsync(store::awaitCompactions)
                                        .get(500, TimeUnit.MILLISECONDS))
                        .as("the compaction waits for the snapshot")
                        .isInstanceOf(TimeoutException.class);
            }
            store.awaitCompactions();

            assertThat(tableBytes()).isLessThan(1 << 20);
        }
    }

    @Test
    void smallRangesOfALargeStoreAreCompactedTogetherAlsoAfterARestart()
            throws InterruptedException, IOException {
        long before;
        Bytes value = randomBytes(new Randomness(1), 1200 << 10);
        try (RocksStore store = new RocksStore(folder, gathered)) {
            KvBatch rows = new KvBatch();
            for (int row = 0; row < 60; row++) rows.put(Bytes.ofLong(row), value);
            store.write(rows);
            store.flush(1);
            assertThat(gathered.next()).isEqualTo("flushed 1");
            before = tableBytes();
            deleteRangeOf(10, store);
            deleteRangeOf(10, store);
            assertThat(tableBytes()).isEqualTo(before);

            store.flush(2);
            assertThat(gathered.next()).isEqualTo("flushed 2");
        }
        try (RocksStore store = new RocksStore(folder, gathered)) {
            deleteRangeOf(20, store);
            assertThat(store.estimatedBytes(Bytes.ofLong(0), Bytes.ofLong(60)))
                    .isLessThan(before - (2 << 20));
        }
    }

    private static void deleteRangeOf(int row, RocksStore store) {
        KvBatch drop = new KvBatch();
        drop.deleteRange(Bytes.ofLong(row), Bytes.ofLong(row + 1));
        store.write(drop);
        store.awaitCompactions();
    }

    private static Bytes randomBytes(Randomness random, int count) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) bytes[i] = (byte) random.nextLong();
        return Bytes.wrap(bytes);
    }

    private long tableBytes() throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(folder, "*.sst")) {
            for (Path table : tables) bytes += Files.size(table);
        }
        return bytes;
    }

    /// Otherwise RocksDB unpacks it at each start, and a killed process leaves it behind.
    @Test
    @EnabledOnOs(OS.LINUX)
    void theNativeLibraryIsLoadedFromTheCache() throws IOException {
        new RocksStore(folder, gathered).close();
        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .filteredOn(line -> line.contains("librocksdb"))
                .isNotEmpty()
                .allMatch(line -> line.contains("/capstan/rocksdbjni-"));
    }

    @Test
    void closingWithOpenCursorsDoesNotCrash() {
        RocksStore store = new RocksStore(folder, gathered);
        put(store, "a", "1");
        KvStore.Snapshot snapshot = store.snapshot();
        KvStore.Cursor cursor = snapshot.scan(Bytes.EMPTY, Bytes.EMPTY);
        assertThat(cursor.next()).isTrue();
        store.close();
        cursor.close();
        snapshot.close();
    }

    private static void put(RocksStore store, String key, String value) {
        KvBatch batch = new KvBatch();
        batch.put(Bytes.utf8(key), Bytes.utf8(value));
        assertThat(store.write(batch)).isEqualTo(KvStore.WriteResult.DONE);
    }
}
