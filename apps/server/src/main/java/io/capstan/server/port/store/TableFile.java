package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// An `.sst` file, as the store's manifest describes it.
record TableFile(Path path, int level, long bytes, KeyRange keys) {
    private static final long CACHE_BYTES = 4 << 20;

    enum Health {
        SOUND,
        /// Some blocks cannot be read.
        DAMAGED,
        /// It is missing, or what leads to its blocks is damaged.
        UNREADABLE
    }

    /// Oldest first.
    static List<TableFile> of(RocksDB db) {
        return db.getLiveFilesMetaData().stream()
                .map(file ->
                        new TableFile(
                                Path.of(file.path(), file.fileName()),
                                file.level(),
                                file.size(),
                                new KeyRange(
                                        Bytes.wrap(file.smallestKey()),
                                        after(Bytes.wrap(file.largestKey())))))
                .sorted(Comparator.comparingLong(TableFile::number))
                .toList();
    }

    static Bytes after(Bytes key) {
        return key.concat(Bytes.wrap(new byte[1]));
    }

    long number() {
        return Long.parseLong(path.getFileName().toString().replace(".sst", ""));
    }

    boolean hasItsSize() {
        return path.toFile().length() == bytes;
    }

    /// Verifies every checksum. Throws if the process may not open the file, which says nothing
    /// about its content.
    Health check() throws IOException {
        try {
            FileChannel.open(path).close();
        } catch (NoSuchFileException _) {
            return Health.UNREADABLE;
        }
        if (!hasItsSize()) return Health.UNREADABLE;
        // Only a reader that uses the filter loads its partitions, and only with a cache.
        try (var filter = new BloomFilter();
                var cache = new LRUCache(CACHE_BYTES)) {
            if (read(new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter))
                    == Health.SOUND) return Health.SOUND;
        }
        return read(withoutFilter()) == Health.UNREADABLE ? Health.UNREADABLE : Health.DAMAGED;
    }

    /// Opens a file whose filter is damaged.
    static BlockBasedTableConfig withoutFilter() {
        return new BlockBasedTableConfig().setNoBlockCache(true);
    }

    private Health read(BlockBasedTableConfig format) {
        Health ifItFails = Health.UNREADABLE;
        try (var options = new Options().setTableFormatConfig(format);
                var reader = new SstFileReader(options)) {
            reader.open(path.toString());
            ifItFails = Health.DAMAGED;
            reader.verifyChecksum();
            return Health.SOUND;
        } catch (RocksDBException _) {
            return ifItFails;
        }
    }
}
