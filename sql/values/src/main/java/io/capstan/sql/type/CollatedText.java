package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.icu.IcuLocale;
import org.jspecify.annotations.Nullable;

/// Orders and hashes text that is not simply compared by its code points: `citext`, which compares
/// its lower case, and text with an ICU collation. A deterministic collation breaks ties by code
/// points.
final class CollatedText {
    private CollatedText() {}

    static int compare(SqlType type, String a, String b) {
        String left = significant(type, a);
        String right = significant(type, b);
        IcuLocale icu = icu(type, "comparison");
        int order = icu == null ? 0 : icu.compare(left, right);
        return order != 0 || !isDeterministic(type) ? order : Texts.compare(left, right);
    }

    /// These bytes are stored: never change them.
    static WireWriter writeKey(WireWriter out, SqlType type, String text) {
        String significant = significant(type, text);
        IcuLocale icu = icu(type, "comparison");
        if (icu != null) out.raw(icu.sortKey(significant));
        return isDeterministic(type) ? KeyEncoding.bytes(out, Bytes.utf8(significant)) : out;
    }

    static Object hashKey(SqlType type, String text) {
        IcuLocale icu = icu(type, "hashing");
        return icu == null || isDeterministic(type)
                ? significant(type, text)
                : icu.sortKey(significant(type, text));
    }

    private static String significant(SqlType type, String text) {
        if (type.kind() == TypeKind.BPCHAR) return Texts.unpad(text);
        return type.kind() == TypeKind.CITEXT ? Texts.lower(text) : text;
    }

    private static boolean isDeterministic(SqlType type) {
        Collation collation = type.collation();
        return collation == null || collation.isDeterministic();
    }

    private static @Nullable IcuLocale icu(SqlType type, String purpose) {
        Collation collation = type.collation();
        if (collation != null && collation.isConflict())
            throw Collation.indeterminate(
                    "could not determine which collation to use for string " + purpose);
        return collation == null ? null : collation.icu();
    }
}
