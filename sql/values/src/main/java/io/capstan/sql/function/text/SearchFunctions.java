package io.capstan.sql.function.text;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Functions that look for one text within another.
public final class SearchFunctions {
    /// `String.indexOf` can take time in the product of both lengths and cannot be interrupted, so
    /// it is only given this many characters to look for.
    private static final int MAX_DIRECT_LENGTH = 32;

    private SearchFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar(
                "strpos(text, text) int4", a -> position(a.text(0), a.text(1), a.context()));
        registry.alias("position", "strpos");
        registry.scalar("starts_with(text, text) bool", a -> a.text(0).startsWith(a.text(1)));
        registry.alias("^@", "starts_with");
        registry.scalar("replace(text, text, text) text", SearchFunctions::replace);
        registry.scalar("split_part(text, text, int4) text", a -> part(split(a), a.int4(2)));
        registry.acceptingNulls()
                .scalar(
                        "string_to_array(text, text, text?) text[]",
                        a -> a.isNull(0) ? null : ArrayValue.of(fields(a)));
        registry.acceptingNulls()
                .setReturning("string_to_table(text, text, text?) text", a -> fields(a).iterator());
    }

    static long position(String text, String wanted, FunctionContext context) {
        int index = indexOf(text, wanted, 0, context);
        return index < 0 ? 0 : text.codePointCount(0, index) + 1L;
    }

    private static int indexOf(String text, String wanted, int from, FunctionContext context) {
        String start = wanted.substring(0, Math.min(wanted.length(), MAX_DIRECT_LENGTH));
        int index = text.indexOf(start, from);
        while (index >= 0 && !text.startsWith(wanted, index)) {
            context.checkInterrupt();
            index = text.indexOf(start, index + 1);
        }
        return index;
    }

    /// Passes on each piece of the first argument that the second ends, and returns the rest.
    private static String forEachPiece(Arguments a, Consumer<String> action) {
        String text = a.text(0);
        String separator = a.text(1);
        int from = 0;
        while (!separator.isEmpty()) {
            int end = indexOf(text, separator, from, a.context());
            if (end < 0) break;
            action.accept(text.substring(from, end));
            from = end + separator.length();
        }
        return text.substring(from);
    }

    private static String replace(Arguments a) {
        var out = new StringBuilder();
        String rest =
                forEachPiece(
                        a,
                        piece ->
                                ValueLimits.reserveLength(
                                        out.append(piece).append(a.text(2)).length(), a.context()));
        return out.append(rest).toString();
    }

    private static List<String> split(Arguments a) {
        var pieces = new ArrayList<String>();
        Consumer<String> add =
                piece -> {
                    pieces.add(piece);
                    ValueLimits.checkElements(pieces.size());
                };
        if (a.isNull(1)) a.text(0).codePoints().mapToObj(Character::toString).forEachOrdered(add);
        else add.accept(forEachPiece(a, add));
        return pieces;
    }

    private static List<@Nullable Object> fields(Arguments a) {
        var fields = new ArrayList<@Nullable Object>();
        if (a.textOr(0, "").isEmpty()) return fields;
        for (String piece : split(a))
            fields.add(a.has(2) && piece.equals(a.text(2)) ? null : piece);
        return fields;
    }

    private static String part(List<String> pieces, int position) {
        if (position == 0)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "field position must not be zero");
        int index = position > 0 ? position - 1 : pieces.size() + position;
        return index >= 0 && index < pieces.size() ? pieces.get(index) : "";
    }
}
