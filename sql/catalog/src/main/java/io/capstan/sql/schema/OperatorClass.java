package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// How an index treats one of its parts. All parts of an index have the same method.
///
/// @param name empty for the default class of a B-tree
/// @param isDefault whether the type of the part implies it
public record OperatorClass(IndexMethod method, String name, boolean isDefault) {
    public static final OperatorClass ORDERED = new OperatorClass(IndexMethod.BTREE, "", true);

    boolean servesPatterns() {
        return method == IndexMethod.BTREE && name.endsWith("_pattern_ops");
    }

    static OperatorClass read(WireReader in) {
        return new OperatorClass(
                FieldCodec.readConstant(in, IndexMethod.values()), in.text(), in.bool());
    }

    void write(WireWriter out) {
        out.text(method.name()).text(name).bool(isDefault);
    }
}
