package io.capstan.sql.function;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.Values;
import io.capstan.sql.type.icu.IcuLocale;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the collation of a call's arguments on to all of them and to its result, and replaces the
/// functions whose result depends on it.
final class CollatedCalls {
    private static final List<String> COMPARISONS = List.of("<", "<=", "=", "<>", ">=", ">");

    private CollatedCalls() {}

    static ResolvedCall adapt(ResolvedCall call, List<SqlType> arguments) {
        return adapt(call, Collation.common(arguments));
    }

    /// Literals and parameters have no collation before their call is resolved.
    static ResolvedCall withDefault(ResolvedCall call, @Nullable Collation ofDatabase) {
        if (ofDatabase == null
                || call.argumentTypes().stream().anyMatch(type -> type.collation() != null))
            return call;
        List<SqlType> texts = call.argumentTypes().stream().filter(SqlType::isCollatable).toList();
        boolean hasName =
                (texts.isEmpty() ? List.of(call.resultType()) : texts)
                        .stream().anyMatch(type -> type.kind() == TypeKind.NAME);
        return adapt(call, hasName ? Collation.OF_NAMES : ofDatabase);
    }

    private static ResolvedCall adapt(ResolvedCall call, @Nullable Collation collation) {
        if (collation == null) return call;
        FunctionDefinition original = call.definition();
        FunctionBody body =
                call.argumentTypes().stream().anyMatch(SqlType::isText)
                                && original.body() instanceof FunctionBody.Scalar
                        ? body(call.name(), collation)
                        : null;
        return new ResolvedCall(
                body == null ? original : original.with(body),
                call.argumentTypes().stream().map(type -> type.withCollation(collation)).toList(),
                call.resultType().withCollation(collation));
    }

    private static FunctionBody.@Nullable Scalar body(String name, Collation collation) {
        if (COMPARISONS.contains(name))
            return collation.isByCodePoints()
                            || (collation.hasPlainEquality()
                                    && (name.equals("=") || name.equals("<>")))
                    ? null
                    : a -> holds(name, Values.compare(a.type(0), a.value(0), a.value(1)));
        if (name.equals("lower") || name.equals("upper") || name.equals("initcap"))
            return letterCase(name, collation);
        if (collation.isDeterministic()) return null;
        String refused =
                switch (name) {
                    case "~~", "!~~" -> "LIKE";
                    case "~~*", "!~~*" -> "ILIKE";
                    case "strpos",
                            "position",
                            "replace",
                            "split_part",
                            "starts_with",
                            "^@",
                            "string_to_array" ->
                            "substring searches";
                    default -> name.matches("!?~\\*?|regexp_\\w+") ? "regular expressions" : null;
                };
        return refused == null
                ? null
                : _ -> {
                    throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "nondeterministic collations are not supported for " + refused);
                };
    }

    static boolean holds(String operator, int order) {
        return operator.contains(order < 0 ? "<" : order == 0 ? "=" : ">");
    }

    private static FunctionBody.@Nullable Scalar letterCase(String name, Collation collation) {
        if (collation.isConflict())
            return _ -> {
                throw Collation.indeterminate(
                        "could not determine which collation to use for " + name + "() function");
            };
        IcuLocale icu = collation.icu();
        if (icu == null)
            return collation.name().equals("C") || collation.name().equals("POSIX")
                    ? a -> asciiCase(name, a.text(0))
                    : null;
        // The C library maps each letter by itself, and only Turkish has other pairs.
        if (collation.isDefault() && icu.tag().matches("(?!tr_)[a-z]+_[A-Z]+")) return null;
        return switch (name) {
            case "lower" -> a -> icu.lower(a.text(0));
            case "upper" -> a -> icu.upper(a.text(0));
            default -> a -> icu.title(a.text(0));
        };
    }

    private static String asciiCase(String name, String text) {
        char[] letters = text.toCharArray();
        boolean inWord = false;
        for (int i = 0; i < letters.length; i++) {
            boolean isAscii = letters[i] < 0x80;
            boolean upper = name.equals("upper") || (name.equals("initcap") && !inWord);
            if (isAscii)
                letters[i] =
                        upper
                                ? Character.toUpperCase(letters[i])
                                : Character.toLowerCase(letters[i]);
            inWord = isAscii && Character.isLetterOrDigit(letters[i]);
        }
        return new String(letters);
    }
}
