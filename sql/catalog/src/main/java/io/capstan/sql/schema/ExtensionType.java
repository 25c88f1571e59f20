package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// The type `citext`, which its extension creates.
public record ExtensionType(int oid, int arrayOid, int schemaOid, int extensionOid)
        implements TypeDefinition {
    static final int TAG = 24;

    static ExtensionType read(int oid, WireReader in) {
        return new ExtensionType(oid, in.varintAsInt(), in.varintAsInt(), in.varintAsInt());
    }

    @Override
    public void write(WireWriter out) {
        out.varint(arrayOid).varint(schemaOid).varint(extensionOid);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public String name() {
        return "citext";
    }

    @Override
    public List<Dependency> dependencies() {
        return List.of(new Dependency(extensionOid, 0, Strength.INTERNAL));
    }

    public ExtensionType inSchema(int newSchemaOid) {
        return new ExtensionType(oid, arrayOid, newSchemaOid, extensionOid);
    }
}
