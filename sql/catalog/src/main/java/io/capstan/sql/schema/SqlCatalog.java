package io.capstan.sql.schema;

import io.capstan.sql.schema.CatalogIndex.By;
import io.capstan.sql.schema.compat.EarlierTemporaryObjects;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// All definitions of the database at one moment. It is immutable, so sessions share it, and a plan
/// is valid for as long as its session uses the same instance. Lists are in the order of oids.
///
/// An edited catalog shares the unchanged entries and their index with its origin. So an edit, a
/// lookup and a [comparison][#changesSince] cost as much as they touch. The lists of all entries,
/// relations, tables or objects do not: keep them off the path of every statement.
public final class SqlCatalog {
    static final SqlCatalog EMPTY = new SqlCatalog(0, new CatalogTypes(), new CatalogIndex());

    /// The catalog of a database in which nothing was ever created.
    public static final SqlCatalog INITIAL = new SqlCatalog(0, List.of(SchemaDefinition.PUBLIC));

    /// Lower oids are those of built-in objects.
    public static final int FIRST_USER_OID = 16_384;

    /// An index with its table.
    public record TableIndex(TableDefinition table, IndexDefinition index) {}

    /// A foreign key with the table that has it.
    public record Reference(TableDefinition child, ForeignKey key) {}

    private final long version;
    private final CatalogTypes types;
    private final IntTrie<CatalogEntry> entries;
    private final CatalogIndex index;
    private final boolean hasTemporaryParts;
    private final boolean hasPublications;

    /// Of several entries with one oid, the last one counts.
    public SqlCatalog(long version, Collection<? extends CatalogEntry> content) {
        this(version, EMPTY.withAll(content));
    }

    private SqlCatalog(long version, SqlCatalog content) {
        this(version, content.types, content.index);
    }

    private SqlCatalog(long version, CatalogTypes types, CatalogIndex index) {
        this.version = version;
        this.types = types;
        this.entries = types.linkedEntries();
        this.index = index;
        hasTemporaryParts = index.has(By.CLASS, CatalogIndex.keyOf(TemporaryParts.class));
        hasPublications = index.has(By.CLASS, CatalogIndex.keyOf(Publication.class));
    }

    public boolean hasTemporaryParts() {
        return hasTemporaryParts;
    }

    public boolean hasObjects() {
        return index.has(By.CLASS, CatalogIndex.keyOf(SchemaObject.class));
    }

    public boolean hasPublications() {
        return hasPublications;
    }

    public boolean hasRelations() {
        return index.has(By.CLASS, CatalogIndex.keyOf(RelationDefinition.class));
    }

    public List<SchemaObject> objects() {
        return objects(SchemaObject.class);
    }

    /// All entries of a kind.
    public <T> List<T> objects(Class<T> type) {
        if (type == CatalogEntry.class) return entries.values().stream().map(type::cast).toList();
        boolean isIndexed = !type.isInterface() || type == RelationDefinition.class;
        return find(type, By.CLASS, CatalogIndex.keyOf(isIndexed ? type : SchemaObject.class));
    }

    public <T> Optional<T> object(Class<T> type, int oid) {
        return entry(oid).filter(type::isInstance).map(type::cast);
    }

    /// The objects with this name in a schema; for routines, all overloads. One hash lookup.
    public <T> List<T> named(Class<T> type, int schemaOid, String name) {
        List<T> found = new ArrayList<>(0);
        for (SchemaObject object : inSchema(SchemaObject.class, schemaOid, name))
            if (type.isInstance(object)
                    && object.schemaOid() == schemaOid
                    && object.name().equals(name)) found.add(type.cast(object));
        return found;
    }

    /// At least the entries that have this name in any schema, or an index or constraint with it.
    public List<CatalogEntry> mayHaveName(String name) {
        return find(CatalogEntry.class, By.NAME, name.hashCode());
    }

    /// The objects with this parent, such as the triggers of a table. One hash lookup.
    public <T> List<T> childrenOf(Class<T> type, int parentOid) {
        return find(type, By.OWNER, parentOid);
    }

    /// The entry with this oid, or with an index, constraint or other part that has it.
    public Optional<CatalogEntry> wholeOf(int oid) {
        return entry(oid).or(() -> find(CatalogEntry.class, By.PART, oid).stream().findFirst());
    }

