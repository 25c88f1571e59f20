package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.kernel.port.KvStore;
import io.capstan.server.port.store.SortedBlocks.Bounded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.EnvOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes a batch with blocks as table files, which RocksDB takes into a low level as they are. So
/// their rows pass no memory table, and no compaction of level 0. See sql/design/loads.md.
///
/// Blocks with no other key between them form a **stretch**, which gets a file of its own. The
/// single changes get the files between these. For example, the blocks `v1-v4` and `v5-v9` with the
/// changes `a`, `r` and `x` give the files `a-r`, `v1-v9` and `x`.
///
/// Invariants
/// 1. A crash keeps a prefix of the batches. The earlier ones are flushed first, and RocksDB takes
///    all files of this one in one durable step, or none.
/// 2. The repair of a lost manifest keeps the files of stretches, whose keys have no other values.
///    It could not tell how new the others are, so it leaves them out. The caller therefore writes
///    the single changes again.
final class FileIngestion {
    /// Fewer bytes of blocks are not worth the syncs.
    static final long MIN_BYTES = 1 << 20;

    /// With more, the files between them would fill level 0.
    private static final int MAX_STRETCHES = 4;

    private static final System.Logger LOG = System.getLogger("capstan.store");

    /// Fills one file.
    @FunctionalInterface
    private interface Content {
        void writeTo(NativeRows file) throws RocksDBException;
    }

    private final RocksDB db;
    private final Options options;
    private final Path folder;
    private final Supplier<KvStore.Snapshot> snapshots;

    /// Deletes the files that a crash has left in `folder`.
    FileIngestion(RocksDB db, Options options, Path folder, Supplier<KvStore.Snapshot> snapshots) {
        this.db = db;
        this.options = options;
        this.folder = folder;
        this.snapshots = snapshots;
        deleteFiles();
    }

    /// False if it is not worth it, or has failed. The caller then writes the batch as usual, which
    /// also tells it what is wrong with the store.
    boolean write(SortedBlocks blocks, SortedChanges singles) {
        if (blocks.bytes() < MIN_BYTES) return false;
        try {
            List<List<Bounded>> stretches = stretchesOf(blocks.blocks(), singles);
            if (stretches.isEmpty() || !fitBelowLevel0(stretches)) return false;
            ingest(stretches, singles);
            return true;
        } catch (IOException | RocksDBException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "loaded rows go through the memory tables, because their files failed: {0}",
                    e.getMessage());
            return false;
        } finally {
            deleteFiles();
        }
    }

    /// Empty if they are too many, or another key lies within a block. The snapshot ends before the
    /// ingestion: beside one, RocksDB numbers the files, and later rewrites them to forget that.
    private List<List<Bounded>> stretchesOf(List<Bounded> blocks, SortedChanges singles) {
        List<List<Bounded>> stretches = new ArrayList<>();
        Bytes end = TableFile.after(blocks.getLast().last());
        try (KvStore.Snapshot stored = snapshots.get()) {
            for (int from = 0, until = 0; from < blocks.size(); from = until) {
                Bytes other = nextKey(stored, singles, new KeyRange(blocks.get(from).first(), end));
                while (until < blocks.size() && blocks.get(until).last().compareTo(other) < 0)
                    until++;
                if (until == from || stretches.size() == MAX_STRETCHES) return List.of();
                stretches.add(blocks.subList(from, until));
            }
        }
        return stretches;
    }

    /// The first key in the range that is stored or has a single change; its end if there is none.
    private static Bytes nextKey(KvStore.View stored, SortedChanges singles, KeyRange keys) {
        int single = singles.start(keys.from());
        Bytes next =
                single < singles.size() && keys.contains(singles.keyAt(single))
                        ? singles.keyAt(single)
                        : keys.until();
        try (KvStore.Cursor cursor = stored.scan(keys.from(), next)) {
            return cursor.next() ? cursor.key() : next;
        }
    }

    /// A file fits into a level if no other one there spans its range. In level 0 it would only
    /// cause more compactions than the memory tables do.
    private boolean fitBelowLevel0(List<List<Bounded>> stretches) throws RocksDBException {
        List<TableFile> files = TableFile.of(db);
        int firstLevel = (int) db.getLongProperty("rocksdb.base-level");
        return stretches.stream()
                .allMatch(stretch ->
                        IntStream.range(firstLevel, options.numLevels())
                                .anyMatch(level -> fits(stretch, level, files)));
    }

    private static boolean fits(List<Bounded> stretch, int level, List<TableFile> files) {
        return files.stream()
                .noneMatch(file ->
                        file.level() == level
                                && file.keys().from().compareTo(stretch.getLast().last()) <= 0
                                && stretch.getFirst().first().compareTo(file.keys().until()) < 0);
    }

    private void ingest(List<List<Bounded>> stretches, SortedChanges singles)
            throws IOException, RocksDBException {
        // It fails if old files are left, which may be links to files of the store.
        Files.createDirectory(folder);
        List<String> files = new ArrayList<>();
        int written = 0;
        for (List<Bounded> stretch : stretches) {
            int before = singles.start(stretch.getFirst().first());
            addFile(files, singles, written, before);
            written = before;
            addFile(
                    files,
                    db.getDefaultColumnFamily(),
                    file -> {
                        for (Bounded each : stretch) file.putAll(each.block());
                    });
        }
        addFile(files, singles, written, singles.size());
        try (var flush = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
                var moving = new IngestExternalFileOptions()) {
            db.flush(flush);
            db.ingestExternalFile(files, moving.setMoveFiles(true));
        }
    }

    private void addFile(List<String> files, SortedChanges singles, int from, int until)
            throws RocksDBException {
        if (from < until) addFile(files, null, file -> file.changeAll(singles, from, until));
    }

    /// A repair keeps the file only if it names its column family.
    private void addFile(List<String> files, @Nullable ColumnFamilyHandle family, Content content)
            throws RocksDBException {
        files.add(folder.resolve(files.size() + ".sst").toString());
        try (var writing = new EnvOptions().setBytesPerSync(options.bytesPerSync());
                SstFileWriter writer = NativeRows.newWriter(writing, options, family);
                var rows = new NativeRows(writer)) {
            writer.open(files.getLast());
            content.writeTo(rows);
            writer.finish();
        }
    }

    private void deleteFiles() {
        try {
            StoreFolder.deleteTree(folder);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot delete {0}: {1}", folder, e.getMessage());
        }
    }
}
