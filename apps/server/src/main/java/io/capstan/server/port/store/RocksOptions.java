package io.capstan.server.port.store;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;

/// The RocksDB configuration.
///
/// Memory of a node: the block cache for blocks read, indexes and filters included, and at most
/// [#MEMORY_TABLES] memory tables of [#MEMORY_TABLE_BYTES] each. While all are full, writes return
/// STALLED.
///
/// RocksDB delays writes before it stops them. Our writes never wait, so RocksDB refuses each write
/// that it would delay. To get refusals only at real stops, each limit for delays equals the limit
/// for stops, and there are too few memory tables for the third rule (it needs four). Admission
/// slows writes down before that, by the [CompactionBacklog].
final class RocksOptions implements AutoCloseable {
    static final long MEMORY_TABLE_BYTES = 32L << 20;
    static final int MEMORY_TABLES = 4;

    /// Twice RocksDB's default. Hashed keys make every flushed file overlap the whole next level,
    /// so each compaction rewrites all of it. The price is more files to search for a row that is
    /// not cached.
    static final int LEVEL_0_FILES_PER_COMPACTION = 8;

    static final int LEVEL_0_FILES = 36;
    static final long COMPACTION_DEBT_BYTES = 256L << 30;

    /// How much of the next level a new file may overlap. With RocksDB's 1.6 GiB, pushing a few
    /// scattered deletions down rewrites that much.
    private static final long MAX_COMPACTION_BYTES = 256 << 20;

    /// RocksDB compacts a file if a window of so many entries contains so many deletions. Otherwise
    /// rows that were deleted from an idle key range would never free their space.
    private static final int DELETION_WINDOW = 4_096;

    private static final int DELETIONS = 2_048;

    /// New files go to the device in pieces of this size, so the log's syncs never wait behind a
    /// whole file.
    private static final long WRITEBACK_BYTES = 1 << 20;

    /// Four times RocksDB's default. A scan pays a read and a place in the cache for each block; a
    /// lookup that misses the cache decompresses a whole one.
    private static final int BLOCK_BYTES = 16 << 10;

    /// Indexes, filters and blocks that were read twice may keep this share of the cache. Otherwise
    /// blocks that are read once push them out, and a lookup reads up to three blocks of a file.
    private static final double PROTECTED_SHARE = 0.75;

    private static final int DEFAULT_SHARDS = -1;
    private static final int METADATA_BLOCK_BYTES = 4 << 10;
    private static final int MIN_OPEN_FILES = 256;
    private static final int MAX_OPEN_FILES = 16_384;
    private static final double BLOOM_BITS_PER_KEY = 10;

    /// A memory table's filter, as a share of its size: 10 bits for an entry of 64 bytes.
    private static final double MEMORY_TABLE_FILTER_SHARE = 0.02;

    private final Cache cache;
    private final BloomFilter filter = new BloomFilter(BLOOM_BITS_PER_KEY);
    private final TablePropertiesCollectorFactory deletions =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                    DELETION_WINDOW, DELETIONS, 0);
    private final Options options = withTextOptions();
    private final boolean knowsStems = StemExtractor.addTo(options);

    RocksOptions(long blockCacheBytes) {
        cache = new LRUCache(blockCacheBytes, DEFAULT_SHARDS, false, PROTECTED_SHARE);
    }

    /// Whether the filters contain stems.
    boolean knowsStems() {
        return knowsStems;
    }

    /// The options for which RocksJava has no setter.
    ///
    /// With a hint, the search for a key's place in the memory table starts at the key inserted
    /// before. The empty prefix gives all keys one hint. The blocks of a deleted file leave the
    /// cache at once, so that it grows only with the data that is read.
    private static Options withTextOptions() {
        Properties hints = new Properties();
        hints.setProperty("memtable_insert_with_hint_prefix_extractor", "capped:0");
        hints.setProperty("uncache_aggressiveness", "300");
        try (DBOptions defaults = new DBOptions();
                ColumnFamilyOptions family =
                        ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints)) {
            return new Options(defaults, family);
        }
    }

    Options forOpening() {
        BlockBasedTableConfig table = new BlockBasedTableConfig();
        table.setBlockCache(cache);
        table.setBlockSize(BLOCK_BYTES);
        table.setFilterPolicy(filter);
        table.setCacheIndexAndFilterBlocks(true);
        table.setPinL0FilterAndIndexBlocksInCache(true);
        partition(table);
        options.setTablePropertiesCollectorFactory(List.of(deletions));

        return options.setCreateIfMissing(true)
                .setAllowConcurrentMemtableWrite(false) // one thread writes
                .setTableFormatConfig(table)
                .setMemtablePrefixBloomSizeRatio(MEMORY_TABLE_FILTER_SHARE)
                .setAvoidUnnecessaryBlockingIO(
                        true) // readers leave the deletion of files to others
                .setWriteBufferSize(MEMORY_TABLE_BYTES)
                .setMaxWriteBufferNumber(MEMORY_TABLES - 1) // and one that is being filled
                .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES_PER_COMPACTION)
                .setLevel0SlowdownWritesTrigger(LEVEL_0_FILES)
                .setLevel0StopWritesTrigger(LEVEL_0_FILES)
                .setSoftPendingCompactionBytesLimit(COMPACTION_DEBT_BYTES)
                .setHardPendingCompactionBytesLimit(COMPACTION_DEBT_BYTES)
                .setMaxCompactionBytes(MAX_COMPACTION_BYTES)
                .setBytesPerSync(WRITEBACK_BYTES)
                .setAtomicFlush(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setLevelCompactionDynamicLevelBytes(true)
                .setMaxOpenFiles(openFiles())
                .setMaxBackgroundJobs(backgroundJobs())
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0);
    }

    /// A quarter of them flush, at least one; the others compact. During a long compaction a second
    /// one must join the files of level 0, or writes stop until the first has ended.
    private static int backgroundJobs() {
        return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 3, 8);
    }

    /// Partitions index and filter. In one piece each is about a megabyte, and the cache holds only
    /// a few dozen of them: with more data, every lookup would load one from the device and
    /// decompress it whole. In partitions, only the parts in use stay cached, uncompressed.
    private static void partition(BlockBasedTableConfig table) {
        table.setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(METADATA_BLOCK_BYTES)
                .setPinTopLevelIndexAndFilter(true)
                .setEnableIndexCompression(false);
    }

    @Override
    public void close() {
        options.close();
        deletions.close();
        filter.close();
        cache.close();
    }

    /// A quarter of the process's limit. With more files than that, reads must open them again.
    private static int openFiles() {
        return ManagementFactory.getOperatingSystemMXBean()
                        instanceof UnixOperatingSystemMXBean unix
                ? Math.clamp(unix.getMaxFileDescriptorCount() / 4, MIN_OPEN_FILES, MAX_OPEN_FILES)
                : MIN_OPEN_FILES;
    }
}
