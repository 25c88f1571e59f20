package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Utf8;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one message in order. A field that does not fit is the error 08P01.
final class MessageBody {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;
    private final ClientEncoding encoding;
    private int position;

    MessageBody(byte[] bytes, ClientEncoding encoding) {
        this.bytes = bytes;
        this.encoding = encoding;
    }

    static SqlException violation(String message) {
        return new SqlException(SqlState.PROTOCOL_VIOLATION, message);
    }

    int length() {
        return bytes.length;
    }

    int u8() {
        return bytes[advance(1)] & 0xff;
    }

    int u16() {
        int at = advance(Short.BYTES);
        return ((bytes[at] & 0xff) << 8) | (bytes[at + 1] & 0xff);
    }

    int i32() {
        return (int) INT.get(bytes, advance(Integer.BYTES));
    }

    /// A value that follows its length. The length -1 stands for NULL.
    @Nullable Bytes value() {
        int length = i32();
        if (length == -1) return null;
        return Bytes.wrap(bytes, advance(length), length);
    }

    /// A string that ends with a zero byte.
    String text() {
        int start = position;
        int end = start;
        while (end < bytes.length && bytes[end] != 0) end++;
        if (end == bytes.length) throw violation("invalid string in message");
        position = end + 1;
        return start == end
                ? ""
                : Utf8.decode(encoding.toUtf8(Bytes.wrap(bytes, start, end - start)));
    }

    Bytes rest() {
        int length = bytes.length - position;
        return Bytes.wrap(bytes, advance(length), length);
    }

    void expectEnd() {
        if (position != bytes.length) throw violation("invalid message format");
    }

    private int advance(int count) {
        if (count < 0 || count > bytes.length - position)
            throw violation("insufficient data left in message");
        position += count;
        return position - count;
    }

    /// The body of a message that has nothing but a string.
    String onlyText() {
        String text = text();
        expectEnd();
        return text;
    }
}
