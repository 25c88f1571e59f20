package io.capstan.cli.shard;

import io.capstan.core.Bytes;
import java.util.HexFormat;
import java.util.Optional;

/// A key as one word that a terminal shows as it is: its text, or else `\x` and hexadecimal digits.
public final class KeyText {
    private static final String HEX = "\\x";

    private KeyText() {}

    public static String of(Bytes key) {
        String text = key.utf8();
        boolean plain =
                !text.startsWith(HEX)
                        && Bytes.utf8(text).equals(key)
                        && text.codePoints().noneMatch(KeyText::isInvisible);
        return plain ? text : HEX + key.hex();
    }

    /// Empty if `\x` is not followed by pairs of hexadecimal digits.
    public static Optional<Bytes> parse(String text) {
        if (!text.startsWith(HEX)) return Optional.of(Bytes.utf8(text));
        try {
            return Optional.of(Bytes.wrap(HexFormat.of().parseHex(text.substring(HEX.length()))));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static boolean isInvisible(int character) {
        return Character.isISOControl(character)
                || Character.isSpaceChar(character)
                || Character.getType(character) == Character.FORMAT;
    }
}
