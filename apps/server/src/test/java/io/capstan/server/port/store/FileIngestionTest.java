package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.RecordedCompletions;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FileIngestionTest {
    private static final int LOWEST_LEVEL = 6;

    /// So many batches of a load fill a buffer of [FileIngestion#MIN_BYTES].
    private static final int BATCHES_PER_FILE = 4;

    private final RecordedCompletions completions = new RecordedCompletions();
    private final TreeMap<Bytes, Bytes> model = new TreeMap<>();
    @TempDir Path folder;

    private RocksStore open() {
        return new RocksStore(folder, completions);
    }

    private void write(KvStore store, KvBatch batch) {
        while (store.write(batch) != KvStore.WriteResult.DONE) Thread.onSpinWait();
        StoreModel.apply(batch, model);
    }

    private void put(KvStore store, Bytes key) {
        var batch = new KvBatch();
        batch.put(key, key);
        write(store, batch);
    }

    /// The batches for so many files, from this one on.
    private void load(RocksStore rocks, int first, int files) {
        var store = new BufferedStore(rocks, Runnable::run, FileIngestion.MIN_BYTES);
        for (int i = first * BATCHES_PER_FILE; i < (first + files) * BATCHES_PER_FILE; i++)
            write(store, NumberedBlock.ofLoad(i));
        assertThat(store.writeBuffers()).isEqualTo(KvStore.WriteResult.DONE);
    }

    private static List<Integer> levelsOfRows(RocksStore store) {
        return store.tableFiles().stream()
                .filter(file -> file.bytes() > FileIngestion.MIN_BYTES / 2)
                .map(TableFile::level)
                .toList();
    }

    private static void assertSame(SortedMap<Bytes, Bytes> found, SortedMap<Bytes, Bytes> due) {
        assertThat(found.size()).isEqualTo(due.size());
        assertThat(due.entrySet().stream().filter(row -> !found.entrySet().contains(row)).limit(5))
                .isEmpty();
    }

    @Test
    void theRowsOfALoadAreWrittenOnceIntoTheLowestLevel() {
        try (RocksStore store = open()) {
            store.requireVersion(2);
            load(store, 0, 2);
            assertThat(levelsOfRows(store)).containsExactly(LOWEST_LEVEL, LOWEST_LEVEL);
            assertSame(StoreModel.rows(store.latest()), model);
            Bytes row = NumberedBlock.keyOf(77);
            assertThat(StoreModel.keys(store.latest().scanVersions(row, TableFile.after(row))))
                    .containsExactly(row);
            assertThat(store.tableFiles())
                    .allSatisfy(file -> assertThat(file.check()).isEqualTo(TableFile.Health.SOUND));
        }
    }

    @Test
    void anEarlierSnapshotDoesNotSeeThem() {
        try (RocksStore store = open();
                KvStore.Snapshot before = store.snapshot()) {
            load(store, 0, 1);
            assertThat(levelsOfRows(store)).hasSize(1);
            assertThat(StoreModel.rows(before)).isEmpty();
        }
    }

    @Test
    void rowsAmongOthersGoThroughTheMemoryTable() {
        try (RocksStore store = open()) {
            put(store, TableFile.after(NumberedBlock.keyOf(5)));
            load(store, 0, 1);
            assertThat(store.tableFiles()).isEmpty();
            assertSame(StoreModel.rows(store.latest()), model);
        }
    }

    @Test
    void theyDoSoTooIfTheirFileCannotBeWritten() throws IOException {
        try (RocksStore store = open()) {
            Files.writeString(store.folder().incoming(), "no folder");
            load(store, 0, 1);
            assertThat(store.tableFiles()).isEmpty();
            load(store, 1, 1);
            assertThat(levelsOfRows(store)).contains(LOWEST_LEVEL);
            assertSame(StoreModel.rows(store.latest()), model);
        }
    }

    @Test
    void anEarlierDeletionOfTheirRangeDoesNotHideThem() {
        try (RocksStore store = open()) {
            load(store, 0, 1);
            var aborted = new KvBatch();
            aborted.deleteRange(NumberedBlock.keyOf(0), NumberedBlock.keyOf(Long.MAX_VALUE));
            write(store, aborted);
            load(store, 1, 1);
            assertSame(StoreModel.rows(store.latest()), model);
        }
    }

    /// An open snapshot makes RocksDB number the files.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRepairOfALostManifestKeepsThem(boolean besideSnapshot) throws Exception {
        try (RocksStore store = open()) {
            put(store, NumberedBlock.BEFORE);
            KvStore.Snapshot earlier = store.snapshot();
            if (!besideSnapshot) earlier.close();
            load(store, 0, 2);
            assertThat(levelsOfRows(store)).hasSize(2);
            store.flush(1);
            completions.next();
        }
        for (Path manifest : new StoreFolder(folder).files("MANIFEST-*")) Files.delete(manifest);
        assertThatThrownBy(this::open).isInstanceOf(KvStore.Damaged.class);
        StoreRepair.ifSuspect(folder);
        try (RocksStore store = open()) {
            assertThat(StoreModel.keys(store.latest().scan(NumberedBlock.AFTER, Bytes.EMPTY)))
                    .hasSize(2);
            assertSame(
                    StoreModel.rows(store.latest()).tailMap(NumberedBlock.BEFORE),
                    model.tailMap(NumberedBlock.BEFORE));
        }
    }

    /// The blocks come in any order, some overlap, and some of their rows are deleted again.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readsSeeBlocksInEveryBuffer(long seed) {
        var random = new Randomness(seed);
        try (RocksStore rocks = open();
                var writer = Executors.newSingleThreadExecutor()) {
            var store = new BufferedStore(rocks, writer, FileIngestion.MIN_BYTES);
            for (int i = 0; i < 40; i++) {
                long first = (seed == 1 ? i : i * 7 % 40) * 2_000L + (seed == 3 ? i % 3 : 0);
                var batch = new KvBatch();
                batch.putAll(
                        new NumberedBlock(first, 1 + random.below(seed == 3 ? 1_900 : 660), 3));
                if (random.chance(0.1)) batch.delete(NumberedBlock.keyOf(first));
                write(store, batch);
                long row = first + random.below(9) - 3 + (random.nextBoolean() ? 0 : 600);
                compare(
                        store,
                        NumberedBlock.keyOf(Math.max(0, row)),
                        NumberedBlock.keyOf(row + 2_500));
            }
            assertSame(StoreModel.rows(store.latest()), model);
            while (store.writeBuffers() != KvStore.WriteResult.DONE) Thread.onSpinWait();
            assertSame(StoreModel.rows(rocks.latest()), model);
        }
    }

    private void compare(KvStore store, Bytes from, Bytes until) {
        KvStore.View view = store.latest();
        assertThat(view.get(from)).isEqualTo(Optional.ofNullable(model.get(from)));
        assertThat(StoreModel.keys(view.scanVersions(from, TableFile.after(from))))
                .hasSize(model.containsKey(from) ? 1 : 0);
        List<Bytes> keys = List.copyOf(model.subMap(from, until).keySet());
        assertThat(StoreModel.keys(view.scan(from, until))).isEqualTo(keys);
        assertThat(StoreModel.keys(view.scanBackward(from, until))).isEqualTo(keys.reversed());
    }

    /// The loader is killed while it writes its third file, or ingests it, or soon afterwards.
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 6, 10, 15, 25})
    void aKilledLoadKeepsAPrefixOfItsBatches(int delayMillis) throws Exception {
        Process child =
                program(Loader.class).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader said = child.inputReader(StandardCharsets.UTF_8)) {
            assertThat(said.readLine()).isEqualTo("two files");
            LockSupport.parkNanos(delayMillis * 1_000_000L);
        } finally {
            child.destroyForcibly().onExit().join();
        }
        try (RocksStore store = open()) {
            long last = store.latest().get(NumberedBlock.BEFORE).orElseThrow().longAt(0);
            assertThat(last).isGreaterThanOrEqualTo(2 * BATCHES_PER_FILE - 1);
            for (int i = 0; i <= last; i++) StoreModel.apply(Loader.batch(i), model);
            SortedMap<Bytes, Bytes> found = StoreModel.rows(store.latest());
            // The single batch before the next file may be flushed already.
            if (found.containsKey(Loader.single(last + 1)))
                model.put(Loader.single(last + 1), Bytes.EMPTY);
            assertSame(found, model);
            assertThat(store.folder().incoming()).doesNotExist();
        }
    }

    private ProcessBuilder program(Class<?> main) {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                folder.toString());
    }

    /// The store opens without a repair, with all that it has reported as flushed. Each batch is
    /// the last one after some cut, so the cuts meet every ingestion from both sides.
    @Test
    void aPowerCutAtAnyStepKeepsAPrefixOfTheBatches(@TempDir Path journal) throws Exception {
        List<SortedMap<Bytes, Bytes>> prefixes = new ArrayList<>();
        prefixes.add(new TreeMap<>());
        for (int i = 0; i < AlternatingWriter.BATCHES; i++) {
            StoreModel.apply(AlternatingWriter.batch(i), model);
            prefixes.add(new TreeMap<>(model));
        }
        var power = new PowerCuts(journal);
        Set<Integer> lengths = new TreeSet<>();
        for (PowerCuts.Cut cut : power.during(program(AlternatingWriter.class), folder)) {
            Path left = journal.resolve("left");
            power.restore(cut, left);
            try (var store = new RocksStore(left, completions)) {
                int length = prefixes.indexOf(StoreModel.rows(store.latest()));
                assertThat(length).isNotNegative().isGreaterThan((int) cut.promised());
                lengths.add(length);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError(cut.toString(), failure);
            }
            StoreFolder.deleteTree(left);
        }
        assertThat(lengths).hasSameSizeAs(prefixes);
    }

    /// Writes single keys and files in turn. No file overlaps the key before it, so RocksDB by
    /// itself would leave that in memory. Beside the second file a snapshot is open.
    static final class AlternatingWriter {
        static final int BATCHES = 6;

        private AlternatingWriter() {}

        static KvBatch batch(int number) {
            var batch = new KvBatch();
            if (number % 2 == 0) {
                batch.put(Loader.single(number), Bytes.EMPTY);
                return batch;
            }
            for (int i = 0; i < BATCHES_PER_FILE; i++)
                batch.addAll(NumberedBlock.ofLoad((long) number * BATCHES_PER_FILE + i));
            return batch;
        }

        static void main(String[] args) throws Exception {
            var flushes = new RecordedCompletions();
            try (var store = new RocksStore(Path.of(args[0]), flushes)) {
                store.requireVersion(2);
                for (int i = 0; i < BATCHES; i++) {
                    KvStore.Snapshot open = store.snapshot();
                    if (i != 3) open.close();
                    while (store.write(batch(i)) != KvStore.WriteResult.DONE) Thread.onSpinWait();
                    if (i < 3 || i == 4) continue;
                    store.flush(i);
                    flushes.next();
                    PowerCuts.promise(i);
                }
                assertThat(levelsOfRows(store))
                        .containsExactly(LOWEST_LEVEL, LOWEST_LEVEL, LOWEST_LEVEL);
                // One more step, after the last promise.
                Files.delete(Files.createFile(Path.of(args[0], "end")));
            }
        }
    }

    /// Loads without ever asking for a flush. Before each file, a batch goes to the memory table.
    static final class Loader {
        private Loader() {}

        static Bytes single(long number) {
            return NumberedBlock.BEFORE.concat(Bytes.ofLong(number));
        }

        /// All that is written with this number.
        static KvBatch batch(int number) {
            KvBatch batch = NumberedBlock.ofLoad(number);
            if (number % BATCHES_PER_FILE == 0) batch.put(single(number), Bytes.EMPTY);
            return batch;
        }

        static void main(String[] args) {
            var rocks = new RocksStore(Path.of(args[0]), new RecordedCompletions());
            var store = new BufferedStore(rocks, Runnable::run, FileIngestion.MIN_BYTES);
            for (int i = 0; i < 10 * BATCHES_PER_FILE; i++) {
                if (i == 2 * BATCHES_PER_FILE) System.out.println("two files");
                if (i % BATCHES_PER_FILE == 0) {
                    var single = new KvBatch();
                    single.put(single(i), Bytes.EMPTY);
                    while (rocks.write(single) != KvStore.WriteResult.DONE) Thread.onSpinWait();
                }
                KvBatch batch = NumberedBlock.ofLoad(i);
                while (store.write(batch) != KvStore.WriteResult.DONE) Thread.onSpinWait();
            }
        }
    }
}