    /// At least the entries that belong to this relation, routine, type or part, or depend on it.
    public <T> List<T> usersOf(Class<T> type, int oid) {
        Set<Integer> users = new TreeSet<>();
        for (By by :
                List.of(
                        By.OWNER,
                        By.PARENT_TABLE,
                        By.REFERENCED_TABLE,
                        By.LINKED_TYPE,
                        By.USED_OBJECT)) users.addAll(index.oids(by, oid));
        for (CatalogEntry entry : find(CatalogEntry.class, By.USED_OBJECT, CatalogIndex.ANY))
            if (type.isInstance(entry)
                    && StoredText.in(entry, this).stream()
                            .anyMatch(text ->
                                    !text.listsAllObjects()
                                            || text.bindings().objects().contains(oid)))
                users.add(entry.oid());
        return among(type, users);
    }

    /// At least the objects that have this parent or dependency.
    public List<SchemaObject> dependentsOf(int oid) {
        Set<Integer> dependents = new TreeSet<>(index.oids(By.OWNER, oid));
        dependents.addAll(index.oids(By.USED_OBJECT, oid));
        return among(SchemaObject.class, dependents);
    }

    /// The entries that store the row type of this relation.
    public List<CatalogEntry> usersOfRowType(int relationOid) {
        return find(CatalogEntry.class, By.LINKED_TYPE, relationOid);
    }

    /// Whether the oid is that of a built-in object, an entry, or a part of one such as an index.
    public boolean hasObjectOrPart(int oid) {
        return (oid >= 0 && oid < FIRST_USER_OID)
                || entry(oid).isPresent()
                || index.has(By.PART, oid);
    }

    /// The children whose change is a change of the table.
    public List<SchemaObject> childrenConcerningWriters(int tableOid) {
        return childrenOf(SchemaObject.class, tableOid).stream()
                .filter(SchemaObject::concernsWriters)
                .toList();
    }

    /// Those of these entries that exist and have the type.
    public <T> List<T> among(Class<T> type, Collection<Integer> oids) {
        if (oids.isEmpty()) return List.of();
        List<T> found = new ArrayList<>(oids.size());
        for (int oid : oids) {
            CatalogEntry entry = entries.get(oid);
            if (type.isInstance(entry)) found.add(type.cast(entry));
        }
        return Collections.unmodifiableList(found);
    }

    private <T> List<T> find(Class<T> type, By by, int key) {
        return among(type, index.oids(by, key));
    }

    private <T> List<T> inSchema(Class<T> type, int schemaOid, String name) {
        return find(type, By.NAME_IN_SCHEMA, CatalogIndex.keyOf(schemaOid, name));
    }

    /// Grows with every committed change. Uncommitted changes keep the version they started from.
    public long version() {
        return version;
    }

    public Collection<CatalogEntry> entries() {
        return entries.values();
    }

    public List<CatalogEntry> temporaryEntries() {
        return find(CatalogEntry.class, By.TEMPORARY, CatalogIndex.ANY);
    }

    public Optional<CatalogEntry> entry(int oid) {
        return Optional.ofNullable(entries.get(oid));
    }

    public List<SchemaDefinition> schemas() {
        return objects(SchemaDefinition.class);
    }

    public List<RelationDefinition> relations() {
        return objects(RelationDefinition.class);
    }

    public List<TableDefinition> tables() {
        return objects(TableDefinition.class);
    }

    /// Those with options, or outside the database's main keyspace.
    public List<TableDefinition> tablesWithPolicy() {
        return find(TableDefinition.class, By.POLICY, CatalogIndex.ANY);
    }

    public List<ViewDefinition> views() {
        return objects(ViewDefinition.class);
    }

    /// The views, and the [queries of the materialized ones][MaterializedQuery#viewOf].
    public List<ViewDefinition> storedQueries() {
        return index.oids(By.CLASS, CatalogIndex.keyOf(ViewDefinition.class)).stream()
                .flatMap(oid -> storedQuery(oid).stream())
                .toList();
    }

    public Optional<ViewDefinition> storedQuery(int oid) {
        CatalogEntry found = entry(oid).orElse(null);
        if (found instanceof TableDefinition table) return MaterializedQuery.viewOf(table);
        return found instanceof ViewDefinition view ? Optional.of(view) : Optional.empty();
    }

    public List<SequenceDefinition> sequences() {
        return objects(SequenceDefinition.class);
    }

