package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.locality.Placement;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.AccessGain;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.schema.compat.PublicKeyValueTables;
import io.capstan.sql.store.Keyspace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The engine's own rows of one database, live or in a backup, as a restore or a rename sees them.
/// The names of keyspaces in them are moved to one database, whichever they were written for.
///
/// Two rows lie among the catalog's entries, so that whoever loads the catalog meets them: the mark
/// of a restore, and the name of a database that was renamed. An older program cannot decode them,
/// and so stays out too.
public final class StoredCatalog {
    /// The engine's own rows in any keyspace have this prefix.
    public static final Bytes PREFIX = StorageKeys.prefix(0);

    public static final Bytes RESTORE_MARK = StorageKeys.CATALOG_ENTRIES;

    /// Until when the blocks of a restore can take effect.
    public static final Bytes WRITE_LEASE = PREFIX.concat(Bytes.utf8("w"));

    public static final Bytes NAME = StorageKeys.catalogEntry(0);

    /// No catalog entry begins with this byte.
    private static final int NO_ENTRY = 0xFF;

    /// How far a restore has come.
    public enum Stage {
        /// There is none.
        OPEN,
        /// Statements are refused, but the rows still match the catalog.
        CLOSED,
        /// The rows are a mixture.
        OVERWRITING
    }

    private final String keyspace;
    private final SortedMap<Bytes, Bytes> rows;
    private final SqlCatalog catalog;

    /// `keyspace` is the database's main one.
    public StoredCatalog(String keyspace, Map<Bytes, Bytes> rows) {
        this.keyspace = keyspace;
        this.rows = new TreeMap<>(rows);
        List<CatalogEntry> entries = new ArrayList<>();
        rows(StorageKeys.CATALOG_ENTRIES)
                .forEach((key, value) -> {
                    if (isEntry(key)) entries.add(moved(CatalogCodec.decode(value), keyspace));
                });
        long version = version(rows.get(StorageKeys.CATALOG_VERSION));
        catalog = version == 0 ? SqlCatalog.INITIAL : new SqlCatalog(version, entries);
    }

    /// The definitions among the rows of [StorageKeys#CATALOG_ENTRIES] in this main keyspace.
    public static SqlCatalog ofEntries(String keyspace, Map<Bytes, Bytes> entryRows) {
        List<CatalogEntry> entries = new ArrayList<>();
        entryRows.forEach((key, value) -> {
            if (isEntry(key)) entries.add(moved(CatalogCodec.decode(value), keyspace));
        });
        return new SqlCatalog(0, entries);
    }

    /// Whether this key among the entries is a definition.
    public static boolean isEntry(Bytes key) {
        return !key.equals(RESTORE_MARK) && !key.equals(NAME);
    }

    public static CatalogEntry moved(CatalogEntry entry, String main) {
        if (!(entry instanceof TableDefinition table)) return entry;
        TableStorage storage = table.storage();
        Keyspace old = storage.keyspace();
        Keyspace moved = old.renamed(main + KeyspaceNames.suffix(old.name()));
        return table.withStorage(new TableStorage(moved, storage.id(), storage.options()));
    }

    public String keyspace() {
        return keyspace;
    }

    public SqlCatalog catalog() {
        return catalog;
    }

    public Stage stage() {
        return stageOf(rows.get(RESTORE_MARK));
    }

    public static Stage stageOf(@Nullable Bytes mark) {
        if (mark == null) return Stage.OPEN;
        return mark.toArray()[1] == 0 ? Stage.OVERWRITING : Stage.CLOSED;
    }

    /// Whether a restore has created the database and not ended, so that no client has ever used
    /// it.
    public boolean isBeingCreated() {
        return stage() == Stage.OVERWRITING && row(StorageKeys.NEXT_ID) == null && isInitial();
    }

    /// Whether it is a [TemporaryDatabase].
    public boolean isTemporary() {
        return TemporaryDatabase.in(keyspace, row(TemporaryDatabase.KEY)).isPresent();
    }

    /// The catalog's version tells one restore from another.
    public static Bytes mark(Stage stage, long version) {
        return new WireWriter().u8(NO_ENTRY).bool(stage == Stage.CLOSED).i64(version).take();
    }

