package io.capstan.sql.function.pattern;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.CurrentTextRules;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.ByteaText;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operators and functions that match patterns. All take the text first and the pattern second.
public final class PatternFunctions {
    private PatternFunctions() {}

    public static void register(FunctionRegistry registry) {
        operator(registry, "~~", a -> LikePatterns.matches(a.text(0), a.text(1), a.context()));
        operator(registry, "~~*", a -> LikePatterns.matches(lower(a, 0), lower(a, 1), a.context()));
        operator(registry, "~", a -> first(a, "").isPresent());
        operator(registry, "~*", a -> first(a, "i").isPresent());
        registry.scalar(
                "like_escape(text, text) text",
                a -> LikePatterns.withBackslashes(a.text(0), a.text(1)));
        registry.scalar(
                "similar_to_escape(text, text?) text",
                a -> LikePatterns.similarToRegex(a.text(0), a.textOr(1, "\\")));
        registry.scalar(
                "substring(text, text) text",
                a -> first(a, "").map(RegexMatch::groups).orElse(ArrayValue.EMPTY).get(1));
        registry.scalar(
                "substring(text, text, text) text",
                a ->
                        new RegexSearch(
                                        LikePatterns.similarToRegex(a.text(1), a.text(2)),
                                        new RegexFlags(
                                                "", CurrentTextRules.knowsOnlyAscii(a.call())),
                                        a.text(0),
                                        a.context())
                                .matches(0)
                                .findFirst()
                                .map(RegexMatch::groups)
                                .orElse(ArrayValue.EMPTY)
                                .get(1));
        registry.scalar(
                "regexp_instr(text, text, int4?, int4?, int4?, text?, int4?) int4",
                PatternFunctions::position);
        registry.scalar("~~(bytea, bytea) bool", PatternFunctions::isLikeBytes);
        registry.scalar("!~~(bytea, bytea) bool", a -> !isLikeBytes(a));
        registry.scalar(
                "like_escape(bytea, bytea) bytea",
                a ->
                        ByteaText.ofCharacters(
                                LikePatterns.withBackslashes(characters(a, 0), characters(a, 1))));
        FunctionRegistry texts = registry.forTypes("text", "bpchar");
        texts.scalar("~<~(T, T) bool", a -> order(a) < 0);
        texts.scalar("~<=~(T, T) bool", a -> order(a) <= 0);
        texts.scalar("~>=~(T, T) bool", a -> order(a) >= 0);
        texts.scalar("~>~(T, T) bool", a -> order(a) > 0);
        registry.scalar(
                "regexp_like(text, text, text?) bool", a -> first(a, a.textOr(2, "")).isPresent());
        registry.scalar(
                "regexp_match(text, text, text?) text[]",
                a -> first(a, a.textOr(2, "")).map(RegexMatch::groups).orElse(null));
        registry.setReturning(
                "regexp_matches(text, text, text?) text[]",
                a -> firstOrAll(a, a.textOr(2, "")).map(RegexMatch::groups).iterator());
        registry.scalar(
                "regexp_count(text, text, int4?, text?) int4",
                a -> all(a, notGlobal(a.textOr(3, "")), a.int4Or(2, 1)).count());
        registry.scalar(
                "regexp_substr(text, text, int4?, int4?, text?, int4?) text",
                PatternFunctions::substring);
        registry.scalar(
                "regexp_replace(text, text, text, text?) text",
                a -> replace(a, firstOrAll(a, a.textOr(3, ""))));
        registry.scalar(
                "regexp_replace(text, text, text, int4, int4?, text?) text",
                PatternFunctions::replaceNth);
        registry.scalar(
                "regexp_split_to_array(text, text, text?) text[]", a -> ArrayValue.of(split(a)));
        registry.setReturning(
                "regexp_split_to_table(text, text, text?) text", a -> split(a).iterator());
    }

    public static boolean matches(String text, String pattern, String flags, TypeContext context) {
        return new RegexSearch(pattern, new RegexFlags(flags), text, context)
                .matches(0)
                .findFirst()
                .isPresent();
    }

    private static void operator(
            FunctionRegistry registry, String symbol, Predicate<Arguments> matches) {
        FunctionRegistry typed = registry.forTypes("text", "bpchar", "name");
        typed.scalar(symbol + "(T, text) bool", matches::test);
        typed.scalar("!" + symbol + "(T, text) bool", a -> !matches.test(a));
    }

    private static Stream<RegexMatch> all(Arguments a, RegexFlags flags, int position) {
        int skipped = atLeast(1, position, "start") - 1;
        var search =
                new RegexSearch(
                        a.text(1),
                        new RegexFlags(flags.letters(), CurrentTextRules.knowsOnlyAscii(a.call())),
                        a.text(0),
                        a.context());
        return skipped > Texts.length(a.text(0))
                ? Stream.empty()
                : search.matches(a.text(0).offsetByCodePoints(0, skipped));
    }

