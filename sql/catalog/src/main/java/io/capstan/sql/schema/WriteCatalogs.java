package io.capstan.sql.schema;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Tells replication slots under which catalog a commit has written a table, if it has changed the
/// table's description afterwards. After `INSERT INTO t …; ALTER TABLE t RENAME TO old`, a slot so
/// sends the row as one of `t`. If that catalog does not publish the table, a slot sends nothing.
///
/// It is stored as [ObjectProperty#WRITE_CATALOGS]. The first word is the version of the catalog
/// before the commit. Each further word has the oids of some tables, and how their catalog differs
/// from that one.
public final class WriteCatalogs {
    /// For the differences of one commit. A table whose catalog does not fit is sent by the catalog
    /// after the commit, or the commit is refused.
    private static final int MAX_BYTES = 128 * 1024;

    private static final ObjectProperty PROPERTY = ObjectProperty.WRITE_CATALOGS;

    private record Group(Bytes difference, List<Integer> tableOids) {}

    private final SqlCatalog before;
    private final Map<SqlCatalog, Group> groups = new LinkedHashMap<>();
    private int bytes;

    public WriteCatalogs(SqlCatalog before) {
        this.before = before;
    }

    /// Returns whether there was room for it.
    public boolean tryAdd(int tableOid, SqlCatalog catalog) {
        Group group = groups.get(catalog);
        if (group == null) {
            group = new Group(encode(catalog.changesSince(before)), new ArrayList<>());
            if (bytes + group.difference().length() > MAX_BYTES) return false;
            bytes += group.difference().length();
            groups.put(catalog, group);
        }
        group.tableOids().add(tableOid);
        return true;
    }

    public boolean isEmpty() {
        return groups.isEmpty();
    }

    /// It replaces the entry of an earlier commit. `newOid` must be free.
    public SqlCatalog storedIn(SqlCatalog after, int newOid) {
        List<String> words = new ArrayList<>(List.of(Long.toString(before.version())));
        for (Group group : groups.values()) {
            var out = new WireWriter();
            writeOids(out, group.tableOids());
            words.add(
                    Base64.getEncoder()
                            .encodeToString(out.raw(group.difference()).take().toArray()));
        }
        int oid =
                PROPERTY.entries(after, 0).stream()
                        .map(ObjectComment::oid)
                        .findFirst()
                        .orElse(newOid);
        return after.with(PROPERTY.entry(oid, 0, words));
    }

    /// Those of the commit that leads from `before` to `after`, by the oids of their tables.
    public static Map<Integer, SqlCatalog> between(SqlCatalog before, SqlCatalog after) {
        Map<Integer, SqlCatalog> byTable = new TreeMap<>();
        if (PROPERTY.entries(before, 0).equals(PROPERTY.entries(after, 0))) return byTable;
        for (String word : PROPERTY.of(after, 0).stream().skip(1).toList()) {
            var in = new WireReader(Bytes.wrap(Base64.getDecoder().decode(word)));
            List<Integer> tableOids = readOids(in);
            SqlCatalog catalog = decode(in, before);
            tableOids.forEach(oid -> byTable.put(oid, catalog));
        }
        return byTable;
    }

    /// The catalog by which a slot reads the rows of a table that `written` publishes. New storage
    /// has its rows as they are `after` the commit.
    public static SqlCatalog describing(
            int tableOid, SqlCatalog before, SqlCatalog written, SqlCatalog after) {
        Optional<TableStorage> old = storageOf(tableOid, before);
        return old.isPresent()
                        && old.equals(storageOf(tableOid, written))
                        && old.equals(storageOf(tableOid, after))
                ? written
                : after;
    }

    private static Optional<TableStorage> storageOf(int tableOid, SqlCatalog catalog) {
        return catalog.object(TableDefinition.class, tableOid).map(TableDefinition::storage);
    }

    private static Bytes encode(CatalogChanges changes) {
        var out = new WireWriter();
        writeOids(out, changes.oids());
        for (CatalogEntry entry : changes.later(CatalogEntry.class))
            out.bytes(CatalogCodec.encode(entry));
        return out.take();
    }

    private static SqlCatalog decode(WireReader in, SqlCatalog before) {
        List<Integer> oids = readOids(in);
        List<CatalogEntry> entries = new ArrayList<>();
        while (in.remaining() > 0) entries.add(CatalogCodec.decode(in.bytes()));
        return before.replacing(oids, entries);
    }

    private static void writeOids(WireWriter out, List<Integer> oids) {
        FieldCodec.writeList(out, oids, (_, oid) -> out.i32(oid));
    }

    private static List<Integer> readOids(WireReader in) {
        return FieldCodec.readList(in, _ -> in.i32());
    }
}
