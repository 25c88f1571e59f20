package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.RecordedCompletions;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

class StemExtractorTest {
    private static final int ROWS = 200;

    static {
        RocksLibrary.load();
    }

    @TempDir Path folder;
    private final Randomness random = new Randomness(1);
    private final TreeMap<Bytes, Bytes> model = new TreeMap<>();

    /// Stems of different lengths, none of which begins with another.
    private static Bytes stem(int row) {
        return Bytes.utf8("row " + row + ";");
    }

    private static Bytes version(int row, long time) {
        return stem(row).concat(Bytes.ofLong(time));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void filtersAnswerForAbsentRows() throws RocksDBException {
        try (RocksOptions options = new RocksOptions(RocksStore.SMALL_CACHE_BYTES);
                Statistics counts = new Statistics();
                RocksDB db =
                        RocksDB.open(
                                options.forOpening().setStatistics(counts), folder.toString());
                RocksView view =
                        new RocksView(
                                db,
                                null,
                                true,
                                ReadTier.READ_ALL_TIER,
                                ConcurrentHashMap.newKeySet(),
                                IllegalStateException::new)) {
            writeFile(db, 0);
            assertFindsAllVersions(view);
            assertThat(counts.getTickerCount(TickerType.NON_LAST_LEVEL_SEEK_FILTERED))
                    .isBetween(ROWS * 45L / 100, ROWS / 2L);
        }
    }

    @Test
    void programsWithAndWithoutItReadEachOthersFiles() throws Exception {
        for (int round = 0; round < 2; round++) {
            try (BloomFilter filter = new BloomFilter();
                    Options earlier = new Options().setCreateIfMissing(true)) {
                earlier.setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
                try (RocksDB db = RocksDB.open(earlier, folder.toString());
                        RocksView view =
                                new RocksView(
                                        db,
                                        null,
                                        false,
                                        ReadTier.READ_ALL_TIER,
                                        ConcurrentHashMap.newKeySet(),
                                        IllegalStateException::new)) {
                    writeFile(db, round);
                    assertFindsAllVersions(view);
                    model.keySet().forEach(key -> assertThat(view.get(key)).isPresent());
                }
            }
            changeAndCheck();
        }
    }

    /// Writes a version of every second row.
    private void writeFile(RocksDB db, long time) throws RocksDBException {
        for (int row = 0; row < ROWS; row += 2) {
            db.put(version(row, time).toArray(), new byte[0]);
            model.put(version(row, time), Bytes.EMPTY);
        }
        try (FlushOptions wait = new FlushOptions()) {
            db.flush(wait);
        }
    }

    private void changeAndCheck() throws InterruptedException {
        RecordedCompletions flushes = new RecordedCompletions();
        try (RocksStore store = new RocksStore(folder, flushes)) {
            for (int file = 0; file < 5; file++) {
                KvBatch batch = randomChanges();
                store.write(batch);
                StoreModel.apply(batch, model);
                assertFindsAllVersions(store.latest());
                store.flush(file);
                flushes.next();
            }
        }
    }

    private KvBatch randomChanges() {
        KvBatch batch = new KvBatch();
        for (int i = 0; i < ROWS / 4; i++) {
            batch.put(version(random.below(ROWS), random.below(4)), Bytes.EMPTY);
            batch.delete(version(random.below(ROWS), random.below(4)));
        }
        Bytes rows = Bytes.utf8("row " + random.below(20));
        batch.deleteRange(rows, rows.prefixEnd());
        return batch;
    }

    private void assertFindsAllVersions(KvStore.View view) {
        for (int row = 0; row < ROWS; row++) {
            Bytes from = version(row, random.below(2));
            Bytes until = stem(row).prefixEnd();
            assertThat(StoreModel.keys(view.scanVersions(from, until)))
                    .containsExactlyElementsOf(model.subMap(from, until).keySet());
        }
    }
}
