package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.RecordedCompletions;
import io.capstan.storage.shard.KeptState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The store has an old file, and a new one that overwrites some of its rows and deletes others.
@Tag("slow")
class StoreRepairTest {
    private static final int ROWS = 900;
    private static final int ROUNDS = Integer.getInteger("capstan.rounds", 1);

    private final RecordedCompletions completions = new RecordedCompletions();
    private final SortedMap<Bytes, Bytes> rows = new TreeMap<>();
    @TempDir Path root;
    private Path folder;

    @BeforeEach
    void fill() throws Exception {
        folder = Files.createTempDirectory(root, "node").resolve("store");
        Random random = new Random(1);
        try (RocksStore store = open()) {
            store.requireVersion(2);
            for (int step = 1; step <= 2; step++) {
                KvBatch batch = new KvBatch();
                for (int i = 0; i < ROWS; i += step) {
                    byte[] value = new byte[100];
                    random.nextBytes(value);
                    batch.put(key(i), Bytes.wrap(value));
                    rows.put(key(i), Bytes.wrap(value));
                }
                if (step == 2) {
                    batch.delete(key(7));
                    batch.deleteRange(key(801), key(840));
                }
                store.write(batch);
                store.flush(step);
                completions.next();
            }
        }
        rows.remove(key(7));
        rows.subMap(key(801), key(840)).clear();
    }

    /// A row in generation 1 of shard 2.
    private static Bytes key(int number) {
        return Bytes.ofLong(2).concat(Bytes.ofLong(1)).concat(Bytes.utf8("w" + (1000 + number)));
    }

    private RocksStore open() {
        return new RocksStore(folder, completions);
    }

    private Path newest(String glob) throws IOException {
        return new StoreFolder(folder).files(glob).getLast();
    }

    private static void flip(Path file, long at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) at] ^= 1;
        Files.write(file, bytes);
    }

    /// Checks that all other keys are exact, and returns how many are in holes.
    private int unreliableKeys() {
        try (RocksStore store = open()) {
            List<KeyRange> holes =
                    KeptState.all(store.latest()).stream()
                            .flatMap(kept -> kept.holes().ranges().stream())
                            .toList();
            int unreliable = 0;
            for (int i = 0; i < ROWS; i++) {
                Bytes key = key(i);
                Optional<Bytes> stored = store.latest().get(key);
                if (holes.stream().anyMatch(hole -> hole.contains(key))) unreliable++;
                else
                    assertThat(stored).as("row " + i).isEqualTo(Optional.ofNullable(rows.get(key)));
            }
            return unreliable;
        }
    }

    @Test
    void aFlippedBitCostsOneBlockAndItsFileIsKept() throws Exception {
        Path file = newest("*.sst");
        flip(file, 20_000);
        try (RocksStore store = open()) {
            assertThatThrownBy(() ->
                            KvStore.countBytes(
                                    store.latest(), Bytes.EMPTY, Bytes.EMPTY, Long.MAX_VALUE))
                    .isInstanceOf(KvStore.Damaged.class);
            assertThat(store.failure()).isCompleted();
        }
        StoreRepair.ifSuspect(folder);
        assertThat(unreliableKeys()).isBetween(1, 320);
        assertThat(folder.resolve("damaged/1").resolve(file.getFileName())).exists();
    }

    @Test
    void noFlippedBitInFilterIndexOrFooterGivesAWrongRow() throws Exception {
        for (int fromEnd = 1; fromEnd < 2_600; fromEnd += 1 + 300 / ROUNDS) {
            fill();
            flip(newest("*.sst"), Files.size(newest("*.sst")) - fromEnd);
            StoreRepair.ifDamaged(folder);
            unreliableKeys();
        }
    }

    @Test
    void aMissingFileLeavesTheRowsOfTheOthers() throws Exception {
        Files.delete(newest("*.sst"));
        assertThatThrownBy(this::open).isInstanceOf(KvStore.Damaged.class);
        StoreRepair.ifSuspect(folder);
        assertThat(unreliableKeys()).isEqualTo(ROWS - 1);
        try (RocksStore store = open()) {
            assertThat(store.latest().get(key(1))).contains(rows.get(key(1)));
        }
    }

    @Test
    void aShortenedManifestDoesNotMakeRocksDbDeleteTheNewestFile() throws Exception {
        byte[] manifest = Files.readAllBytes(newest("MANIFEST-*"));
        Files.write(newest("MANIFEST-*"), Arrays.copyOf(manifest, manifest.length - 100));
        assertThatThrownBy(this::open).isInstanceOf(KvStore.Damaged.class);
        StoreRepair.ifSuspect(folder);
        try (RocksStore store = open()) {
            rows.forEach((key, value) -> assertThat(store.latest().get(key)).contains(value));
        }
    }

    @Test
    void theNameOfTheManifestIsFoundAgain() throws Exception {
        Files.delete(folder.resolve("CURRENT"));
        assertThatThrownBy(this::open).isInstanceOf(KvStore.Damaged.class);
        StoreRepair.ifSuspect(folder);
        assertThat(unreliableKeys()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairThatCrashedBetweenItsRenamingsIsFinished(boolean hasBegunToArrive)
            throws Exception {
        var store = new StoreFolder(folder);
        Path sound = Files.move(folder, root.resolve("sound"));
        Files.createDirectory(folder);
        if (hasBegunToArrive) Files.move(sound.resolve("CURRENT"), folder.resolve("CURRENT"));
        else Files.writeString(folder.resolve("CURRENT"), "of the damaged store");
        Files.move(sound, hasBegunToArrive ? store.arriving() : store.repaired());
        assertThat(StoreRepair.isDue(folder)).isTrue();
        StoreRepair.ifSuspect(folder);
        assertThat(unreliableKeys()).isZero();
    }

    @Test
    void theScrubFindsDamageThatNobodyReadsAndWaitsForAbsentNodes() throws Exception {
        var questions = new AtomicInteger();
        try (RocksStore store = open();
                var scrub =
                        new StoreScrub(store, () -> false, () -> questions.incrementAndGet() < 2)) {
            flip(newest("*.sst"), 20_000);
            scrub.start();
            assertThat(store.failure().get(1, TimeUnit.MINUTES))
                    .isInstanceOf(KvStore.Damaged.class);
            assertThat(questions).hasValue(2);
            assertThat(scrub.checkedBytes()).isEqualTo(store.tableFiles().getFirst().bytes());
        }
    }

    @Test
    void damageThatACompactionMeetsIsReported() throws Exception {
        flip(newest("*.sst"), 20_000);
        try (RocksStore store = open()) {
            KvBatch batch = new KvBatch();
            batch.put(key(1), Bytes.EMPTY);
            assertThatThrownBy(
                            () -> {
                                for (long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
                                        System.nanoTime() < end; ) {
                                    store.write(batch);
                                    store.flush(0);
                                    Thread.sleep(10);
                                }
                            })
                    .isInstanceOf(KvStore.Damaged.class);
        }
    }
}
