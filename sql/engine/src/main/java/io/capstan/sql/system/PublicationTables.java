package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublicationSchema;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_publication`, the system tables beside it, and the functions that subscribers call.
final class PublicationTables {
    static final int PG_PUBLICATION_REL = 6106;
    static final int PG_PUBLICATION_NAMESPACE = 6237;

    /// A table in whose name a publication sends changes.
    ///
    /// @param columns the numbers in its column list; none if it has no list
    private record Row(
            Publication publication,
            TableDefinition table,
            List<Integer> columns,
            @Nullable String filter) {
        List<String> columnNames() {
            return table.columns().stream()
                    .filter(column -> columns.isEmpty() || columns.contains(column.number()))
                    .map(TableColumn::name)
                    .toList();
        }
    }

    private PublicationTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgPublication(), namespaces(), relations(), tables());
    }

    static void register(FunctionRegistry registry) {
        registry.setReturning(
                "pg_get_publication_tables(text) (relid oid, attrs int2vector, qual pg_node_tree)",
                PublicationTables::tablesOf);
        registry.scalar(
                "pg_relation_is_publishable(regclass) bool", PublicationTables::isPublishable);
    }

    private static @Nullable Boolean isPublishable(Arguments a) {
        CatalogObjects objects = CatalogObjects.of(a.context());
        return objects.relation(a.int8(0))
                .map(found ->
                        found instanceof RelationInfo.Table table
                                && Publication.isPublishable(objects.catalog(), table.definition()))
                .orElse(null);
    }

    private static Iterator<RecordValue> tablesOf(Arguments a) {
        SqlCatalog catalog = CatalogObjects.of(a.context()).catalog();
        Publication publication =
                Publication.named(catalog, a.text(0))
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "publication \"%s\" does not exist",
                                        a.text(0)));
        return rowsOf(catalog, publication)
                .map(row -> a.record((long) row.table().oid(), vector(row.columns()), row.filter()))
                .iterator();
    }

    private static @Nullable ArrayValue vector(List<Integer> columns) {
        return columns.isEmpty()
                ? null
                : ArrayValue.vector(columns.stream().map(Integer::longValue).toList());
    }

    private static Stream<Row> rowsOf(SqlCatalog catalog, Publication publication) {
        return catalog.tables().stream()
                .filter(table -> publication.includes(catalog, table))
                .filter(table ->
                        publication.isViaRoot()
                                ? publication.shownFor(catalog, table).oid() == table.oid()
                                : !table.isPartitioned())
                .map(table ->
                        new Row(
                                publication,
                                table,
                                publication
                                        .member(catalog, table.oid())
                                        .map(PublicationTable::columns)
                                        .orElse(List.of()),
                                PublishedTable.filterIn(catalog, publication, table)
                                        .map(StoredExpression::sql)
                                        .orElse(null)));
    }

    private static Stream<Publication> publications(CatalogObjects objects) {
        return objects.catalog().objects(Publication.class).stream();
    }

    private static Function<Publication, Boolean> publishes(Publication.Action action) {
        return publication -> publication.actions().contains(action);
    }

    private static SystemTable<?> pgPublication() {
        return inPgCatalog(
                        "pg_publication",
                        SchemaObjectKind.PUBLICATION.systemTableOid(),
                        PublicationTables::publications)
                .column("oid", OID, Publication::oid)
                .column("pubname", NAME, Publication::name)
                .constant("pubowner", OID, Oids.OWNER)
                .column("puballtables", BOOL, Publication::isForAllTables)
                .column("pubinsert", BOOL, publishes(Publication.Action.INSERT)::apply)
                .column("pubupdate", BOOL, publishes(Publication.Action.UPDATE)::apply)
                .column("pubdelete", BOOL, publishes(Publication.Action.DELETE)::apply)
                .column("pubtruncate", BOOL, publishes(Publication.Action.TRUNCATE)::apply)
                .column("pubviaroot", BOOL, Publication::isViaRoot)
                .build();
    }

    private static SystemTable<?> namespaces() {
        return inPgCatalog(
                        "pg_publication_namespace",
                        PG_PUBLICATION_NAMESPACE,
                        objects -> objects.catalog().objects(PublicationSchema.class).stream())
                .column("oid", OID, PublicationSchema::oid)
                .column("pnpubid", OID, PublicationSchema::publicationOid)
                .column("pnnspid", OID, PublicationSchema::publishedOid)
                .build();
    }

    private static SystemTable<?> relations() {
        return inPgCatalog(
                        "pg_publication_rel",
                        PG_PUBLICATION_REL,
                        objects -> objects.catalog().objects(PublicationTable.class).stream())
                .column("oid", OID, PublicationTable::oid)
                .column("prpubid", OID, PublicationTable::publicationOid)
                .column("prrelid", OID, PublicationTable::tableOid)
                .column(
                        "prqual",
                        SqlType.PG_NODE_TREE,
                        row -> row.filter() == null ? null : row.filter().sql())
                .column(
                        "prattrs",
                        SqlType.INT2VECTOR,
                        row -> row.columns().isEmpty() ? null : row.columns())
                .build();
    }

    private static SystemTable<?> tables() {
        return inPgCatalog(
                        "pg_publication_tables",
                        12_068,
                        objects ->
                                publications(objects)
                                        .flatMap(each -> rowsOf(objects.catalog(), each)))
                .column("pubname", NAME, row -> row.publication().name())
                .lookup(
                        "schemaname",
                        NAME,
                        (objects, row) -> objects.catalog().schema(row.table().schemaOid()).name())
                .column("tablename", NAME, row -> row.table().name())
                .column("attnames", NAME.array(), Row::columnNames)
                .lookup(
                        "rowfilter",
                        TEXT,
                        (objects, row) ->
                                row.filter() == null
                                        ? null
                                        : new DefinitionPrinter(objects, false)
                                                .expression(row.filter()))
                .build();
    }
}
