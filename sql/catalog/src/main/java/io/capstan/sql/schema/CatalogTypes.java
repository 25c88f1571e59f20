package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.relation.UserTypes;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.DomainType;
import io.capstan.sql.type.EnumType;
import io.capstan.sql.type.RowTypes;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.UserType;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The types that one catalog defines: those of its [TypeDefinition]s, and the row types of its
/// tables and views.
///
/// An entry stores only the oid of such a type. In memory its [SqlType] has the name, labels and
/// fields, so that reading a value needs no catalog. Each new catalog therefore links the edited
/// entries and those that use their types: it replaces every such type in them by its own version.
/// It changes nothing after that.
public final class CatalogTypes {
    private IntTrie<CatalogEntry> entries = new IntTrie<>();

    /// By their own oid and by that of their array type.
    private IntTrie<TypeDefinition> definitions = new IntTrie<>();

    private IntTrie<SqlType> types = new IntTrie<>();
    private @Nullable Collation defaultCollation;
    private final Set<Integer> relinked = new TreeSet<>();

    /// An entry leaves when its linking begins. That ends a cycle, which a statement then refuses.
    private final Set<Integer> unlinked = new TreeSet<>();

    CatalogTypes() {}

    /// An edit without an entry removes one. `index` is that of the `earlier` catalog.
    CatalogTypes(
            CatalogTypes earlier, Map<Integer, @Nullable CatalogEntry> edits, CatalogIndex index) {
        entries = earlier.entries;
        definitions = earlier.definitions;
        types = earlier.types;
        defaultCollation = earlier.defaultCollation;
        for (int oid : edits.keySet()) unlink(oid, index);
        edits.forEach(this::put);
        unlinked.addAll(relinked);
        relinked.forEach(this::link);
    }

    IntTrie<CatalogEntry> linkedEntries() {
        return entries;
    }

    /// Only these entries differ from the earlier catalog's.
    Set<Integer> relinkedOids() {
        return relinked;
    }

    /// The user's types and the collations that the entry stores. A relation stands for its row
    /// type.
    static List<Integer> linkedOids(CatalogEntry entry) {
        List<SqlType> stored = new ArrayList<>();
        for (TableColumn column : columnsOf(entry)) stored.add(column.type());
        if (entry instanceof DomainDefinition domain) stored.add(domain.base());
        else if (entry instanceof SchemaObject object) {
            var _ =
                    object.mapTypes(type -> {
                        stored.add(type);
                        return type;
                    });
        }
        List<Integer> oids = new ArrayList<>();
        for (SqlType type : stored) {
            int relationOid = RowTypes.relationOid(type.unsignedOid());
            if (type.userType() != null) oids.add(relationOid == 0 ? type.oid() : relationOid);
            if (type.collation() != null && !type.collation().isDefault())
                oids.add(type.collation().oid());
        }
        return oids;
    }

    private void unlink(int oid, CatalogIndex index) {
        if (!relinked.add(oid)) return;
        types = types.with(oid, null);
        List<Integer> users = new ArrayList<>(index.oids(CatalogIndex.By.LINKED_TYPE, oid));
        if (entries.get(oid) instanceof TypeDefinition type)
            users.addAll(index.oids(CatalogIndex.By.LINKED_TYPE, type.arrayOid()));
        // A type has the name of its schema.
        if (entries.get(oid) instanceof SchemaDefinition)
            for (CatalogEntry entry : entries.values())
                if ((entry instanceof SchemaObject object && object.schemaOid() == oid)
                        || (entry instanceof RelationDefinition relation
                                && relation.schemaOid() == oid)) users.add(entry.oid());
        for (int user : users) unlink(user, index);
    }

    private void put(int oid, @Nullable CatalogEntry entry) {
        if (entries.get(oid) instanceof TypeDefinition old)
            definitions = definitions.with(oid, null).with(old.arrayOid(), null);
        if (entry instanceof TypeDefinition type)
            definitions = definitions.with(oid, type).with(type.arrayOid(), type);
        if (entry instanceof DatabaseLocale locale) defaultCollation = locale.collation();
        entries = entries.with(oid, entry);
    }

    /// The user's type or array type with this oid.
    public Optional<SqlType> find(long oid) {
        TypeDefinition definition = definitions.get((int) oid);
        if (definition != null)
            return Optional.ofNullable(types.get(definition.oid()))
                    .map(type -> oid == definition.oid() ? type : type.array());
        return rowType(entries.get(RowTypes.relationOid(oid)))
                .map(type -> oid == type.unsignedOid() ? type : type.array());
    }

    /// This catalog's version of the type, or the type itself if the catalog does not define it.
    public SqlType current(SqlType type) {
        SqlType found = type.userType() == null ? type : find(type.unsignedOid()).orElse(type);
        if (found.kind().isVector()) return found.withTypmod(type.typmod());
        Collation collation = type.collation();
        return collation == null
                ? found
                : found.withCollation(collation(collation.oid()).orElse(collation));
    }

    /// Null if the database sorts by code point.
    public @Nullable Collation defaultCollation() {
        return defaultCollation;
    }