    public List<ObjectComment> commentsOn(int objectOid) {
        return childrenOf(ObjectComment.class, objectOid).stream()
                .filter(comment -> !ObjectProperty.isStoredIn(comment))
                .toList();
    }

    /// Whether writes to the table enforce a foreign key from or to it.
    public boolean enforces(int tableOid, ForeignKey key) {
        return !ObjectProperty.DISABLED_FOREIGN_KEYS
                .of(this, tableOid)
                .contains(Integer.toString(key.oid()));
    }

    public Optional<SchemaDefinition> schema(String name) {
        String wanted =
                name.equals(SchemaDefinition.TEMPORARY_ALIAS)
                        ? SchemaDefinition.TEMPORARY.name()
                        : name;
        for (SchemaDefinition schema : inSchema(SchemaDefinition.class, 0, wanted))
            if (schema.name().equals(wanted)) return Optional.of(schema);
        return Optional.empty();
    }

    /// The schema with this oid, which must exist.
    public SchemaDefinition schema(int oid) {
        if (oid == SchemaDefinition.KEY_VALUE.oid()) return SchemaDefinition.KEY_VALUE;
        return (SchemaDefinition) entry(oid).orElseThrow();
    }

    /// The table with this oid, which must exist. Whether it has the table with the same rows: not
    /// dropped, truncated or rewritten.
    public boolean hasRowsOf(TableDefinition table) {
        return entry(table.oid()).orElse(null) instanceof TableDefinition found
                && found.storage().id() == table.storage().id();
    }

    /// Whether the table's storage is the one that a COPY has put in the place of this empty one.
    /// To readers that is an insert.
    public boolean hasFilled(int tableOid, int emptyStorageId) {
        return entry(tableOid).orElse(null) instanceof TableDefinition table
                && ObjectProperty.FILLED_STORAGE
                        .of(this, tableOid)
                        .equals(filling(emptyStorageId, table));
    }

    /// With a table that has other storage now, for which [#hasFilled] holds. `newOid` must be
    /// free.
    public SqlCatalog withFilled(TableDefinition table, int newOid) {
        ObjectProperty property = ObjectProperty.FILLED_STORAGE;
        int oid =
                property.entries(this, table.oid()).stream()
                        .map(ObjectComment::oid)
                        .findFirst()
                        .orElse(newOid);
        List<String> words = filling(table(table.oid()).storage().id(), table);
        return with(table).with(property.entry(oid, table.oid(), words));
    }

    private static List<String> filling(int emptyStorageId, TableDefinition table) {
        return List.of(String.valueOf(emptyStorageId), String.valueOf(table.storage().id()));
    }

    public TableDefinition table(int oid) {
        return (TableDefinition) entry(oid).orElseThrow();
    }

    /// The sequence with this oid, which must exist.
    public SequenceDefinition sequence(int oid) {
        if (EarlierTemporaryObjects.include(oid)) throw EarlierTemporaryObjects.gone();
        return (SequenceDefinition) entry(oid).orElseThrow();
    }

    public Optional<RelationDefinition> relation(int schemaOid, String name) {
        for (RelationDefinition relation : inSchema(RelationDefinition.class, schemaOid, name))
            if (relation.schemaOid() == schemaOid && relation.name().equals(name))
                return Optional.of(relation);
        return Optional.empty();
    }

    public CatalogTypes types() {
        return types;
    }

    /// The user's type or row type with this name. `_name` is the array type of `name`.
    public Optional<SqlType> type(int schemaOid, String name) {
        return scalarType(schemaOid, name)
                .or(() ->
                        name.startsWith("_")
                                ? scalarType(schemaOid, name.substring(1)).map(SqlType::array)
                                : Optional.empty());
    }

    private Optional<SqlType> scalarType(int schemaOid, String name) {
        return named(TypeDefinition.class, schemaOid, name).stream()
                .findFirst()
                .map(types::of)
                .or(() -> relation(schemaOid, name).flatMap(types::rowType));
    }

    public Optional<TableIndex> index(int schemaOid, String name) {
        for (TableDefinition table : inSchema(TableDefinition.class, schemaOid, name)) {
            if (table.schemaOid() != schemaOid) continue;
            for (IndexDefinition index : table.indexes()) {
                if (index.name().equals(name)) return Optional.of(new TableIndex(table, index));
            }
        }
        return Optional.empty();
    }

