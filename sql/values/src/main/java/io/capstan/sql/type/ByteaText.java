package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// The two spellings of bytes: hexadecimal digits, and text with octal escapes.
public final class ByteaText {
    private static final Pattern OCTAL = Pattern.compile("[0-3][0-7]{2}");

    private ByteaText() {}

    /// One character for each byte, so that functions of text can work on the bytes.
    public static String asCharacters(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    public static Bytes ofCharacters(String characters) {
        return Bytes.wrap(characters.getBytes(StandardCharsets.ISO_8859_1));
    }

    static Bytes parse(String text) {
        Bytes value = text.startsWith("\\x") ? parseHex(text, 2) : parseEscaped(text);
        ValueLimits.checkLength(value.length());
        return value;
    }

    /// The UTF-8 of the hexadecimal spelling, without a text in between.
    static Bytes formatHex(Bytes value) {
        byte[] out = new byte[2 + 2 * value.length()];
        out[0] = '\\';
        out[1] = 'x';
        for (int i = 0; i < value.length(); i++) {
            out[2 + 2 * i] = (byte) HexFormat.of().toHighHexDigit(value.at(i));
            out[3 + 2 * i] = (byte) HexFormat.of().toLowHexDigit(value.at(i));
        }
        return Bytes.wrap(out);
    }

    public static Bytes parseHex(String text) {
        return parseHex(text, 0);
    }

    private static Bytes parseHex(String text, int from) {
        var out = new WireWriter(text.length() / 2);
        int at = from;
        while (at < text.length()) {
            if (Texts.isSpace(text.charAt(at))) {
                at++;
            } else {
                out.u8(hexDigit(text, at) * 16 + hexDigit(text, at + 1));
                at += 2;
            }
        }
        return out.take();
    }

    public static Bytes parseEscaped(String text) {
        var out = new WireWriter();
        int from = 0;
        for (int at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', from)) {
            out.raw(Bytes.utf8(text.substring(from, at)));
            if (text.startsWith("\\", at + 1)) {
                out.u8('\\');
                from = at + 2;
            } else if (OCTAL.matcher(text).region(at + 1, text.length()).lookingAt()) {
                from = at + 4;
                out.u8(Integer.parseInt(text, at + 1, from, 8));
            } else {
                throw new SqlException(
                        SqlState.INVALID_TEXT_REPRESENTATION,
                        "invalid input syntax for type bytea");
            }
        }
        return out.raw(Bytes.utf8(text.substring(from))).take();
    }

    public static String formatEscaped(Bytes bytes) {
        var out = new StringBuilder();
        for (byte next : bytes.toArray()) {
            if (next == '\\') out.append("\\\\");
            else if (next > 0) out.append((char) next);
            else out.append('\\').append(next == 0 ? "000" : Integer.toOctalString(next & 0xff));
        }
        return out.toString();
    }

    private static int hexDigit(String text, int at) {
        if (at == text.length())
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid hexadecimal data: odd number of digits");
        int digit = text.codePointAt(at);
        if (!HexFormat.isHexDigit(digit))
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid hexadecimal digit: \"" + Character.toString(digit) + "\"");
        return HexFormat.fromHexDigit(digit);
    }
}
