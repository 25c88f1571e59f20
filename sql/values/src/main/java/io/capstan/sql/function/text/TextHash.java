package io.capstan.sql.function.text;

import io.capstan.sql.type.Lookup3;
import java.nio.charset.StandardCharsets;

/// `hashtext`, with which applications turn names into keys of advisory locks.
final class TextHash {
    private TextHash() {}

    static long of(String text) {
        return (int) Lookup3.hash(text.getBytes(StandardCharsets.UTF_8), 0);
    }
}
