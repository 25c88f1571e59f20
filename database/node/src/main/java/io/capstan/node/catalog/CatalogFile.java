package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.port.Disk;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.node.identity.DualSlotFile;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The catalog on disk, so that a node can start while the system group is unreachable. An old
/// catalog costs redirects; without any, the node would have to wait.
public final class CatalogFile {
    private static final String FILE = "catalog";

    private final DualSlotFile file;

    public CatalogFile(Disk disk) {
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
            catalog.replaceAll(rows, version);
        } catch (MalformedDataException e) {
            return;
        }
    }

    /// Writes the catalog and returns the file to sync; empty if the disk did not take it, and the
    /// version written before remains.
    public Optional<String> save(Catalog catalog) {
        WireWriter out = new WireWriter(4096);
        out.i64(catalog.version()).varint(catalog.rows().size());
        catalog.rows().forEach((key, value) -> out.bytes(key).bytes(value));
        return file.write(out.bytes());
    }
}
