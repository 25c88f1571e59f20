package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT2;
import static io.capstan.sql.type.SqlType.INT2VECTOR;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.OIDVECTOR;
import static io.capstan.sql.type.SqlType.PG_NODE_TREE;

import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionText;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.PartitionKey;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the system tables and functions say about partitions and inheritance.
final class PartitionTables {
    private record Link(int child, int parent, int number) {}

    private PartitionTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgInherits(), pgPartitionedTable());
    }

    private static SystemTable<?> pgInherits() {
        return inPgCatalog(
                        "pg_inherits",
                        2611,
                        objects ->
                                Stream.<RelationInfo>concat(objects.tables(), objects.indexes())
                                        .flatMap(PartitionTables::links))
                .column("inhrelid", OID, Link::child)
                .column("inhparent", OID, Link::parent)
                .column("inhseqno", INT4, Link::number)
                .constant("inhdetachpending", BOOL, false)
                .build();
    }

    private static Stream<Link> links(RelationInfo relation) {
        List<Integer> parents = parents(relation);
        return IntStream.range(0, parents.size())
                .mapToObj(i -> new Link(relation.oid(), parents.get(i), i + 1));
    }

    private static List<Integer> parents(RelationInfo relation) {
        if (relation instanceof RelationInfo.Table table)
            return table.definition().traits().parentOids();
        return relation instanceof RelationInfo.Index index && index.traits().parentOid() != 0
                ? List.of(index.traits().parentOid())
                : List.of();
    }

    private static SystemTable<?> pgPartitionedTable() {
        return inPgCatalog(
                        "pg_partitioned_table",
                        3350,
                        objects ->
                                objects.entries(TableDefinition.class)
                                        .filter(TableDefinition::isPartitioned))
                .column("partrelid", OID, TableDefinition::oid)
                .column(
                        "partstrat",
                        CHAR,
                        table -> Character.toLowerCase(key(table).strategy().name().charAt(0)))
                .column("partnatts", INT2, table -> key(table).parts().size())
                .lookup(
                        "partdefid",
                        OID,
                        (objects, table) ->
                                objects.catalog().children(table.oid()).stream()
                                        .filter(child ->
                                                child.traits().bound()
                                                        instanceof PartitionBound.Default)
                                        .map(TableDefinition::oid)
                                        .findFirst()
                                        .orElse(0))
                .column(
                        "partattrs",
                        INT2VECTOR,
                        table ->
                                key(table).parts().stream()
                                        .map(IndexDefinition.Part::column)
                                        .toList())
                .lookup(
                        "partclass",
                        OIDVECTOR,
                        (objects, table) ->
                                text(objects, table).keys().types().stream()
                                        .map(TypeProperties::operatorClass)
                                        .toList())
                .lookup(
                        "partcollation",
                        OIDVECTOR,
                        (objects, table) ->
                                text(objects, table).keys().types().stream()
                                        .map(TypeProperties::collation)
                                        .toList())
                .column(
                        "partexprs",
                        PG_NODE_TREE,
                        table ->
                                key(table).parts().stream()
                                        .map(IndexDefinition.Part::expression)
                                        .filter(Objects::nonNull)
                                        .map(StoredExpression::sql)
                                        .reduce((a, b) -> a + ", " + b)
                                        .orElse(null))
                .build();
    }

    private static PartitionKey key(TableDefinition table) {
        return Objects.requireNonNull(table.traits().key());
    }

    private static PartitionText text(CatalogObjects objects, TableDefinition table) {
        return objects.session().partitionText(table);
    }

    static boolean isPartitioned(RelationInfo relation) {
        return (relation instanceof RelationInfo.Index index ? index.table() : relation)
                        instanceof RelationInfo.Table table
                && table.definition().isPartitioned();
    }

    static boolean isPartition(RelationInfo relation) {
        return relation instanceof RelationInfo.Table table
                ? table.definition().isPartition()
                : !parents(relation).isEmpty();
    }

    static List<RelationInfo> children(CatalogObjects objects, RelationInfo relation) {
        int tableOid =
                relation instanceof RelationInfo.Index index ? index.table().oid() : relation.oid();
        return objects.catalog().children(tableOid).stream()
                .map(child -> objects.table(child.oid()))
                .<RelationInfo>flatMap(table ->
                        relation instanceof RelationInfo.Index
                                ? table.indexes()
                                        .filter(index ->
                                                index.traits().parentOid() == relation.oid())
                                : Stream.of(table))
                .toList();
    }

    /// `pg_class.relpartbound`.
    static @Nullable String bound(CatalogObjects objects, RelationInfo relation) {
        if (!(relation instanceof RelationInfo.Table(_, TableDefinition table))
                || table.traits().bound() == null) return null;
        return text(objects, objects.catalog().ancestors(table).getFirst())
                .bound(table.traits().bound());
    }

    /// `pg_constraint.conparentid`.
    static int parentOf(CatalogObjects objects, ConstraintInfo constraint) {
        int oid = constraint.traits().parentOid();
        return oid != 0 && objects.relation(oid).orElse(null) instanceof RelationInfo.Index index
                ? index.definition().constraintOid()
                : oid;
    }

    static void register(FunctionRegistry registry) {
        registry.scalar(
                "pg_get_partkeydef(oid) text",
                a ->
                        table(a).filter(TableDefinition::isPartitioned)
                                .map(PartitionTables::keyDefinition)
                                .orElse(null));
        registry.scalar(
                "pg_get_partition_constraintdef(oid) text",
                a ->
                        table(a).map(table ->
                                        constraintDefinition(CatalogObjects.of(a.context()), table))
                                .orElse(null));
        registry.scalar(
                "pg_partition_root(regclass) regclass",
                a -> ancestors(a).isEmpty() ? null : ancestors(a).getLast());
        registry.setReturning(
                "pg_partition_ancestors(regclass) (relid regclass)", a -> ancestors(a).iterator());
        registry.setReturning(
                "pg_partition_tree(regclass) (relid regclass, parentrelid regclass, isleaf bool, level int4)",
                PartitionTables::tree);
    }

    private static Optional<TableDefinition> table(Arguments a) {
        return CatalogObjects.of(a.context())
                .catalog()
                .entry((int) a.int8(0))
                .filter(TableDefinition.class::isInstance)
                .map(TableDefinition.class::cast);
    }

    private static String keyDefinition(TableDefinition table) {
        return PartitionKeys.texts(table).stream()
                .map(sql -> {
                    Expr parsed = Parser.parseExpression(sql);
                    return parsed instanceof Expr.ColumnRef
                                    || parsed instanceof Expr.FunctionCall
                                    || parsed instanceof Expr.Conditional
                            ? sql
                            : "(" + sql + ")";
                })
                .collect(Collectors.joining(", ", key(table).strategy() + " (", ")"));
    }

    private static @Nullable String constraintDefinition(
            CatalogObjects objects, TableDefinition table) {
        List<String> conditions = new ArrayList<>();
        TableDefinition below = table;
        for (TableDefinition above : objects.catalog().ancestors(table)) {
            conditions.addAll(
                    0,
                    text(objects, above)
                            .conditions(
                                    Objects.requireNonNull(below.traits().bound()),
                                    objects.session().partitionsInOrder(above)));
            below = above;
        }
        return conditions.isEmpty() ? null : PartitionText.join(conditions, " AND ");
    }

    private static Optional<RelationInfo> inTree(Arguments a) {
        return CatalogObjects.of(a.context())
                .relation(a.int8(0))
                .filter(relation -> isPartition(relation) || isPartitioned(relation));
    }

    /// The relation itself comes first.
    private static List<Long> ancestors(Arguments a) {
        List<Long> oids = new ArrayList<>();
        for (Optional<RelationInfo> next = inTree(a); next.isPresent(); ) {
            oids.add((long) next.get().oid());
            next =
                    parents(next.get()).stream()
                            .findFirst()
                            .flatMap(CatalogObjects.of(a.context())::relation);
        }
        return oids;
    }

    private static Iterator<?> tree(Arguments a) {
        List<Object> rows = new ArrayList<>();
        List<RelationInfo> relations = inTree(a).stream().toList();
        for (long level = 0; !relations.isEmpty(); level++) {
            for (RelationInfo relation : relations)
                rows.add(
                        a.record(
                                (long) relation.oid(),
                                parents(relation).stream()
                                        .findFirst()
                                        .map(Integer::longValue)
                                        .orElse(null),
                                !isPartitioned(relation),
                                level));
            relations =
                    relations.stream()
                            .flatMap(relation ->
                                    children(CatalogObjects.of(a.context()), relation).stream())
                            .toList();
        }
        return rows.iterator();
    }
}
