package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import io.capstan.node.identity.DualSlotFile;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The catalog on disk, so that a node can start while the system group is unreachable. An old
/// catalog costs redirects; without any, the node would have to wait.
///
/// A large catalog is written whole only now and then, and at first after a start. In between, its
/// changes go to a [CatalogChangeLog].
public final class CatalogFile {
    private static final String FILE = "catalog";

    private final Disk disk;
    private final ClusterVersion clusterVersion;
    private final DualSlotFile file;

    /// Null while the next save must write the whole catalog.
    private @Nullable CatalogChangeLog log;

    private long savedChanges;

    /// It always writes the whole catalog.
    public CatalogFile(Disk disk) {
        this(disk, ClusterVersion.NEVER_RAISED);
    }

    public CatalogFile(Disk disk, ClusterVersion clusterVersion) {
        this.disk = disk;
        this.clusterVersion = clusterVersion;
        file = new DualSlotFile(disk, FILE);
    }

    /// Loads the catalog from disk; a malformed file counts as none.
    public void load(Catalog catalog) {
        Optional<Bytes> stored = file.read();
        if (stored.isEmpty()) return;
        try {
            WireReader in = new WireReader(stored.get());
            long version = in.i64();
            SortedMap<Bytes, Bytes> rows = new TreeMap<>();
            for (int left = in.count(); left > 0; left--) rows.put(in.bytes(), in.bytes());
            in.requireEnd();
            for (CatalogChanges changes : CatalogChangeLog.read(disk, stored.get())) {
                changes.rows()
                        .forEach((key, value) -> rows.compute(key, (_, _) -> value.orElse(null)));
                version = changes.version();
            }
            catalog.replaceAll(rows, version);
        } catch (MalformedDataException e) {
            return;
        }
    }

    /// Writes the catalog and returns the file to sync; empty if the disk did not take it, and the
    /// version written before remains. The next call must wait until that sync has ended.
    public Optional<String> save(Catalog catalog) {
        Optional<String> toSync =
                appendChanges(catalog) ? Optional.of(CatalogChangeLog.FILE) : writeAll(catalog);
        savedChanges = catalog.changes();
        return toSync;
    }

    /// Nothing may build on what was written last.
    public void syncFailed() {
        log = null;
    }

    private boolean appendChanges(Catalog catalog) {
        if (log == null || !catalog.answersThatHideShards().isEmpty()) return false;
        Optional<SortedSet<Bytes>> keys = catalog.keysChangedSince(savedChanges);
        return keys.isPresent()
                && log.append(CatalogChanges.of(catalog.version(), keys.get(), catalog::row));
    }

    private Optional<String> writeAll(Catalog catalog) {
        List<Bytes> heldBack = catalog.answersThatHideShards();
        SortedMap<Bytes, Bytes> rows = new TreeMap<>(catalog.rows());
        for (Bytes key : heldBack)
            rows.compute(key, (_, _) -> catalog.rowAtVersion(key).orElse(null));
        WireWriter out = new WireWriter(4096);
        out.i64(catalog.version()).varint(rows.size());
        rows.forEach((key, value) -> out.bytes(key).bytes(value));
        Bytes whole = out.take();
        Optional<String> toSync = file.write(whole);
        boolean appends =
                toSync.isPresent()
                        && heldBack.isEmpty()
                        && catalog.rows().size() >= CatalogChanges.LARGE_CATALOG
                        && clusterVersion.allows(Feature.CATALOG_CHANGE_LOG);
        log = appends ? new CatalogChangeLog(disk, whole) : null;
        return toSync;
    }
}
