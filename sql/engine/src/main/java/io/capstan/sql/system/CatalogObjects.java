package io.capstan.sql.system;

import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Lists and finds the objects that a session sees: the user's and those of the system schemas.
record CatalogObjects(SystemSession session, SqlCatalog catalog) {
    static final SchemaDefinition PG_CATALOG = new SchemaDefinition(Oids.PG_CATALOG, "pg_catalog");
    static final SchemaDefinition INFORMATION_SCHEMA =
            new SchemaDefinition(Oids.INFORMATION_SCHEMA, "information_schema");

    static CatalogObjects of(SystemSession session) {
        return new CatalogObjects(session, session.catalog());
    }

    static CatalogObjects of(FunctionContext context) {
        return of(context.service(SystemSession.class));
    }

    Stream<SchemaDefinition> schemas() {
        return Stream.concat(Stream.of(PG_CATALOG, INFORMATION_SCHEMA), catalog.schemas().stream());
    }

    Stream<RelationInfo> relations() {
        return Stream.concat(
                SystemCatalog.RELATIONS.stream(),
                Stream.concat(
                        Stream.concat(defined(RelationInfo.class), indexes()),
                        UserTypeTables.relations(catalog)));
    }

    Stream<RelationInfo.Table> tables() {
        return defined(RelationInfo.Table.class);
    }

    Stream<RelationInfo.View> views() {
        return defined(RelationInfo.View.class);
    }

    /// The views, and the materialized ones as if they were views.
    Stream<RelationInfo.View> storedQueries() {
        return catalog.storedQueries().stream()
                .map(view -> new RelationInfo.View(catalog.schema(view.schemaOid()), view));
    }

    Optional<RelationInfo.View> storedQuery(long oid) {
        return catalog.storedQuery((int) oid)
                .map(view -> new RelationInfo.View(catalog.schema(view.schemaOid()), view));
    }

    Stream<RelationInfo.Sequence> sequences() {
        return defined(RelationInfo.Sequence.class);
    }

    Stream<RelationInfo.Index> indexes() {
        return tables().flatMap(RelationInfo.Table::indexes);
    }

    Stream<ConstraintInfo> constraints() {
        return tables().flatMap(ConstraintInfo::of);
    }

    Optional<SchemaDefinition> schema(long oid) {
        return schemas().filter(schema -> schema.oid() == oid).findFirst();
    }

    Optional<SchemaDefinition> schema(String name) {
        return schemas().filter(schema -> schema.name().equals(name)).findFirst();
    }

    /// The table with this oid, which must exist.
    RelationInfo.Table table(int oid) {
        return (RelationInfo.Table) info(catalog.table(oid));
    }

    Optional<RelationInfo> relation(long oid) {
        if (catalog.entry((int) oid).orElse(null) instanceof RelationDefinition definition) {
            return Optional.of(info(definition));
        }
        return SystemCatalog.RELATIONS.stream()
                .filter(relation -> relation.oid() == oid)
                .findFirst()
                .or(() ->
                        tablesWithPart(oid)
                                .flatMap(RelationInfo.Table::indexes)
                                .filter(index -> index.oid() == oid)
                                .findFirst())
                .or(() ->
                        UserTypeTables.relations(catalog)
                                .filter(type -> type.oid() == oid)
                                .findFirst());
    }

    Optional<ConstraintInfo> constraint(long oid) {
        return tablesWithPart(oid)
                .flatMap(ConstraintInfo::of)
                .filter(constraint -> constraint.oid() == oid)
                .findFirst();
    }

    Optional<RelationInfo> relation(QualifiedName name) {
        List<String> schemas = name.schema() == null ? searchPath() : List.of(name.schema());
        return schemas.stream()
                .flatMap(schema -> relation(schema, name.name()).stream())
                .findFirst();
    }

    /// Whether its name alone finds the relation.
    boolean isVisible(RelationInfo relation) {
        for (String schema : searchPath()) {
            if (schema.equals(relation.schema().name())) {
                return true;
            }
            if (relation(schema, relation.name()).isPresent()) {
                return false;
            }
        }
        return false;
    }

