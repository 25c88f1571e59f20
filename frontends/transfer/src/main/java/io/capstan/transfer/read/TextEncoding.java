package io.capstan.transfer.read;

import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.HexFormat;
import java.util.Optional;

/// How the bytes of an input become text, and how that text is stored.
///
/// Text is stored as UTF-8. [#BINARY] is the exception: each byte is one character, and is stored
/// as it was, so that keys and values need not be text.
public record TextEncoding(Charset charset, boolean binary) {
    static final TextEncoding UTF_8 = new TextEncoding(StandardCharsets.UTF_8, false);
    static final TextEncoding BINARY = new TextEncoding(StandardCharsets.ISO_8859_1, true);

    /// The bytes that some programs put before a text, longest first: UTF-32 and UTF-16 begin
    /// alike.
    private enum Mark {
        UTF_32_LE("UTF-32LE", "fffe0000"),
        UTF_8("UTF-8", "efbbbf"),
        UTF_16_LE("UTF-16LE", "fffe"),
        UTF_16_BE("UTF-16BE", "feff");

        private final Charset charset;
        private final String hex;

        Mark(String charset, String hex) {
            this.charset = Charset.forName(charset);
            this.hex = hex;
        }

        int length() {
            return hex.length() / 2;
        }

        boolean begins(byte[] text, int textLength) {
            return textLength >= length()
                    && HexFormat.of().formatHex(text, 0, length()).equals(hex);
        }
    }

    /// The longest byte-order mark.
    static final int MAX_MARK_BYTES = 4;

    /// An encoding that the input itself names by a byte-order mark of so many bytes.
    record Marked(TextEncoding encoding, int bytes) {}

    /// `binary`, or a name that Java knows; empty for any other.
    public static Optional<TextEncoding> named(String name) {
        if (name.equalsIgnoreCase("binary")) return Optional.of(BINARY);
        try {
            return Optional.of(new TextEncoding(Charset.forName(name), false));
        } catch (IllegalCharsetNameException | UnsupportedCharsetException e) {
            return Optional.empty();
        }
    }

    static Optional<Marked> marked(byte[] beginning, int length) {
        for (Mark mark : Mark.values())
            if (mark.begins(beginning, length))
                return Optional.of(
                        new Marked(new TextEncoding(mark.charset, false), mark.length()));
        return Optional.empty();
    }

    /// Whether an input with this mark may be read in this encoding: UTF-16 leaves the order of
    /// bytes to the mark.
    boolean agreesWith(TextEncoding marked) {
        return charset.equals(marked.charset) || marked.name().startsWith(name());
    }

    /// What `--encoding` takes.
    String name() {
        return binary ? "binary" : charset.name();
    }

    byte[] stored(String text) {
        return text.getBytes(binary ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
    }
}
