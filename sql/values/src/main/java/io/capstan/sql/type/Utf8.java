package io.capstan.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.HexFormat;

/// Decodes text from clients. SQL text is valid UTF-8 and never contains a zero byte.
public final class Utf8 {
    private Utf8() {}

    public static String decode(Bytes bytes) {
        String text = bytes.utf8();
        if (text.indexOf(0) >= 0) throw invalid((byte) 0);
        if (text.indexOf(0xfffd) < 0) return text;
        // The replacement character is either the client's or the decoder's.
        int mismatch = Arrays.mismatch(bytes.toArray(), text.getBytes(UTF_8));
        if (mismatch >= 0) throw invalid(bytes.at(Math.min(mismatch, bytes.length() - 1)));
        return text;
    }

    private static SqlException invalid(byte first) {
        return new SqlException(
                SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"UTF8\": 0x"
                        + HexFormat.of().toHexDigits(first));
    }
}