    /// The shortest SQL that names the relation in this session.
    String shortName(RelationInfo relation) {
        return isVisible(relation) ? Identifiers.quote(relation.name()) : relation.qualifiedName();
    }

    /// Whether the user may see the sequence's value. Drawing from it would show that too.
    boolean mayRead(SequenceDefinition sequence) {
        return session.access().rights().hasAny(sequence, SqlPrivilege.bits("rU"));
    }

    boolean servesIdentityColumn(RelationInfo.Sequence sequence) {
        SequenceDefinition.Owner owner = sequence.definition().owner();
        return owner != null
                && catalog.table(owner.tableOid()).column(owner.column()).defaultValue()
                        instanceof ColumnDefault.Identity identity
                && identity.sequenceOid() == sequence.oid();
    }

    /// The oid of the system table that has the row of a comment's object.
    int systemTableOf(ObjectComment comment) {
        if (relation(comment.objectOid()).isPresent()) {
            return Oids.PG_CLASS;
        }
        if (catalog.entry(comment.objectOid()).orElse(null) instanceof SchemaObject object) {
            return object.kind().systemTableOid();
        }
        return schema(comment.objectOid()).isPresent() ? Oids.PG_NAMESPACE : Oids.PG_CONSTRAINT;
    }

    private List<String> searchPath() {
        List<String> path = new ArrayList<>(session.searchPath());
        if (!path.contains(PG_CATALOG.name()))
            path.add(
                    !path.isEmpty() && SchemaDefinition.namesTemporary(path.getFirst()) ? 1 : 0,
                    PG_CATALOG.name());
        return path;
    }

    private Optional<RelationInfo> relation(String schemaName, String name) {
        SchemaDefinition schema = catalog.schema(schemaName).orElse(null);
        if (schema == null) {
            return SystemCatalog.RELATIONS.stream()
                    .filter(relation -> relation.name().equals(name))
                    .filter(relation -> relation.schema().name().equals(schemaName))
                    .findFirst();
        }
        return catalog.relation(schema.oid(), name)
                .map(this::info)
                .or(() -> catalog.index(schema.oid(), name).map(this::indexInfo))
                .or(() ->
                        UserTypeTables.relations(catalog)
                                .filter(type ->
                                        type.schema().equals(schema) && type.name().equals(name))
                                .findFirst());
    }

    /// The table that has this index or constraint, if any. It runs once per row of some queries.
    private Stream<RelationInfo.Table> tablesWithPart(long oid) {
        for (CatalogEntry entry : catalog.entries()) {
            if (entry instanceof TableDefinition table && hasPart(table, oid)) {
                return Stream.of(table(table.oid()));
            }
        }
        return Stream.empty();
    }

    private static boolean hasPart(TableDefinition table, long oid) {
        boolean found = false;
        for (IndexDefinition index : table.allIndexes()) {
            found |= index.oid() == oid || index.constraintOid() == oid;
        }
        for (CheckConstraint check : table.checks()) {
            found |= check.oid() == oid;
        }
        for (ForeignKey key : table.foreignKeys()) {
            found |= key.oid() == oid;
        }
        return found;
    }

    private <T> Stream<T> defined(Class<T> type) {
        return catalog.relations().stream()
                .map(this::info)
                .filter(type::isInstance)
                .map(type::cast);
    }

    private RelationInfo indexInfo(SqlCatalog.TableIndex found) {
        return new RelationInfo.Index(table(found.table().oid()), found.index());
    }

    private RelationInfo info(RelationDefinition definition) {
        SchemaDefinition schema = catalog.schema(definition.schemaOid());
        return switch (definition) {
            case TableDefinition table -> new RelationInfo.Table(schema, table);
            case ViewDefinition view -> new RelationInfo.View(schema, view);
            case SequenceDefinition sequence -> new RelationInfo.Sequence(schema, sequence);
        };
    }
}