    public static SqlException beingRestored(String database) {
        return SqlErrors.of(
                        SqlState.CANNOT_CONNECT_NOW, "database \"%s\" is being restored", database)
                .withHint("Wait until the restore ends. If it was interrupted, run it again.");
    }

    public static Bytes nameRow(String database) {
        return new WireWriter().u8(NO_ENTRY).raw(Bytes.utf8(database)).take();
    }

    public static String name(Bytes nameRow) {
        return nameRow.slice(1, nameRow.length()).utf8();
    }

    /// The name that a rename has given the database, if its keyspaces do not have it yet.
    public Optional<String> pendingName() {
        return Optional.ofNullable(rows.get(NAME))
                .map(StoredCatalog::name)
                .filter(name -> !KeyspaceNames.ofDatabase(name).equals(keyspace));
    }

    /// The keyspace of each storage id that is recorded as garbage.
    public Map<Integer, String> garbage() {
        Map<Integer, String> garbage = new LinkedHashMap<>();
        rows(StorageKeys.GARBAGE)
                .forEach((key, value) ->
                        garbage.put(
                                key.intAt(StorageKeys.GARBAGE.length()),
                                keyspace + KeyspaceNames.suffix(value.utf8())));
        return garbage;
    }

    /// The main keyspace, and those of the tables.
    public Set<String> keyspaces() {
        Set<String> names = new TreeSet<>(storageOf(catalog).values());
        names.add(keyspace);
        return names;
    }

    @Nullable Bytes counter(SequenceDefinition sequence) {
        return rows.get(StorageKeys.sequenceCounter(sequence.counterId()));
    }

    public @Nullable Bytes row(Bytes key) {
        return rows.get(key);
    }

    public SortedMap<Bytes, Bytes> rows(Bytes prefix) {
        return rows.subMap(prefix, prefix.prefixEnd());
    }

    /// The same with other definitions. The storage that these no longer use becomes garbage.
    public StoredCatalog with(SqlCatalog edited) {
        SortedMap<Bytes, Bytes> changed = new TreeMap<>(rows);
        catalog.entries().forEach(entry -> changed.remove(StorageKeys.catalogEntry(entry.oid())));
        for (CatalogEntry entry : edited.entries())
            changed.put(StorageKeys.catalogEntry(entry.oid()), CatalogCodec.encode(entry));
        storageOf(catalog)
                .forEach((id, name) -> changed.put(StorageKeys.garbage(id), Bytes.utf8(name)));
        storageOf(edited).keySet().forEach(id -> changed.remove(StorageKeys.garbage(id)));
        return new StoredCatalog(keyspace, changed);
    }

    /// The same with these entries too, even if its catalog was never written.
    public StoredCatalog withEntries(List<CatalogEntry> added) {
        SortedMap<Bytes, Bytes> changed = new TreeMap<>(with(catalog.withAll(added)).rows);
        if (catalog.version() == 0) changed.put(StorageKeys.CATALOG_VERSION, Bytes.ofLong(1));
        return new StoredCatalog(keyspace, changed);
    }

    /// Whether it has no more entries than a catalog that was never written.
    public boolean isInitial() {
        return SqlCatalog.INITIAL.entries().containsAll(catalog.entries());
    }

    /// The same with new entries for [AccessGain#ofRestore], so that a restore opens no past. It
    /// has no [TemporaryParts], whose sessions must not rely on restored rows.
    public StoredCatalog withGainsOver(StoredCatalog present) {
        if (present.nextId() == 0) return this;
        int nextId = Math.max(nextId(), present.nextId());
        SqlCatalog changed = catalog;
        for (TemporaryParts marker : catalog.objects(TemporaryParts.class))
            changed = changed.without(marker.oid());
        for (CatalogEntry entry : catalog.entries()) {
            if (!(entry instanceof RelationDefinition || entry instanceof SchemaDefinition))
                continue;
            List<AccessGain> gains = AccessGain.ofRestore(present.catalog, catalog, entry.oid());
            if (!gains.isEmpty())
                changed = AccessGain.recorded(changed, entry.oid(), gains, nextId++);
        }
        SortedMap<Bytes, Bytes> all = new TreeMap<>(with(changed).rows);
        all.put(StorageKeys.NEXT_ID, Bytes.ofLong(nextId));
        return new StoredCatalog(keyspace, all);
    }

