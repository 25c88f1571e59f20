package io.capstan.server.compat;

import io.capstan.core.format.ClusterVersion;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.store.StoreManifest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Keeps programs that know only cluster version 1 from opening the store of a later version.
///
/// Those programs read no file that could tell them, but they open RocksDB with its default column
/// family alone. RocksDB refuses that as soon as there is another one, and names it in the error
/// that they print. So the store gets an empty column family whose name says what to do.
public final class StoreRequirement implements AutoCloseable {

    private final RocksDB db;
    private final List<ColumnFamilyHandle> families;
    private final List<AutoCloseable> options;

    private StoreRequirement(
            RocksDB db, List<ColumnFamilyHandle> families, List<AutoCloseable> options) {
        this.db = db;
        this.families = families;
        this.options = options;
    }

    /// Opens the database with all its column families, making it where there is none.
    public static StoreRequirement open(Options options, Path folder) throws RocksDBException {
        String path = folder.toString();
        List<byte[]> names =
                Files.exists(folder.resolve(StoreManifest.CURRENT))
                        ? RocksDB.listColumnFamilies(options, path)
                        : List.of();
        if (names.size() <= 1)
            return new StoreRequirement(
                    RocksDB.open(options, path), new ArrayList<>(), new ArrayList<>());
        DBOptions ofAll = new DBOptions(options);
        ColumnFamilyOptions ofEach = new ColumnFamilyOptions(options);
        List<AutoCloseable> toClose = new ArrayList<>(List.of(ofAll, ofEach));
        List<ColumnFamilyDescriptor> named =
                names.stream().map(name -> new ColumnFamilyDescriptor(name, ofEach)).toList();
        List<ColumnFamilyHandle> families = new ArrayList<>();
        try {
            RocksDB db = RocksDB.open(ofAll, path, named, families);
            return new StoreRequirement(db, families, toClose);
        } catch (RocksDBException e) {
            ofEach.close();
            ofAll.close();
            throw e;
        }
    }

    public RocksDB db() {
        return db;
    }

    /// Durable when it returns. One such column family is enough: programs from version 2 on read
    /// what the data folder requires.
    public void require(int version) throws RocksDBException {
        if (version == ClusterVersion.FIRST || !families.isEmpty()) return;
        String name =
                "cluster version "
                        + version
                        + ", which this program does not support: start the node with a newer"
                        + " Capstan";
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        families.add(db.createColumnFamily(new ColumnFamilyDescriptor(bytes)));
    }

    /// Closes the database too.
    @Override
    public void close() {
        families.forEach(ColumnFamilyHandle::close);
        db.close();
        for (AutoCloseable each : options) {
            try {
                each.close();
            } catch (Exception e) {
                throw new PortFailure(
                        "the options of the store do not close: " + IoErrorText.of(e), e);
            }
        }
    }
}
