package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;

/// A type that an extension has created.
public record ExtensionType(
        int oid, int arrayOid, int schemaOid, int extensionOid, TypeKind typeKind)
        implements TypeDefinition {
    public static final int CITEXT_TAG = 24;
    static final int TAG = 30;

    static ExtensionType read(int tag, int oid, WireReader in) {
        return new ExtensionType(
                oid,
                in.varintAsInt(),
                in.varintAsInt(),
                in.varintAsInt(),
                tag == CITEXT_TAG
                        ? TypeKind.CITEXT
                        : FieldCodec.readConstant(in, TypeKind.values()));
    }

    @Override
    public void write(WireWriter out) {
        out.varint(arrayOid).varint(schemaOid).varint(extensionOid);
        if (tag() == TAG) out.text(typeKind.name());
    }

    @Override
    public int tag() {
        return typeKind == TypeKind.CITEXT ? CITEXT_TAG : TAG;
    }

    @Override
    public String name() {
        return SqlType.of(typeKind).name();
    }

    @Override
    public List<Dependency> dependencies() {
        return List.of(new Dependency(extensionOid, 0, Strength.INTERNAL));
    }

    public ExtensionType inSchema(int newSchemaOid) {
        return new ExtensionType(oid, arrayOid, newSchemaOid, extensionOid, typeKind);
    }
}
