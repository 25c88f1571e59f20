package io.capstan.sql.schema;

import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// All definitions of the database at one moment. It is immutable, so sessions share it, and a plan
/// is valid for as long as its session uses the same instance. Lists are in the order of oids.
public final class SqlCatalog {
    /// The catalog of a database in which nothing was ever created.
    public static final SqlCatalog INITIAL = new SqlCatalog(0, List.of(SchemaDefinition.PUBLIC));

    /// Lower oids are those of built-in objects.
    public static final int FIRST_USER_OID = 16_384;

    /// An index with its table.
    public record TableIndex(TableDefinition table, IndexDefinition index) {}

    /// A foreign key with the table that has it.
    public record Reference(TableDefinition child, ForeignKey key) {}

    private record Name(int schemaOid, String name) {}

    private final long version;
    private final CatalogTypes types;
    private final SortedMap<Integer, CatalogEntry> entries = new TreeMap<>();
    private final Map<String, SchemaDefinition> schemas = new LinkedHashMap<>();
    private final Map<Name, RelationDefinition> relations = new LinkedHashMap<>();
    private final Map<Integer, List<ObjectComment>> properties = new LinkedHashMap<>();
    private final List<SchemaObject> objects = new ArrayList<>();
    private final Map<Name, List<SchemaObject>> objectsByName = new LinkedHashMap<>();
    private final Map<Integer, List<SchemaObject>> objectsByParent = new LinkedHashMap<>();

    private final Map<Integer, List<TableDefinition>> children = new LinkedHashMap<>();

    /// Of several entries with one oid, the last one counts.
    public SqlCatalog(long version, Collection<? extends CatalogEntry> content) {
        this.version = version;
        for (CatalogEntry entry : content) entries.put(entry.oid(), entry);
        types = new CatalogTypes(entries);
        for (CatalogEntry entry : entries.values()) {
            if (entry instanceof SchemaDefinition schema) schemas.put(schema.name(), schema);
            if (entry instanceof RelationDefinition relation)
                relations.put(new Name(relation.schemaOid(), relation.name()), relation);
            if (entry instanceof TableDefinition table)
                for (int parent : table.traits().parentOids())
                    children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(table);
            if (entry instanceof ObjectComment stored && ObjectProperty.isStoredIn(stored))
                properties.computeIfAbsent(stored.objectOid(), _ -> new ArrayList<>()).add(stored);
            if (entry instanceof SchemaObject object) index(object);
        }
    }

    private void index(SchemaObject object) {
        objects.add(object);
        objectsByName
                .computeIfAbsent(
                        new Name(object.schemaOid(), object.name()), _ -> new ArrayList<>())
                .add(object);
        objectsByParent.computeIfAbsent(object.parentOid(), _ -> new ArrayList<>()).add(object);
    }

    public List<SchemaObject> objects() {
        return Collections.unmodifiableList(objects);
    }

    public <T> List<T> objects(Class<T> type) {
        return only(type, objects);
    }

    public <T> Optional<T> object(Class<T> type, int oid) {
        return entry(oid).filter(type::isInstance).map(type::cast);
    }

    /// The objects with this name in a schema; for routines, all overloads. One hash lookup.
    public <T> List<T> named(Class<T> type, int schemaOid, String name) {
        return only(type, objectsByName.getOrDefault(new Name(schemaOid, name), List.of()));
    }

    /// The objects with this parent, such as the triggers of a table. One hash lookup.
    public <T> List<T> childrenOf(Class<T> type, int parentOid) {
        return objects.isEmpty()
                ? List.of()
                : only(type, objectsByParent.getOrDefault(parentOid, List.of()));
    }

    /// Whether the oid is that of a built-in object, an entry, or a part of one such as an index.
    public boolean hasObjectOrPart(int oid) {
        return (oid >= 0 && oid < FIRST_USER_OID)
                || entry(oid).isPresent()
                || objects.stream().anyMatch(object -> object.partOids().contains(oid))
                || tables().stream()
                        .anyMatch(table ->
                                table.constraintOids().containsValue(oid)
                                        || table.allIndexes().stream()
                                                .anyMatch(index -> index.oid() == oid));
    }

    /// The children whose change is a change of the table.
    public List<SchemaObject> childrenConcerningWriters(int tableOid) {
        return childrenOf(SchemaObject.class, tableOid).stream()
                .filter(SchemaObject::concernsWriters)
                .toList();
    }

