package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Converts between bytes and texts with one character for each byte, so that nothing is lost.
public final class Texts {
    /// An error repeats at most so much of what a client has sent.
    private static final int MAX_QUOTED_BYTES = 128;

    private Texts() {}

    public static String of(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    public static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// The beginning of a client's bytes, for a message.
    public static String quoted(Bytes bytes) {
        return of(bytes.slice(0, Math.min(bytes.length(), MAX_QUOTED_BYTES)));
    }

    /// A keyword in lower case. A long one is cut, and so equals no keyword.
    public static String word(Bytes bytes) {
        return quoted(bytes).toLowerCase(Locale.ROOT);
    }
}
