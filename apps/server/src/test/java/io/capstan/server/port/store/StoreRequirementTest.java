package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvBatch;
import io.capstan.server.port.RecordedCompletions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// A store that requires a cluster version, opened by this program and as the first release did it.
class StoreRequirementTest {
    private static final Bytes KEY = Bytes.utf8("k");

    @TempDir Path folder;

    private static KvBatch put(String value) {
        KvBatch batch = new KvBatch();
        batch.put(KEY, Bytes.utf8(value));
        return batch;
    }

    private RocksStore open() {
        return new RocksStore(folder, new RecordedCompletions());
    }

    @Test
    void theFirstReleaseDoesNotOpenItAndSaysWhy() {
        try (RocksStore store = open()) {
            store.requireVersion(2);
        }
        try (RocksOptions options = new RocksOptions(RocksStore.SMALL_CACHE_BYTES)) {
            assertThatThrownBy(() -> RocksDB.open(options.forOpening(), folder.toString()).close())
                    .isInstanceOf(RocksDBException.class)
                    .hasMessageContaining("cluster version 2")
                    .hasMessageContaining("newer Capstan");
        }
    }

    @Test
    void thisProgramGoesOnWithWhatIsInIt() {
        try (RocksStore store = open()) {
            store.write(put("1"));
            store.requireVersion(2);
            store.requireVersion(3);
        }
        for (int start = 1; start <= 2; start++) {
            try (RocksStore store = open()) {
                assertThat(store.latest().get(KEY).map(Bytes::utf8)).hasValue("" + start);
                store.write(put("" + (start + 1)));
            }
        }
    }

    @Test
    void aStoreOfVersionOneStaysAsItIs() throws RocksDBException {
        try (RocksStore store = open()) {
            store.requireVersion(1);
        }
        try (RocksOptions options = new RocksOptions(RocksStore.SMALL_CACHE_BYTES)) {
            assertThat(RocksDB.listColumnFamilies(options.forOpening(), folder.toString()))
                    .hasSize(1);
        }
    }
}
