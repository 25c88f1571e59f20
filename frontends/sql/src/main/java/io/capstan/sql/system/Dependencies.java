package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.OID;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// `pg_depend`, by which `pg_dump` orders its output.
final class Dependencies {
    private record Address(int systemTable, long oid, int column) {}

    private record Row(Address object, Address referenced, char type) {}

    private final CatalogObjects objects;
    private final List<Row> rows = new ArrayList<>();

    private Dependencies(CatalogObjects objects) {
        this.objects = objects;
    }

    static SystemTable<?> pgDepend() {
        return SystemTable.inPgCatalog(
                        "pg_depend", 2608, objects -> new Dependencies(objects).all())
                .column("classid", OID, row -> row.object().systemTable())
                .column("objid", OID, row -> row.object().oid())
                .column("objsubid", INT4, row -> row.object().column())
                .column("refclassid", OID, row -> row.referenced().systemTable())
                .column("refobjid", OID, row -> row.referenced().oid())
                .column("refobjsubid", INT4, row -> row.referenced().column())
                .column("deptype", CHAR, Row::type)
                .build();
    }

    static Stream<AddedRows.Row> extensions(CatalogObjects objects) {
        return objects.catalog().objects(InstalledExtension.class).stream()
                .map(extension ->
                        new AddedRows.Row()
                                .with("oid", extension.oid())
                                .with("extname", extension.name())
                                .with("extowner", Oids.OWNER)
                                .with("extnamespace", extension.schemaOid())
                                .with("extrelocatable", true)
                                .with("extversion", extension.version()));
    }

    private Stream<Row> all() {
        objects.sequences().forEach(this::addOwner);
        objects.catalog().objects().forEach(this::addObject);
        return rows.stream().distinct();
    }

    private void addOwner(RelationInfo.Sequence sequence) {
        SequenceDefinition.Owner owner = sequence.definition().owner();
        if (owner != null)
            add(
                    new Address(Oids.PG_CLASS, sequence.oid(), 0),
                    owner.tableOid(),
                    owner.column(),
                    objects.servesIdentityColumn(sequence) ? 'i' : 'a');
    }

    private void addObject(SchemaObject object) {
        if (object.kind() == SchemaObjectKind.PROPERTY) return;
        var address = new Address(object.kind().systemTableOid(), object.oid(), 0);
        add(address, object.schemaOid(), 0, 'n');
        add(address, object.parentOid(), object.parentColumn(), 'a');
        for (SchemaObject.Dependency each : object.dependencies())
            add(
                    address,
                    each.oid(),
                    each.column(),
                    Character.toLowerCase(each.strength().name().charAt(0)));
    }

    private void add(Address object, int oid, int column, char type) {
        CatalogEntry entry = objects.catalog().entry(oid).orElse(null);
        if (entry == null) return;
        int systemTable =
                entry instanceof SchemaObject other
                        ? other.kind().systemTableOid()
                        : entry instanceof SchemaDefinition ? Oids.PG_NAMESPACE : Oids.PG_CLASS;
        rows.add(new Row(object, new Address(systemTable, oid, column), type));
    }
}