    /// Zero if no object was ever created.
    private int nextId() {
        Bytes stored = row(StorageKeys.NEXT_ID);
        return stored == null ? 0 : Math.toIntExact(stored.longAt(0));
    }

    /// The same with the next id and each sequence at their positions in `other`, where they have
    /// come further.
    public StoredCatalog withFurtherCountersOf(StoredCatalog other) {
        SortedMap<Bytes, Bytes> changed = new TreeMap<>(rows);
        if (other.nextId() > nextId())
            changed.put(StorageKeys.NEXT_ID, Bytes.ofLong(other.nextId()));
        for (SequenceDefinition own : catalog.sequences()) {
            if (!(other.catalog.entry(own.oid()).orElse(null) instanceof SequenceDefinition its))
                continue;
            SequenceCounter there = SequenceCounter.decode(its, other.counter(its));
            SequenceCounter saved = SequenceCounter.decode(own, counter(own));
            long here = saved.lastValue();
            boolean isFurther =
                    own.options().increment() > 0
                            ? there.lastValue() > here
                            : there.lastValue() < here;
            if (isFurther || (there.lastValue() == here && there.called() && !saved.called()))
                changed.put(StorageKeys.sequenceCounter(own.counterId()), there.encode());
        }
        return new StoredCatalog(keyspace, changed);
    }

    /// Whether `other` has no definition, setting or position of a sequence that these lack. The
    /// numbers that every restore renews do not count, nor do placements, which it may leave out.
    public boolean includes(StoredCatalog other) {
        Bytes settings = other.row(StorageKeys.SETTINGS);
        if (settings != null && !Objects.equals(settings, row(StorageKeys.SETTINGS))) return false;
        for (CatalogEntry entry : other.catalog.entries()) {
            if (SqlCatalog.INITIAL.entries().contains(entry)
                    || PublicKeyValueTables.isSetting(entry)) continue;
            CatalogEntry own = catalog.entry(entry.oid()).orElse(null);
            if (own == null || !comparable(own).equals(other.comparable(entry))) return false;
        }
        return true;
    }

    /// The indexes that are filled again after a restore, because rows and entries were saved at
    /// different times.
    public static List<IndexDefinition> indexesToFill(TableDefinition table) {
        return table.allIndexes().stream()
                .filter(index ->
                        table.hasCells()
                                && !index.isPrimary()
                                && index.kind() != IndexDefinition.Kind.REFERENCED)
                .toList();
    }

    static TableDefinition withIndexesToFill(TableDefinition table) {
        TableDefinition restored = table;
        for (IndexDefinition index : indexesToFill(table))
            restored = restored.with(index.with(IndexDefinition.State.FILLING));
        return restored;
    }

    private List<Object> comparable(CatalogEntry entry) {
        if (entry instanceof TableDefinition table)
            return List.of(
                    withIndexesToFill(table)
                            .withVersion(0)
                            .withStorage(table.storage().withPlacement(Placement.NONE)));
        if (!(entry instanceof SequenceDefinition sequence)) return List.of(entry);
        return List.of(
                sequence.restarted(0, 0), SequenceCounter.decode(sequence, counter(sequence)));
    }

    public static long version(@Nullable Bytes versionRow) {
        return versionRow == null ? 0 : versionRow.longAt(0);
    }

    /// The keyspace of every storage id in use.
    public static Map<Integer, String> storageOf(SqlCatalog catalog) {
        return storageOf(catalog.tables());
    }

    public static Map<Integer, String> storageOf(List<TableDefinition> tables) {
        Map<Integer, String> storage = new LinkedHashMap<>();
        for (TableDefinition table : tables) {
            table.storageIds().forEach(id -> storage.put(id, table.storage().keyspace().name()));
        }
        return storage;
    }
}