    private static <T> List<T> only(Class<T> type, List<SchemaObject> candidates) {
        return candidates.isEmpty()
                ? List.of()
                : candidates.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /// Grows with every committed change. Uncommitted changes keep the version they started from.
    public long version() {
        return version;
    }

    public Collection<CatalogEntry> entries() {
        return Collections.unmodifiableCollection(entries.values());
    }

    public Optional<CatalogEntry> entry(int oid) {
        return Optional.ofNullable(entries.get(oid));
    }

    public List<SchemaDefinition> schemas() {
        return List.copyOf(schemas.values());
    }

    public List<RelationDefinition> relations() {
        return List.copyOf(relations.values());
    }

    public List<TableDefinition> tables() {
        return all(TableDefinition.class);
    }

    public List<ViewDefinition> views() {
        return all(ViewDefinition.class);
    }

    /// The views, and the [queries of the materialized ones][MaterializedQuery#viewOf].
    public List<ViewDefinition> storedQueries() {
        return relations().stream()
                .flatMap(relation -> storedQuery(relation.oid()).stream())
                .toList();
    }

    public Optional<ViewDefinition> storedQuery(int oid) {
        CatalogEntry found = entry(oid).orElse(null);
        if (found instanceof TableDefinition table) return MaterializedQuery.viewOf(table);
        return found instanceof ViewDefinition view ? Optional.of(view) : Optional.empty();
    }

    public List<SequenceDefinition> sequences() {
        return all(SequenceDefinition.class);
    }

    public List<ObjectComment> comments() {
        return all(ObjectComment.class).stream()
                .filter(comment -> !ObjectProperty.isStoredIn(comment))
                .toList();
    }

    /// The entries that store an [ObjectProperty].
    public List<ObjectComment> properties() {
        return properties.values().stream().flatMap(List::stream).toList();
    }

    List<ObjectComment> propertiesOf(int objectOid) {
        return properties.getOrDefault(objectOid, List.of());
    }

    /// Whether writes to the table enforce a foreign key from or to it.
    public boolean enforces(int tableOid, ForeignKey key) {
        return !ObjectProperty.DISABLED_FOREIGN_KEYS
                .of(this, tableOid)
                .contains(Integer.toString(key.oid()));
    }

    public Optional<SchemaDefinition> schema(String name) {
        return Optional.ofNullable(
                schemas.get(
                        name.equals(SchemaDefinition.TEMPORARY_ALIAS)
                                ? SchemaDefinition.TEMPORARY.name()
                                : name));
    }

    /// The schema with this oid, which must exist.
    public SchemaDefinition schema(int oid) {
        return (SchemaDefinition) entry(oid).orElseThrow();
    }

    /// The table with this oid, which must exist.
    public TableDefinition table(int oid) {
        return (TableDefinition) entry(oid).orElseThrow();
    }

    /// The sequence with this oid, which must exist.
    public SequenceDefinition sequence(int oid) {
        return (SequenceDefinition) entry(oid).orElseThrow();
    }

    public Optional<RelationDefinition> relation(int schemaOid, String name) {
        return Optional.ofNullable(relations.get(new Name(schemaOid, name)));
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
        for (TableDefinition table : tables()) {
            if (table.schemaOid() != schemaOid) continue;
            for (IndexDefinition index : table.indexes()) {
                if (index.name().equals(name)) return Optional.of(new TableIndex(table, index));
            }
        }
        return Optional.empty();
    }

    /// The partitions of a table, or the tables that inherit from it.
    public List<TableDefinition> children(int tableOid) {
        return Collections.unmodifiableList(children.getOrDefault(tableOid, List.of()));
    }

    /// The table, then its descendants, each once and level by level.
    public List<TableDefinition> withDescendants(TableDefinition table) {
        if (!children.containsKey(table.oid())) return List.of(table);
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
        for (TableDefinition child : tables()) {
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
        return sequences().stream()
                .filter(sequence ->
                        sequence.owner() != null && sequence.owner().tableOid() == tableOid)
                .toList();
    }

    /// Adds the entry, or replaces the one with its oid.
    public SqlCatalog with(CatalogEntry entry) {
        List<CatalogEntry> content = new ArrayList<>(entries.values());
        content.add(entry);
        return new SqlCatalog(version, content);
    }

    public SqlCatalog without(int oid) {
        return new SqlCatalog(
                version, entries.values().stream().filter(entry -> entry.oid() != oid).toList());
    }

    private <T> List<T> all(Class<T> type) {
        return entries.values().stream().filter(type::isInstance).map(type::cast).toList();
    }
}
