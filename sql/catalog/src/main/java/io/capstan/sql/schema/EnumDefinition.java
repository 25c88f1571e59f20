package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.EnumType;
import java.util.List;

/// An enum with its labels, which are in their order.
public record EnumDefinition(
        int oid, int arrayOid, int schemaOid, String name, List<EnumType.Label> labels)
        implements TypeDefinition {
    static final int TAG = 20;

    public EnumDefinition {
        labels = List.copyOf(labels);
    }

    static EnumDefinition read(int oid, WireReader in) {
        return new EnumDefinition(
                oid,
                in.varintAsInt(),
                in.varintAsInt(),
                in.text(),
                FieldCodec.readList(
                        in,
                        _ ->
                                new EnumType.Label(
                                        in.varintAsInt(),
                                        in.text(),
                                        in.raw(in.count()),
                                        Float.intBitsToFloat(in.i32()))));
    }

    @Override
    public void write(WireWriter out) {
        out.varint(arrayOid).varint(schemaOid).text(name);
        FieldCodec.writeList(
                out,
                labels,
                (_, label) ->
                        out.varint(label.oid())
                                .text(label.text())
                                .varint(label.key().length())
                                .raw(label.key())
                                .i32(Float.floatToIntBits(label.sortOrder())));
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public EnumDefinition renamed(int newSchemaOid, String newName) {
        return new EnumDefinition(oid, arrayOid, newSchemaOid, newName, labels);
    }

    public EnumDefinition with(List<EnumType.Label> newLabels) {
        return new EnumDefinition(oid, arrayOid, schemaOid, name, newLabels);
    }
}
