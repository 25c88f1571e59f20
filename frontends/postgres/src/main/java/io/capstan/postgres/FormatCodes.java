package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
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
        int count = body.u16();
        if (count == 0) return TEXT;
        if (count == 1) return readIsBinary(body) ? BINARY : TEXT;
        List<Boolean> binary = new ArrayList<>();
        for (int i = 0; i < count; i++) binary.add(readIsBinary(body));
        return new FormatCodes(binary);
    }

    private static boolean readIsBinary(MessageBody body) {
        int code = body.u16();
        if (code > 1)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "unsupported format code: " + code);
        return code == 1;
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
}
