package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.RecordedCompletions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BufferedStoreTest {
    private static final Bytes KEY = Bytes.utf8("key");

    @TempDir Path folder;
    private final List<Long> flushes = new ArrayList<>();
    private Supplier<KvStore.WriteResult> nextResult = () -> KvStore.WriteResult.DONE;
    private RocksStore rocks;
    private BufferedStore store;

    @BeforeEach
    void open() {
        rocks = new RocksStore(folder, new RecordedCompletions());
        store = new BufferedStore(new RefusingStore(), Runnable::run);
    }

    @AfterEach
    void close() {
        rocks.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readsSeeAcceptedBatchesAndTheStoreBelowHoldsAPrefixOfThem(long seed) {
        Randomness random = new Randomness(seed);
        nextResult = () -> random.pick(List.of(KvStore.WriteResult.values()));
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        List<Map<Bytes, Bytes>> prefixes = new ArrayList<>(List.of(Map.of()));
        for (int i = 0; i < 400; i++) {
            KvBatch batch = StoreModel.batch(random, i);
            if (store.write(batch) == KvStore.WriteResult.DONE) StoreModel.apply(batch, model);
            prefixes.add(new TreeMap<>(model));
            if (i % 11 == 0) store.startWriting();
            if (random.below(3) == 0) continue;
            Bytes key = StoreModel.key(random);
            assertThat(store.latest().get(key)).isEqualTo(Optional.ofNullable(model.get(key)));

            assertThat(keys(key, Bytes.EMPTY))
                    .containsExactlyElementsOf(model.tailMap(key).keySet());
            assertThat(keys(Bytes.EMPTY, key))
                    .containsExactlyElementsOf(model.headMap(key).keySet());
            assertThat(StoreModel.keys(store.latest().scanBackward(key, StoreModel.INDEX)))
                    .containsExactlyElementsOf(
                            model.subMap(key, true, StoreModel.INDEX, false).descendingKeySet());
            try (KvStore.Cursor cursor = store.latest().scan(Bytes.EMPTY, StoreModel.INDEX)) {
                if (cursor.next() && cursor.key().compareTo(key) < 0) {
                    assertThat(cursor.skipTo(key)).isTrue();
                    assertThat(StoreModel.keys(cursor))
                            .containsExactlyElementsOf(
                                    model.subMap(key, true, StoreModel.INDEX, false).keySet());
                }
            }
            assertThat(StoreModel.rows(store.latest())).isEqualTo(model);
            assertThat(prefixes).contains(StoreModel.rows(rocks.latest()));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aLookupFindsTheVersionsOfItsRowInAllBuffers(long seed) {
        Randomness random = new Randomness(seed);
        nextResult = () -> random.pick(List.of(KvStore.WriteResult.values()));
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        for (int i = 0; i < 600; i++) {
            int row = random.below(20);
            KvBatch batch = new KvBatch();
            switch (random.below(8)) {
                case 0 -> batch.deleteRange(version(row, 0), version(row + 2, 0));
                case 1 -> batch.delete(version(row, random.below(3)));
                default -> batch.put(version(row, random.below(3)), KEY);
            }
            if (store.write(batch) == KvStore.WriteResult.DONE) StoreModel.apply(batch, model);
            if (i % 5 == 0) store.startWriting();
            int wanted = random.below(20);
            Bytes from = version(wanted, 0);
            Bytes until = Bytes.ofLong(wanted + 1L);
            assertThat(StoreModel.keys(store.latest().scanVersions(from, until)))
                    .containsExactlyElementsOf(model.subMap(from, until).keySet());
        }
    }

    private static Bytes version(int row, int number) {
        return Bytes.ofLong(row).concat(Bytes.ofLong(number));
    }

    @Test
    void keysThatDifferOnlyInTheirLengthAreAllKept() {
        KvBatch batch = new KvBatch();
        for (int length = 40; length > 0; length--) batch.put(Bytes.wrap(new byte[length]), KEY);
        store.write(batch);
        assertThat(keys(Bytes.EMPTY, Bytes.EMPTY)).hasSize(40);
    }

    @Test
    void aFlushWaitsUntilTheStoreBelowHasTheBuffer() {
        put(KEY);
        nextResult = () -> KvStore.WriteResult.FULL;
        store.flush(7);
        assertThat(put(Bytes.EMPTY)).isEqualTo(KvStore.WriteResult.FULL);
        assertThat(flushes).isEmpty();

        nextResult = () -> KvStore.WriteResult.DONE;
        store.startWriting();
        assertThat(flushes).containsExactly(7L);
        assertThat(rocks.latest().get(KEY)).contains(KEY);
    }

    @Test
    void aSnapshotOfABufferDoesNotChange() {
        put(KEY);
        nextResult = () -> KvStore.WriteResult.STALLED;
        try (KvStore.Snapshot snapshot = store.snapshot()) {
            nextResult = () -> KvStore.WriteResult.DONE;
            put(Bytes.utf8("later"));
            store.writeBuffers();
            assertThat(snapshot.get(KEY)).contains(KEY);
            assertThat(StoreModel.rows(snapshot)).isEqualTo(Map.of(KEY, KEY));
        }
    }

    @Test
    void aBrokenStoreFailsTheNextWriteAndNoRead() {
        put(KEY);
        nextResult =
                () -> {
                    throw new PortFailure("broken");
                };
        store.flush(7);
        assertThat(keys(Bytes.EMPTY, Bytes.EMPTY)).containsExactly(KEY);
        assertThat(flushes).isEmpty();
        assertThatThrownBy(() -> put(KEY)).isInstanceOf(PortFailure.class);
    }

    @Test
    void readsDoNotWaitForAWriterThatNeverRuns() {
        store = new BufferedStore(rocks, _ -> {});
        Bytes large = Bytes.wrap(new byte[(int) BufferedStore.MAX_BYTES]);
        put(large);
        store.flush(7);
        assertThat(store.latest().get(KEY)).contains(large);
        assertThat(keys(Bytes.EMPTY, Bytes.EMPTY)).containsExactly(KEY);
        assertThat(store.estimatedBytes(KEY, KEY.prefixEnd())).isGreaterThan(large.length());
        assertThat(rocks.latest().get(KEY)).isEmpty();

        KvBatch deletion = new KvBatch();
        deletion.deleteRange(KEY, KEY.prefixEnd());
        assertThat(store.write(deletion)).isEqualTo(KvStore.WriteResult.DONE);
        assertThat(keys(Bytes.EMPTY, Bytes.EMPTY)).isEmpty();
    }

    @Test
    void skippingLosesNoRowFromBeforeTheDeletionOfARange() {
        store = new BufferedStore(rocks, _ -> {});
        put(KEY);
        KvBatch later = new KvBatch();
        later.deleteRange(Bytes.utf8("x"), Bytes.utf8("y"));
        later.put(Bytes.utf8("a"), KEY);
        store.write(later);
        try (KvStore.Cursor cursor = store.latest().scan(Bytes.EMPTY, Bytes.EMPTY)) {
            assertThat(cursor.next() && cursor.skipTo(Bytes.utf8("b"))).isTrue();
            assertThat(StoreModel.keys(cursor)).containsExactly(KEY);
        }
    }

    @Test
    void manyDeletedRangesDoNotMakeTheLoopWaitForAStuckWriter() {
        List<Runnable> stuck = new ArrayList<>();
        store = new BufferedStore(rocks, stuck::add);
        put(KEY);
        KvBatch ranges = new KvBatch();
        for (int i = 0; i < 100; i++) ranges.deleteRange(KEY, KEY.prefixEnd());
        assertThat(store.write(ranges)).isEqualTo(KvStore.WriteResult.STALLED);

        stuck.forEach(Runnable::run);
        assertThat(store.write(ranges)).isEqualTo(KvStore.WriteResult.DONE);
        assertThat(store.latest().get(KEY)).isEmpty();
    }

    @Test
    void aStallIsBridgedUntilTheQueueIsFull() {
        nextResult = () -> KvStore.WriteResult.STALLED;
        Bytes large = Bytes.wrap(new byte[(int) BufferedStore.MAX_BYTES]);
        for (long bytes = 0; bytes < BufferedStore.MAX_QUEUED_BYTES; bytes += large.length())
            assertThat(put(large)).isEqualTo(KvStore.WriteResult.DONE);
        assertThat(put(KEY)).isEqualTo(KvStore.WriteResult.STALLED);
        assertThat(store.backlog()).isOne();

        nextResult = () -> KvStore.WriteResult.DONE;
        assertThat(put(KEY)).isEqualTo(KvStore.WriteResult.DONE);
        assertThat(rocks.latest().get(KEY)).contains(large);
        assertThat(store.backlog()).isZero();
    }

    @Test
    void otherThreadsReadSnapshotsWhileBuffersAreWritten() throws Exception {
        Randomness random = new Randomness(1);
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        List<Future<?>> checks = new ArrayList<>();
        try (ExecutorService writer = Executors.newSingleThreadExecutor();
                ExecutorService readers = Executors.newFixedThreadPool(2)) {
            store = new BufferedStore(rocks, writer);
            for (int i = 0; i < 300; i++) {
                KvBatch batch = StoreModel.batch(random, i);
                store.write(batch);
                StoreModel.apply(batch, model);
                if (i % 2 == 0) store.startWriting();
                KvStore.Snapshot snapshot = store.snapshot();
                Map<Bytes, Bytes> expected = new TreeMap<>(model);
                checks.add(
                        readers.submit(() -> {
                            try (snapshot) {
                                assertThat(StoreModel.rows(snapshot)).isEqualTo(expected);
                            }
                        }));
            }
        }
        for (Future<?> check : checks) check.get();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void buffersOfAnotherThreadKeepTheirOrderAlsoIfTheyAreRefused(long seed) {
        Randomness random = new Randomness(seed);
        Randomness refusals = random.stream("refusals");
        nextResult =
                () ->
                        refusals.below(3) == 0
                                ? KvStore.WriteResult.STALLED
                                : KvStore.WriteResult.DONE;
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
            store = new BufferedStore(new RefusingStore(), writer);
            for (int i = 1; i <= 60; i++) {
                KvBatch batch = new KvBatch();
                batch.put(KEY, Bytes.wrap(new byte[(int) BufferedStore.MAX_BYTES / 4 + i]));
                batch.put(Bytes.ofLong(i), KEY);
                if (store.write(batch) == KvStore.WriteResult.DONE) StoreModel.apply(batch, model);
                if (i % 6 == 0) assertThat(StoreModel.rows(store.latest())).isEqualTo(model);
            }
        }
    }

    private KvStore.WriteResult put(Bytes value) {
        KvBatch batch = new KvBatch();
        batch.put(KEY, value);
        return store.write(batch);
    }

    private List<Bytes> keys(Bytes from, Bytes until) {
        return StoreModel.keys(store.latest().scan(from, until));
    }

    private final class RefusingStore implements KvStore {
        @Override
        public View latest() {
            return rocks.latest();
        }

        @Override
        public Snapshot snapshot() {
            return rocks.snapshot();
        }

        @Override
        public WriteResult write(KvBatch batch) {
            WriteResult result = nextResult.get();
            return result == WriteResult.DONE ? rocks.write(batch) : result;
        }

        @Override
        public void flush(long ticket) {
            flushes.add(ticket);
        }

        @Override
        public long unflushedBytes() {
            return rocks.unflushedBytes();
        }
    }
}
