package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.BYTEA;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.INT2;
import static io.capstan.sql.type.SqlType.INT2VECTOR;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.PG_NODE_TREE;

import io.capstan.core.Bytes;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.ForeignKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A row of `pg_trigger`: one side of a foreign key that `DISABLE TRIGGER ALL` has switched off.
/// With it psql's `\d` shows which tables an interrupted restore has left unchecked.
///
/// @param other the table at the other side of the key
record DisabledTrigger(
        RelationInfo.Table table, RelationInfo.Table other, ForeignKey key, boolean onParent) {
    /// The values of `tgtype`: for each row, after these events.
    private static final int INSERT_OR_UPDATE = 21;

    private static final int DELETE_OR_UPDATE = 25;

    static SystemTable<?> pgTrigger() {
        return SystemTable.inPgCatalog("pg_trigger", 2620, DisabledTrigger::all)
                .column("oid", OID, DisabledTrigger::oid)
                .column("tgrelid", OID, row -> row.table.oid())
                .constant("tgparentid", OID, 0)
                .column("tgname", NAME, DisabledTrigger::name)
                .constant("tgfoid", OID, 0)
                .column("tgtype", INT2, row -> row.onParent ? DELETE_OR_UPDATE : INSERT_OR_UPDATE)
                .constant("tgenabled", CHAR, 'D')
                .flags(true, "tgisinternal")
                .column("tgconstrrelid", OID, row -> row.other.oid())
                .column("tgconstrindid", OID, row -> row.key.parentIndexOid())
                .column("tgconstraint", OID, row -> row.key.oid())
                .column(
                        "tgdeferrable",
                        BOOL,
                        row -> row.key.timing() != ForeignKey.Timing.NOT_DEFERRABLE)
                .column(
                        "tginitdeferred",
                        BOOL,
                        row -> row.key.timing() == ForeignKey.Timing.INITIALLY_DEFERRED)
                .constant("tgnargs", INT2, 0)
                .constant("tgattr", INT2VECTOR, List.of())
                .constant("tgargs", BYTEA, Bytes.EMPTY)
                .nulls(PG_NODE_TREE, "tgqual")
                .nulls(NAME, "tgoldtable", "tgnewtable")
                .build();
    }

    static Optional<DisabledTrigger> find(CatalogObjects objects, long oid) {
        return all(objects.around(oid & Integer.MAX_VALUE))
                .filter(trigger -> trigger.oid() == oid)
                .findFirst();
    }

    String sql() {
        return "CREATE CONSTRAINT TRIGGER "
                + Identifiers.quote(name())
                + (onParent ? " AFTER DELETE OR UPDATE ON " : " AFTER INSERT OR UPDATE ON ")
                + (table.qualifiedName() + " FROM " + other.qualifiedName() + " FOR EACH ROW");
    }

    private static Stream<DisabledTrigger> all(CatalogObjects objects) {
        return objects.tables()
                .flatMap(child ->
                        child.definition().foreignKeys().stream()
                                .flatMap(key -> sides(child, objects.table(key.parentOid()), key)))
                .filter(side -> !objects.catalog().enforces(side.table.oid(), side.key));
    }

    private static Stream<DisabledTrigger> sides(
            RelationInfo.Table child, RelationInfo.Table parent, ForeignKey key) {
        return Stream.of(
                new DisabledTrigger(child, parent, key, false),
                new DisabledTrigger(parent, child, key, true));
    }

    /// The catalog gives a trigger no oid, so this derives one from its key.
    private long oid() {
        return key.oid() + (onParent ? 1L << 31 : 0);
    }

    private String name() {
        return "RI_ConstraintTrigger_" + (onParent ? "a_" : "c_") + key.oid();
    }
}
