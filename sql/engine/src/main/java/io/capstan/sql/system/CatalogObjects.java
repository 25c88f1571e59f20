package io.capstan.sql.system;

import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.CompositeDefinition;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists and finds the objects that a session sees: the user's and those of the system schemas.
///
/// @param listedOids the only entries and built-in relations that its lists have; null for all
record CatalogObjects(
        SystemSession session, SqlCatalog catalog, @Nullable Set<Integer> listedOids) {
    static final SchemaDefinition PG_CATALOG = new SchemaDefinition(Oids.PG_CATALOG, "pg_catalog");
    static final SchemaDefinition INFORMATION_SCHEMA =
            new SchemaDefinition(Oids.INFORMATION_SCHEMA, "information_schema");

    static CatalogObjects of(SystemSession session) {
        return new CatalogObjects(session, session.catalog(), null);
    }

    static CatalogObjects of(FunctionContext context) {
        return of(context.service(SystemSession.class));
    }

    CatalogObjects listingOnly(Set<Integer> oids) {
        return new CatalogObjects(session, catalog, oids);
    }

    /// See [SystemSession#afterLastLockHolder].
    <T> Optional<T> findCurrent(Function<CatalogObjects, Optional<T>> lookup) {
        return session.afterLastLockHolder(
                lookup.apply(this),
                other -> lookup.apply(new CatalogObjects(session, other, null)));
    }

    CatalogObjects listingAll() {
        return new CatalogObjects(session, catalog, null);
    }

    <T> Stream<T> entries(Class<T> type) {
        return (listedOids == null ? catalog.objects(type) : catalog.among(type, listedOids))
                .stream();
    }

    Stream<RelationInfo> builtInRelations() {
        return listedOids == null
                ? SystemCatalog.RELATIONS.stream()
                : listedOids.stream().flatMap(SystemCatalog::withOid);
    }

    List<ObjectUse> uses() {
        return session.objectUses(
                entries(RelationDefinition.class).map(CatalogEntry::oid).toList());
    }

    Stream<SchemaDefinition> schemas() {
        return Stream.concat(
                Stream.of(PG_CATALOG, INFORMATION_SCHEMA), entries(SchemaDefinition.class));
    }

    Stream<RelationInfo> relations() {
        return Stream.concat(
                builtInRelations(),
                Stream.concat(
                        Stream.concat(defined(RelationInfo.class), indexes()),
                        UserTypeTables.relations(this)));
    }

    Stream<RelationInfo.Table> tables() {
        return defined(RelationInfo.Table.class);
    }

    Stream<RelationInfo.View> views() {
        return defined(RelationInfo.View.class);
    }

    /// The views, and the materialized ones as if they were views.
    Stream<RelationInfo.View> storedQueries() {
        return entries(RelationDefinition.class)
                .flatMap(relation -> storedQuery(relation.oid()).stream());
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
        return around(oid).schemas().filter(schema -> schema.oid() == oid).findFirst();
    }

    Optional<SchemaDefinition> schema(String name) {
        return Stream.concat(
                        Stream.of(PG_CATALOG, INFORMATION_SCHEMA), catalog.schema(name).stream())
                .filter(schema -> schema.name().equals(name))
                .findFirst();
    }

    /// The table with this oid, which must exist.
    RelationInfo.Table table(int oid) {
        return (RelationInfo.Table) info(catalog.table(oid));
    }

    Optional<RelationInfo> relation(long oid) {
        if (catalog.entry((int) oid).orElse(null) instanceof RelationDefinition definition) {
            return Optional.of(info(definition));
        }
        return around(oid).relations().filter(relation -> relation.oid() == oid).findFirst();
    }

    Optional<ConstraintInfo> constraint(long oid) {
        return around(oid).constraints().filter(constraint -> constraint.oid() == oid).findFirst();
    }

    Optional<RelationInfo> relation(QualifiedName name) {
        List<String> schemas =
                name.schema() == null ? searchPathFor(name.name()) : List.of(name.schema());
        return schemas.stream()
                .flatMap(schema -> relation(schema, name.name()).stream())
                .findFirst();
    }

    /// Whether its name alone finds the relation.
    boolean isVisible(RelationInfo relation) {
        for (String schema : searchPathFor(relation.name())) {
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

    private List<String> searchPathFor(String relation) {
        List<String> path = new ArrayList<>(session.searchPath());
        if (!path.contains(PG_CATALOG.name()))
            path.add(
                    !path.isEmpty() && SchemaDefinition.namesTemporary(path.getFirst()) ? 1 : 0,
                    PG_CATALOG.name());
        return LaterBuiltIns.hasRelation(relation)
                ? EarlierRules.pathForLaterBuiltIn(relation, path, catalog)
                : path;
    }

    private Optional<RelationInfo> relation(String schemaName, String name) {
        SchemaDefinition schema = catalog.schema(schemaName).orElse(null);
        if (schema == null) {
            return SystemCatalog.named(name)
                    .filter(relation -> relation.schema().name().equals(schemaName))
                    .findFirst();
        }
        return catalog.relation(schema.oid(), name)
                .map(this::info)
                .or(() -> catalog.index(schema.oid(), name).map(this::indexInfo))
                .or(() ->
                        catalog.named(CompositeDefinition.class, schema.oid(), name).stream()
                                .findFirst()
                                .flatMap(type -> relation(type.relationOid())));
    }

    /// Lists only the entry with this oid or part.
    CatalogObjects around(long oid) {
        return listingOnly(
                Collections.singleton(
                        catalog.wholeOf((int) oid).map(CatalogEntry::oid).orElse((int) oid)));
    }

    private <T> Stream<T> defined(Class<T> type) {
        return entries(RelationDefinition.class)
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
