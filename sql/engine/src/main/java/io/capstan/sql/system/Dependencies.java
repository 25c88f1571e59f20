package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.OID;

import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.PublicationSchema;
import io.capstan.sql.schema.PublicationTable;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredText;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `pg_depend`, by which `pg_dump` orders its output. Like PostgreSQL, it leaves out what depends
/// on built-in objects.
final class Dependencies {
    static final int PG_ATTRDEF = 2604;
    private static final char NORMAL = 'n';
    private static final char AUTOMATIC = 'a';
    private static final char INTERNAL = 'i';

    private record Address(int systemTable, long oid, int column) {}

    private record Row(Address object, Address referenced, char type) {}

    private final CatalogObjects objects;
    private final SqlCatalog catalog;

    private final Set<Row> rows = new LinkedHashSet<>();

    private Dependencies(CatalogObjects objects) {
        this.objects = objects;
        this.catalog = objects.catalog();
    }

    static SystemTable<?> pgDepend() {
        return SystemTable.inPgCatalog("pg_depend", 2608, objects -> of(objects).rows.stream())
                .column("classid", OID, row -> row.object().systemTable())
                .column("objid", OID, row -> row.object().oid())
                .column("objsubid", INT4, row -> row.object().column())
                .column("refclassid", OID, row -> row.referenced().systemTable())
                .column("refobjid", OID, row -> row.referenced().oid())
                .column("refobjsubid", INT4, row -> row.referenced().column())
                .column("deptype", CHAR, Row::type)
                .build();
    }

    private static Dependencies of(CatalogObjects objects) {
        Supplier<Dependencies> collected = () -> new Dependencies(objects).collect();
        return objects.listedOids() == null
                ? objects.session().keptByDump(Dependencies.class, collected)
                : collected.get();
    }

    private Dependencies collect() {
        objects.entries(RelationDefinition.class)
                .forEach(relation ->
                        add(relation(relation.oid(), 0), relation.schemaOid(), 0, NORMAL));
        objects.sequences().forEach(this::addOwner);
        objects.tables().forEach(this::addTable);
        objects.indexes().forEach(this::addIndex);
        objects.constraints().forEach(this::addConstraint);
        objects.storedQueries().forEach(this::addView);
        if (!catalog.objects(ExtensionType.class).isEmpty()) {
            FunctionInfo.all(objects).forEach(each -> addMember(SchemaObjectKind.FUNCTION, each));
            FunctionInfo.operators(objects)
                    .forEach(each -> addMember(SchemaObjectKind.OPERATOR, each));
        }
        objects.entries(SchemaObject.class).forEach(this::addObject);
        objects.uses().forEach(this::addUse);
        return this;
    }

    private @Nullable Address find(int oid) {
        return switch (catalog.wholeOf(oid).orElse(null)) {
            case null -> null;
            case ObjectComment _ -> null;
            case SchemaDefinition _ -> new Address(Oids.PG_NAMESPACE, oid, 0);
            // Whatever needs a part, such as an array type, needs the whole.
            case SchemaObject object ->
                    object.kind() == SchemaObjectKind.PROPERTY ? null : address(object);
            case TableDefinition table
                    when table.oid() != oid && table.constraintOids().containsValue(oid) ->
                    new Address(Oids.PG_CONSTRAINT, oid, 0);
            case RelationDefinition _ -> relation(oid, 0);
        };
    }

    private void addOwner(RelationInfo.Sequence sequence) {
        SequenceDefinition.Owner owner = sequence.definition().owner();
        if (owner != null)
            add(
                    relation(sequence.oid(), 0),
                    owner.tableOid(),
                    owner.column(),
                    objects.servesIdentityColumn(sequence) ? INTERNAL : AUTOMATIC);
    }

    private void addTable(RelationInfo.Table table) {
        for (int parent : table.definition().traits().parentOids())
            add(
                    relation(table.oid(), 0),
                    parent,
                    0,
                    table.definition().isPartition() ? AUTOMATIC : NORMAL);
        addDefaults(table);
    }

    private void addDefaults(RelationInfo table) {
        PgAttributeRow.of(objects, table)
                .forEach(column -> {
                    String expression = column.expression();
                    if (expression == null) return;
                    Address address = defaultOf(table.oid(), column.number());
                    add(
                            address,
                            table.oid(),
                            column.number(),
                            column.isGenerated() ? INTERNAL : AUTOMATIC);
                    addNamedRelations(address, expression);
                });
    }