    private static Optional<RegexMatch> first(Arguments a, String letters) {
        return all(a, notGlobal(letters), 1).findFirst();
    }

    private static Stream<RegexMatch> firstOrAll(Arguments a, String letters) {
        var flags = new RegexFlags(letters);
        return all(a, flags, 1).limit(flags.isGlobal() ? Long.MAX_VALUE : 1);
    }

    private static String lower(Arguments a, int index) {
        if (!CurrentTextRules.knowsOnlyAscii(a.call())) return Texts.lower(a.text(index));
        char[] letters = a.text(index).toCharArray();
        for (int i = 0; i < letters.length; i++)
            if (letters[i] < 0x80) letters[i] = Character.toLowerCase(letters[i]);
        return new String(letters);
    }

    private static int order(Arguments a) {
        return Values.compare(
                a.type(0).is(SqlType.BPCHAR) ? SqlType.BPCHAR : SqlType.TEXT,
                a.value(0),
                a.value(1));
    }

    private static boolean isLikeBytes(Arguments a) {
        return LikePatterns.matches(characters(a, 0), characters(a, 1), a.context());
    }

    private static String characters(Arguments a, int index) {
        return ByteaText.asCharacters(a.bytes(index));
    }

    private static @Nullable String substring(Arguments a) {
        return nth(a, 4).map(span -> a.text(0).substring(span.start(), span.end())).orElse(null);
    }

    private static long position(Arguments a) {
        int side = a.int4Or(4, 0);
        if (side != 0 && side != 1)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"endoption\": " + side);
        return nth(a, 5)
                .map(span -> a.text(0).codePointCount(0, side == 0 ? span.start() : span.end()) + 1)
                .orElse(0);
    }

    /// The number of the group follows the flags.
    private static Optional<RegexMatch.Span> nth(Arguments a, int flagsIndex) {
        int group = atLeast(0, a.int4Or(flagsIndex + 1, 0), "subexpr");
        return all(a, notGlobal(a.textOr(flagsIndex, "")), a.int4Or(2, 1))
                .skip(atLeast(1, a.int4Or(3, 1), "n") - 1L)
                .findFirst()
                .map(match -> match.spanOrWhole(group));
    }

    private static String replaceNth(Arguments a) {
        int n = atLeast(0, a.int4Or(4, 1), "n");
        Stream<RegexMatch> matches = all(a, new RegexFlags(a.textOr(5, "")), a.int4(3));
        return replace(a, n == 0 ? matches : matches.skip(n - 1L).limit(1));
    }

    private static String replace(Arguments a, Stream<RegexMatch> matches) {
        var out = new StringBuilder();
        int copied = 0;
        for (var iterator = matches.iterator(); iterator.hasNext(); ) {
            RegexMatch match = iterator.next();
            a.context().checkInterrupt();
            appendReplacement(out.append(a.text(0), copied, match.start()), a.text(2), match);
            ValueLimits.reserveLength(out.length(), a.context());
            copied = match.end();
        }
        return out.append(a.text(0).substring(copied)).toString();
    }

    private static void appendReplacement(StringBuilder out, String template, RegexMatch match) {
        int at = 0;
        while (at < template.length()) {
            char c = template.charAt(at++);
            char escaped = c == '\\' && at < template.length() ? template.charAt(at) : 0;
            int group = "&123456789".indexOf(escaped);
            if (group >= 0 || escaped == '\\') at++;
            if (group >= 0) out.append(Objects.requireNonNullElse(match.group(group), ""));
            else out.append(c);
            ValueLimits.checkLength(out.length());
        }
    }

    /// An empty match does not split at either end of the text or right after another match.
    private static List<String> split(Arguments a) {
        String text = a.text(0);
        var pieces = new ArrayList<String>();
        int from = 0;
        for (var matches = all(a, notGlobal(a.textOr(2, "")), 1).iterator(); matches.hasNext(); ) {
            RegexMatch match = matches.next();
            if (match.start() == text.length() || match.end() == from) continue;
            pieces.add(text.substring(from, match.start()));
            ValueLimits.checkElements(pieces.size());
            from = match.end();
        }
        pieces.add(text.substring(from));
        return pieces;
    }

    private static RegexFlags notGlobal(String letters) {
        var flags = new RegexFlags(letters);
        if (flags.isGlobal())
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "only regexp_matches() and regexp_replace() support the \"global\" option");
        return flags;
    }

    private static int atLeast(int min, int value, String parameter) {
        if (value < min)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid value for parameter \"" + parameter + "\": " + value);
        return value;
    }
}
