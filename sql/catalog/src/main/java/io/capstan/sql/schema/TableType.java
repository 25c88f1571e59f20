package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;
import java.util.Optional;

/// Says that a table has the attributes of a composite type as its columns, and keeps them.
public record TableType(int oid, int parentOid, int typeOid) implements SchemaObject {
    static final int TAG = 25;

    public static Optional<TableType> of(SqlCatalog catalog, int tableOid) {
        return catalog.childrenOf(TableType.class, tableOid).stream().findFirst();
    }

    static TableType read(int oid, WireReader in) {
        return new TableType(oid, in.varintAsInt(), in.varintAsInt());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(parentOid).varint(typeOid);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PROPERTY;
    }

    @Override
    public List<Dependency> dependencies() {
        return List.of(Dependency.on(typeOid));
    }
}
