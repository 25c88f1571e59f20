package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.function.text.Encodings;
import io.capstan.sql.type.SqlType;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Converts between a client's `client_encoding` and the UTF-8 of the engine. Any other encoding
/// has one byte for each character, so its data can be converted in pieces.
record ClientEncoding(String name, Charset charset) {
    static final ClientEncoding UTF8 = new ClientEncoding("UTF8", StandardCharsets.UTF_8);

    static ClientEncoding named(String name) {
        return name.equals(UTF8.name)
                ? UTF8
                : new ClientEncoding(name, Encodings.charset(name, "client"));
    }

    Bytes toUtf8(Bytes text) {
        return isUtf8() ? text : Bytes.utf8(Encodings.decode(text, name));
    }

    Bytes fromUtf8(Bytes text) {
        return isUtf8() ? text : Encodings.encode(text.utf8(), name);
    }

    Bytes fromUtf8(Bytes value, SqlType type, boolean binary) {
        return converts(type, binary) ? fromUtf8(value) : value;
    }

    /// Whether a value must be converted. Throws if only parts of it would have to be.
    boolean converts(SqlType type, boolean binary) {
        if (isUtf8()) return false;
        if (!binary
                || type.isText()
                || type.isEnum()
                || type.is(SqlType.JSON)
                || type.is(SqlType.JSONB)) return true;
        SqlType element = type.scalar();
        // The categories of truth values, times, shapes, addresses, numbers, ranges, intervals and
        // bits.
        if ("BDGINRTV".indexOf(element.category()) < 0
                && !element.is(SqlType.BYTEA)
                && !element.is(SqlType.UUID))
            requireUtf8("the binary format of type " + type.displayName());
        return false;
    }

    void requireUtf8(String what) {
        if (!isUtf8())
            throw SqlException.unsupported(what + " with client_encoding " + name)
                    .withHint("Use the text format, or UTF8.");
    }

    private boolean isUtf8() {
        return charset.equals(StandardCharsets.UTF_8);
    }
}
