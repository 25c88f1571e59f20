package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A value as a record shows and compares it. The text depends on no setting, and differs for
/// different values. That of a long value is its beginning and a hash.
public final class ValueText {
    static final String NULL = "NULL";

    private static final int MAX_CHARACTERS = 200;

    private static final String CUT = "…' #";

    /// A UUID, or a whole number that is no part of a word or a fraction.
    private static final Pattern KEY =
            Pattern.compile(
                    "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|(?<!\\w|\\d\\.)-?\\d++(?!\\w|\\.\\d)");

    private ValueText() {}

    public static String of(SqlType type, @Nullable Object element) {
        Object value = LargeValue.load(element);
        if (value == null) return NULL;
        String text = TextFormat.format(type, value, TypeContext.UTC);
        if (text.length() <= MAX_CHARACTERS)
            return type.isText() || text.equals(NULL) ? "'" + text + "'" : text;
        int end = text.offsetByCodePoints(0, MAX_CHARACTERS / 2);
        return "'" + text.substring(0, end) + CUT + Long.toHexString(hash(text));
    }

    /// The same for a key and for a text that holds it.
    static String unquoted(String text) {
        return text.length() > 1 && text.startsWith("'") && text.endsWith("'")
                ? text.substring(1, text.length() - 1)
                : text;
    }

    static boolean isShortened(String text) {
        return text.contains(CUT);
    }

    /// What may be generated keys inside a text, such as `144000` in `{"order": 144000}`.
    static Stream<String> keysIn(String text) {
        return KEY.matcher(text).results().map(MatchResult::group);
    }

    static long hash(String text) {
        return KeyHash.of(Bytes.utf8(text));
    }
}
