package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Utf8;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one message in order. A field that does not fit is the error 08P01.
final class MessageBody {
    private final Bytes bytes;
    private final ClientEncoding encoding;
    private int position;

    MessageBody(Bytes bytes, ClientEncoding encoding) {
        this.bytes = bytes;
        this.encoding = encoding;
    }

    static SqlException violation(String message) {
        return new SqlException(SqlState.PROTOCOL_VIOLATION, message);
    }

    int length() {
        return bytes.length();
    }

    int u8() {
        return bytes.at(advance(1)) & 0xff;
    }

    int u16() {
        return (u8() << 8) | u8();
    }

    int i32() {
        return bytes.intAt(advance(Integer.BYTES));
    }

    /// A value that follows its length. The length -1 stands for NULL.
    @Nullable Bytes value() {
        int length = i32();
        if (length == -1) return null;
        int start = advance(length);
        return bytes.slice(start, position);
    }

    /// The same, with its text in UTF-8.
    @Nullable Bytes value(SqlType type, boolean binary) {
        Bytes value = value();
        return value != null && encoding.converts(type, binary) ? encoding.toUtf8(value) : value;
    }

    /// A string that ends with a zero byte.
    String text() {
        int start = position;
        while (position < bytes.length() && bytes.at(position) != 0) position++;
        if (position == bytes.length()) throw violation("invalid string in message");
        int end = position++;
        return start == end ? "" : Utf8.decode(encoding.toUtf8(bytes.slice(start, end)));
    }

    Bytes rest() {
        return bytes.slice(advance(bytes.length() - position), bytes.length());
    }

    void expectEnd() {
        if (position != bytes.length()) throw violation("invalid message format");
    }

    private int advance(int count) {
        if (count < 0 || count > bytes.length() - position)
            throw violation("insufficient data left in message");
        position += count;
        return position - count;
    }
}