    private void addIndex(RelationInfo.Index index) {
        Address address = relation(index.oid(), 0);
        if (index.definition().isConstraint())
            add(address, index.definition().constraintOid(), 0, INTERNAL);
        else
            for (TableColumn column : index.table().definition().columns())
                if (index.definition().names(column.number())
                        || index.traits().columns().contains(column.number()))
                    add(address, index.table().oid(), column.number(), AUTOMATIC);
        if (index.traits().parentOid() == 0) return;
        add(address, index.traits().parentOid(), 0, 'P');
        add(address, index.table().oid(), 0, 'S');
    }

    private void addConstraint(ConstraintInfo constraint) {
        var address = new Address(Oids.PG_CONSTRAINT, constraint.oid(), 0);
        int table = constraint.table().oid();
        if (constraint.columns().isEmpty()) add(address, table, 0, AUTOMATIC);
        constraint.columns().forEach(column -> add(address, table, column, AUTOMATIC));
        add(address, PartitionTables.parentOf(objects, constraint), 0, 'P');
        if (constraint.condition() != null)
            constraint.columns().forEach(column -> add(address, table, column, NORMAL));
        constraint
                .foreignKey()
                .ifPresent(key -> {
                    key.parentColumns()
                            .forEach(column -> add(address, key.parentOid(), column, NORMAL));
                    add(address, key.parentIndexOid(), 0, NORMAL);
                });
    }

    private void addView(RelationInfo.View view) {
        add(ruleOf(view.oid()), view.oid(), 0, INTERNAL);
        addDefaults(view);
        addNamedRelations(ruleOf(view.oid()), view.definition().sql());
    }

    private void addNamedRelations(Address address, String expression) {
        new ShownNames(objects)
                .relationsIn(expression)
                .forEach(named -> add(address, named.oid(), 0, NORMAL));
    }

    private void addObject(SchemaObject object) {
        if (address(object).systemTable() == 0) return;
        Address address = address(object);
        StoredText.in(object, objects.catalog())
                .forEach(text -> addNamedRelations(address, text.sql()));
        add(address, object.schemaOid(), 0, NORMAL);
        add(address, object.parentOid(), object.parentColumn(), AUTOMATIC);
        for (SchemaObject.Dependency each : object.dependencies())
            add(
                    address,
                    each.oid(),
                    each.column(),
                    switch (each.strength()) {
                        case NORMAL -> NORMAL;
                        case AUTOMATIC -> AUTOMATIC;
                        case INTERNAL -> object instanceof ExtensionType ? 'e' : INTERNAL;
                    });
    }

    private void addMember(SchemaObjectKind kind, FunctionInfo member) {
        if (member.extension() != null)
            add(
                    new Address(kind.systemTableOid(), member.oid(), 0),
                    member.extension().oid(),
                    0,
                    'e');
    }

    private void addUse(ObjectUse use) {
        Address user =
                switch (use.part()) {
                    case COLUMN, WHOLE -> relation(use.relationOid(), use.id());
                    case DEFAULT -> defaultOf(use.relationOid(), use.id());
                    case CHECK -> new Address(Oids.PG_CONSTRAINT, use.id(), 0);
                    case INDEX -> relation(use.id(), 0);
                    case VIEW -> ruleOf(use.relationOid());
                };
        add(user, use.usedOid(), use.usedColumn(), NORMAL);
    }

    private void add(Address object, int oid, int column, char type) {
        Address whole = find(oid);
        if (whole != null)
            rows.add(new Row(object, new Address(whole.systemTable(), whole.oid(), column), type));
    }

    private static Address address(SchemaObject object) {
        int systemTable =
                switch (object) {
                    case PublicationTable _ -> PublicationTables.PG_PUBLICATION_REL;
                    case PublicationSchema _ -> PublicationTables.PG_PUBLICATION_NAMESPACE;
                    default -> object.kind().systemTableOid();
                };
        return new Address(systemTable, object.oid(), 0);
    }

    private static Address relation(int oid, int column) {
        return new Address(Oids.PG_CLASS, oid, column);
    }

    private static Address defaultOf(int relationOid, int column) {
        return new Address(PG_ATTRDEF, RelationTables.defaultOid(relationOid, column), 0);
    }

    private static Address ruleOf(int viewOid) {
        return new Address(ViewRules.PG_REWRITE, ViewRules.oid(viewOid), 0);
    }
}
