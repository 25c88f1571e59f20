package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The function behind an aggregate or an operator. A user's is known by its oid, and a built-in
/// one, whose oid is then 0, by its name.
public record FunctionReference(int oid, String builtInName) {
    static FunctionReference read(WireReader in) {
        return new FunctionReference(in.varintAsInt(), in.text());
    }

    void write(WireWriter out) {
        out.varint(oid).text(builtInName);
    }
}