    /// The user's collation with this oid.
    public Optional<Collation> collation(int oid) {
        return entries.get(oid) instanceof CollationDefinition found
                        && entries.get(found.schemaOid()) instanceof SchemaDefinition schema
                ? Optional.of(found.collation(schema.name()))
                : Optional.empty();
    }

    public SqlType of(TypeDefinition definition) {
        return find(definition.oid()).orElseThrow();
    }

    /// Empty unless the entry is a table or view.
    public Optional<SqlType> rowType(@Nullable CatalogEntry entry) {
        if (!(entry instanceof RelationDefinition relation)
                || entry instanceof SequenceDefinition
                || !RowTypes.existsFor(entry.oid())) return Optional.empty();
        int oid = RowTypes.oid(relation.oid());
        return Optional.of(
                composite(
                        identity(oid, oid + 1, relation.schemaOid(), relation.name()),
                        relation.oid(),
                        columnsOf(relation)));
    }

    /// The entry that defines the type, or its elements: a [TypeDefinition], table or view.
    public Optional<CatalogEntry> entryOf(SqlType type) {
        return type.userType() == null
                ? Optional.empty()
                : Optional.ofNullable(entries.get(entryOid(type)));
    }

    /// The columns of a table or view, or the attributes of a composite type.
    public static List<TableColumn> columnsOf(@Nullable CatalogEntry entry) {
        return switch (entry) {
            case TableDefinition table -> table.columns();
            case ViewDefinition view -> view.columns();
            case CompositeDefinition composite -> composite.attributes();
            case null, default -> List.of();
        };
    }

    /// The value in another version of its type, as if it had been stored and read again.
    public static @Nullable Object carriedOver(@Nullable Object value, SqlType from, SqlType to) {
        if (value == null) return null;
        var out = new WireWriter();
        ValueEncoding.write(out, from, value);
        return ValueEncoding.read(new WireReader(out.take()), to);
    }

    private static boolean hasUserTypes(List<TableColumn> columns) {
        for (TableColumn column : columns) {
            if (needsLinking(column)) return true;
        }
        return false;
    }

    private static boolean needsLinking(TableColumn column) {
        return column.type().userType() != null || column.type().collation() != null;
    }

    private int entryOid(SqlType type) {
        TypeDefinition definition = definitions.get(type.oid());
        return definition == null ? RowTypes.relationOid(type.unsignedOid()) : definition.oid();
    }

    private void link(int oid) {
        CatalogEntry entry = entries.get(oid);
        if (entry == null || !unlinked.remove(oid)) return;
        if (!(entry instanceof SchemaObject || hasUserTypes(columnsOf(entry)))) return;
        CatalogEntry linked =
                switch (entry) {
                    case TableDefinition table -> table.withColumns(linked(table.columns()));
                    case ViewDefinition view ->
                            linked(view.columns()).stream()
                                    .reduce(view, ViewDefinition::with, (first, _) -> first);
                    case CompositeDefinition composite ->
                            composite.with(linked(composite.attributes()));
                    case DomainDefinition domain -> domain.withBase(linked(domain.base()));
                    case SchemaObject object -> object.mapTypes(this::linked);
                    default -> entry;
                };
        entries = entries.with(oid, linked);
        if (linked instanceof TypeDefinition definition) types = types.with(oid, build(definition));
    }

    private List<TableColumn> linked(List<TableColumn> columns) {
        return columns.stream()
                .map(column -> needsLinking(column) ? linked(column) : column)
                .toList();
    }

    private TableColumn linked(TableColumn column) {
        SqlType type = linked(column.type());
        return column.withType(type)
                .withMissingValue(carriedOver(column.missingValue(), column.type(), type));
    }

    private SqlType linked(SqlType type) {
        if (type.userType() != null) link(entryOid(type));
        return current(type);
    }

    private SqlType build(TypeDefinition definition) {
        UserType.Identity identity =
                identity(
                        definition.oid(),
                        definition.arrayOid(),
                        definition.schemaOid(),
                        definition.name());
        return switch (definition) {
            case EnumDefinition labels ->
                    SqlType.of(TypeKind.ENUM, new EnumType(identity, labels.labels()));
            case ExtensionType type -> SqlType.of(type.typeKind(), new UserType.Opaque(identity));
            case DomainDefinition domain -> SqlType.of(new DomainType(identity, domain.base()));
            case CompositeDefinition composite -> composite(identity, 0, composite.attributes());
        };
    }

    private static SqlType composite(
            UserType.Identity identity, int relationOid, List<TableColumn> columns) {
        return SqlType.composite(
                new CompositeType(identity, columns.stream().map(TableColumn::number).toList()),
                relationOid,
                columns.stream()
                        .map(column -> new SqlType.Field(column.name(), column.type()))
                        .toList());
    }

    /// DROP SCHEMA may remove the schema before what is in it.
    private UserType.Identity identity(int oid, int arrayOid, int schemaOid, String name) {
        return UserTypes.identity(
                oid,
                arrayOid,
                entries.get(schemaOid) instanceof SchemaDefinition schema ? schema.name() : "",
                name);
    }
}
