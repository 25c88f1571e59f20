package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Utf8;
import java.util.ArrayList;
import java.util.List;

/// Whether each of a list of values travels as text or in binary. No code means text for all, and a
/// single code applies to all.
record FormatCodes(List<Boolean> binary) {
    static final FormatCodes TEXT = new FormatCodes(List.of());
    private static final FormatCodes BINARY = new FormatCodes(List.of(true));

    /// For a result whose format the client cannot choose.
    static FormatCodes preferredBy(PreparedStatement statement) {
        return statement.prefersBinary() ? BINARY : TEXT;
    }

    static FormatCodes read(MessageBody body) {
        List<Boolean> binary = new ArrayList<>();
        for (int left = body.u16(); left > 0; left--) {
            int code = body.u16();
            if (code > 1)
                throw new SqlException(
                        SqlState.INVALID_PARAMETER_VALUE, "unsupported format code: " + code);
            binary.add(code == 1);
        }
        return new FormatCodes(binary);
    }

    /// Checks that the codes fit `count` values, which the message calls `what`.
    void checkCount(int count, String what) {
        if (isPerValue() && binary.size() != count)
            throw MessageBody.violation(
                    "bind message has " + binary.size() + " formats for " + count + " " + what);
    }

    boolean isPerValue() {
        return binary.size() > 1;
    }

    boolean isBinary(int index) {
        return !binary.isEmpty() && binary.get(binary.size() == 1 ? 0 : index);
    }

    Bytes encode(
            int index, SqlType type, Object value, TypeContext context, ClientEncoding encoding) {
        Bytes utf8 =
                isBinary(index)
                        ? BinaryFormat.encode(type, value, context)
                        : TextFormat.encode(type, value, context);
        return encoding.fromUtf8(utf8, type, isBinary(index));
    }

    Object decode(int index, SqlType type, Bytes value, TypeContext context) {
        return isBinary(index)
                ? BinaryFormat.decode(type, value, context)
                : TextFormat.parse(type, Utf8.decode(value), context);
    }
}