    /// The partitions of a table, or the tables that inherit from it.
    public List<TableDefinition> children(int tableOid) {
        return find(TableDefinition.class, By.PARENT_TABLE, tableOid);
    }

    /// The table, then its descendants, each once and level by level.
    public List<TableDefinition> withDescendants(TableDefinition table) {
        if (!index.has(By.PARENT_TABLE, table.oid())) return List.of(table);
        List<TableDefinition> found = new ArrayList<>(List.of(table));
        Set<Integer> oids = new TreeSet<>();
        for (int i = 0; i < found.size(); i++)
            for (TableDefinition child : children(found.get(i).oid()))
                if (oids.add(child.oid())) found.add(child);
        return found;
    }

    /// The partitioned tables above a partition, the nearest first.
    public List<TableDefinition> ancestors(TableDefinition table) {
        List<TableDefinition> found = new ArrayList<>();
        for (TableDefinition below = table; below.isPartition(); below = found.getLast())
            found.add(table(below.traits().parentOids().getFirst()));
        return found;
    }

    /// The foreign keys whose parent is this table.
    public List<Reference> referencesTo(int tableOid) {
        List<Reference> found = new ArrayList<>();
        for (TableDefinition child : find(TableDefinition.class, By.REFERENCED_TABLE, tableOid)) {
            for (ForeignKey key : child.foreignKeys()) {
                if (key.parentOid() == tableOid) found.add(new Reference(child, key));
            }
        }
        return found;
    }

    /// The foreign keys whose parent is this table, or a partitioned table above it.
    public List<Reference> referencesToRowsOf(TableDefinition table) {
        List<Reference> found = new ArrayList<>(referencesTo(table.oid()));
        for (TableDefinition above : ancestors(table)) found.addAll(referencesTo(above.oid()));
        return found;
    }

    /// The oid of an index, and those of the partitioned indexes above it.
    public List<Integer> withAncestors(TableDefinition table, int indexOid) {
        List<Integer> oids = new ArrayList<>(List.of(indexOid));
        TableDefinition below = table;
        for (TableDefinition above : ancestors(table)) {
            oids.add(below.traits().of(oids.getLast()).parentOid());
            below = above;
        }
        return oids;
    }

    /// Whether the index covers all rows. That of a partitioned table does once every partition has
    /// such an index attached to it.
    public boolean isComplete(TableDefinition table, IndexDefinition index) {
        if (!table.isPartitioned()) return index.isValid();
        return children(table.oid()).stream()
                .allMatch(child ->
                        child.indexes().stream()
                                .anyMatch(own ->
                                        child.traits().of(own.oid()).parentOid() == index.oid()
                                                && isComplete(child, own)));
    }

    /// The sequences that belong to columns of this table.
    public List<SequenceDefinition> sequencesOf(int tableOid) {
        return childrenOf(SequenceDefinition.class, tableOid);
    }

    /// Adds the entry, or replaces the one with its oid.
    public SqlCatalog with(CatalogEntry entry) {
        return withAll(List.of(entry));
    }

    public SqlCatalog withAll(Collection<? extends CatalogEntry> added) {
        return replacing(List.of(), added);
    }

    public SqlCatalog without(int oid) {
        return replacing(List.of(oid), List.of());
    }

    /// Removes entries, and then adds or replaces others.
    public SqlCatalog replacing(
            Collection<Integer> removedOids, Collection<? extends CatalogEntry> added) {
        Map<Integer, @Nullable CatalogEntry> edits = new TreeMap<>();
        for (int oid : removedOids) edits.put(oid, null);
        for (CatalogEntry entry : added) edits.put(entry.oid(), entry);
        if (edits.isEmpty()) return this;
        var linked = new CatalogTypes(types, edits, index);
        CatalogIndex changed = index;
        for (int oid : linked.relinkedOids())
            changed = changed.with(oid, entries.get(oid), linked.linkedEntries().get(oid));
        return new SqlCatalog(version, linked, changed);
    }

    public SqlCatalog withVersion(long newVersion) {
        return new SqlCatalog(newVersion, this);
    }

    public CatalogChanges changesSince(SqlCatalog before) {
        List<Integer> oids = new ArrayList<>();
        entries.forEachDifference(
                before.entries,
                oid -> {
                    if (!Objects.equals(entries.get(oid), before.entries.get(oid))) oids.add(oid);
                });
        return new CatalogChanges(before, this, oids);
    }
}
