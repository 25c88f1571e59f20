package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import org.jspecify.annotations.Nullable;

/// A value as a record shows and compares it. The text depends on no setting, and differs for
/// different values. That of a long value is its beginning and a hash.
public final class ValueText {
    static final String NULL = "NULL";

    private static final int MAX_CHARACTERS = 200;

    private ValueText() {}

    public static String of(SqlType type, @Nullable Object element) {
        Object value = LargeValue.load(element);
        if (value == null) return NULL;
        String text = TextFormat.format(type, value, TypeContext.UTC);
        if (text.length() <= MAX_CHARACTERS)
            return type.isText() || text.equals(NULL) ? "'" + text + "'" : text;
        int end = text.offsetByCodePoints(0, MAX_CHARACTERS / 2);
        return "'" + text.substring(0, end) + "…' #" + Long.toHexString(hash(text));
    }

    /// The same for a key and for a text that holds it.
    static String unquoted(String text) {
        return text.length() > 1 && text.startsWith("'") && text.endsWith("'")
                ? text.substring(1, text.length() - 1)
                : text;
    }

    static long hash(String text) {
        return KeyHash.of(Bytes.utf8(text));
    }
}
