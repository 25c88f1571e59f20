package io.capstan.server.port.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

@Tag("slow")
class RocksOptionsTest {
    private static final int VALUE_BYTES = 1 << 20;

    static {
        RocksLibrary.load();
    }

    @TempDir Path folder;

    /// RocksDB delays writes before it stops them, and refuses a write that must not wait for that.
    @Test
    void writesAreRefusedOnlyWhenAllMemoryTablesAreFull() throws Exception {
        try (RocksOptions options = new RocksOptions(RocksStore.SMALL_CACHE_BYTES);
                RocksDB db = RocksDB.open(options.forOpening(), folder.toString());
                WriteOptions writes = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
                // Closing would wait for ever while it is paused.
                AutoCloseable _ = db::continueBackgroundWork) {
            db.pauseBackgroundWork();
            long tables = RocksOptions.MEMORY_TABLES - 1L;
            long fitting = tables * (RocksOptions.MEMORY_TABLE_BYTES / VALUE_BYTES - 2);
            byte[] value = new byte[VALUE_BYTES];
            for (int i = 0; i < fitting; i++)
                db.put(writes, ("k" + i).getBytes(StandardCharsets.UTF_8), value);
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 2 * fitting; i++)
                                    db.put(
                                            writes,
                                            ("k" + i).getBytes(StandardCharsets.UTF_8),
                                            value);
                            })
                    .isInstanceOfSatisfying(
                            RocksDBException.class,
                            e ->
                                    assertThat(e.getStatus().getCode())
                                            .isEqualTo(Status.Code.Incomplete));
        }
    }
}
