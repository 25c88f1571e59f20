package io.capstan.console.table;

import io.capstan.console.http.RequestRefusedException;
import io.capstan.core.Bytes;
import java.util.HexFormat;

/// Bytes as people edit them: as text if a form field returns that unchanged, otherwise as `\x` and
/// hexadecimal digits.
public final class ByteText {
    private static final String HEX = "\\x";

    private ByteText() {}

    /// For a field of one line.
    public static String ofKey(Bytes key) {
        return print(key, "");
    }

    static String ofValue(Bytes value) {
        return print(value, "\n\t");
    }

    private static String print(Bytes bytes, String allowedControls) {
        String text = bytes.utf8();
        boolean plain =
                !text.startsWith(HEX)
                        && Bytes.utf8(text).equals(bytes)
                        && text.chars()
                                .allMatch(c ->
                                        !Character.isISOControl(c)
                                                || allowedControls.indexOf(c) >= 0);
        return plain ? text : HEX + bytes.hex();
    }

    static Bytes parse(String text) {
        if (!text.startsWith(HEX)) return Bytes.utf8(text);
        try {
            return Bytes.wrap(HexFormat.of().parseHex(text.substring(HEX.length())));
        } catch (IllegalArgumentException _) {
            throw RequestRefusedException.invalid(
                    "after \\x must follow pairs of hexadecimal digits; the two characters themselves are \\x5c78");
        }
    }
}
