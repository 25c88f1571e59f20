package io.capstan.sql.function.text;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.Texts;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.number.Integers;
import java.util.BitSet;
import java.util.LinkedHashMap;

/// Measures, cuts, pads and converts text. Positions count characters from 1.
public final class TextFunctions {
    private TextFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar("length(text) int4", a -> (long) Texts.length(a.text(0)));
        registry.scalar("length(bpchar) int4", a -> (long) Texts.length(Texts.unpad(a.text(0))));
        registry.alias("char_length", "length");
        registry.alias("character_length", "length");
        registry.forTypes("text", "bpchar")
                .scalar("octet_length(T) int4", new FunctionBody.OctetLength());
        registry.scalar(
                "bit_length(text) int4", a -> (long) Byte.SIZE * Bytes.utf8(a.text(0)).length());
        registry.scalar("lower(text) text", a -> Texts.lower(a.text(0)));
        registry.scalar("upper(text) text", a -> Texts.upper(a.text(0)));
        registry.scalar("initcap(text) text", a -> capitalize(a.text(0)));
        registry.scalar(
                "reverse(text) text", a -> new StringBuilder(a.text(0)).reverse().toString());
        registry.scalar(
                "translate(text, text, text) text",
                a -> translate(a.text(0), a.text(1), a.text(2)));
        registry.scalar(
                "ascii(text) int4", a -> a.text(0).isEmpty() ? 0L : a.text(0).codePointAt(0));
        registry.scalar("chr(int4) text", a -> character(a.int4(0)));
        registry.scalar(
                "repeat(text, int4) text", a -> repeat(a, a.text(0), Math.max(0, a.int4(1))));
        registry.scalar(
                "lpad(text, int4, text?) text",
                a -> padding(a) + Texts.slice(a.text(0), 0, a.int8(1)));
        registry.scalar(
                "rpad(text, int4, text?) text",
                a -> Texts.slice(a.text(0), 0, a.int8(1)) + padding(a));
        registerCutting(registry);
    }

    private static void registerCutting(FunctionRegistry registry) {
        registry.scalar(
                "substr(text, int4, int4?) text",
                a -> Texts.slice(a.text(0), a.int8(1) - 1, substringEnd(a)));
        registry.scalar(
                "left(text, int4) text",
                a ->
                        Texts.slice(
                                a.text(0),
                                0,
                                a.int8(1) + (a.int8(1) < 0 ? Texts.length(a.text(0)) : 0)));
        registry.scalar(
                "right(text, int4) text",
                a ->
                        Texts.slice(
                                a.text(0),
                                (a.int8(1) < 0 ? 0 : Texts.length(a.text(0))) - a.int8(1),
                                Long.MAX_VALUE));
        registry.scalar(
                "overlay(text, text, int4, int4?) text",
                a ->
                        overlay(
                                a.text(0),
                                a.text(1),
                                a.int8(2) - 1,
                                a.int4Or(3, Texts.length(a.text(1)))));
        registry.scalar("ltrim(text, text?) text", a -> trimStart(a.text(0), trimmed(a)));
        registry.scalar("rtrim(text, text?) text", a -> trimEnd(a.text(0), trimmed(a)));
        registry.scalar(
                "btrim(text, text?) text",
                a -> trimEnd(trimStart(a.text(0), trimmed(a)), trimmed(a)));
    }

    static long substringEnd(Arguments a) {
        return a.has(2) ? a.int8(1) - 1 + checkLength(a.int8(2)) : Long.MAX_VALUE;
    }

    private static long checkLength(long length) {
        if (length < 0)
            throw new SqlException(
                    SqlState.SUBSTRING_ERROR, "negative substring length not allowed");
        return length;
    }

    static String overlay(String text, String replacement, long from, int length) {
        return Texts.slice(text, 0, checkLength(from))
                + replacement
                + Texts.slice(text, Integers.checkInt4(from + length + 1) - 1, Long.MAX_VALUE);
    }

    private static BitSet trimmed(Arguments a) {
        var characters = new BitSet();
        a.textOr(1, " ").codePoints().forEach(characters::set);
        return characters;
    }

    static String trimStart(String text, BitSet characters) {
        int start = 0;
        while (start < text.length() && characters.get(text.codePointAt(start)))
            start = text.offsetByCodePoints(start, 1);
        return text.substring(start);
    }

    static String trimEnd(String text, BitSet characters) {
        int end = text.length();
        while (end > 0 && characters.get(text.codePointBefore(end)))
            end = text.offsetByCodePoints(end, -1);
        return text.substring(0, end);
    }

    private static String padding(Arguments a) {
        String fill = a.textOr(2, " ");
        long missing = a.int8(1) - Texts.length(a.text(0));
        if (missing <= 0 || fill.isEmpty()) return "";
        return Texts.slice(repeat(a, fill, Math.ceilDiv(missing, Texts.length(fill))), 0, missing);
    }

    private static String repeat(Arguments a, String text, long count) {
        ValueLimits.reserveLength(text.length() * count, a.context());
        return repeat(text, count);
    }

    static String repeat(String text, long count) {
        ValueLimits.checkLength(text.length() * count);
        return text.repeat((int) count);
    }

    private static String capitalize(String text) {
        var out = new StringBuilder();
        text.codePoints()
                .forEachOrdered(c -> {
                    boolean inWord =
                            !out.isEmpty()
                                    && Character.isLetterOrDigit(out.codePointBefore(out.length()));
                    out.appendCodePoint(
                            inWord ? Character.toLowerCase(c) : Character.toUpperCase(c));
                });
        return out.toString();
    }

    private static String translate(String text, String from, String to) {
        var replacements = new LinkedHashMap<Integer, String>();
        var targets = to.codePoints().iterator();
        from.codePoints()
                .forEachOrdered(c ->
                        replacements.putIfAbsent(
                                c, targets.hasNext() ? Character.toString(targets.nextInt()) : ""));
        var out = new StringBuilder();
        text.codePoints()
                .forEachOrdered(
                        c -> out.append(replacements.getOrDefault(c, Character.toString(c))));
        return out.toString();
    }

    private static String character(int code) {
        if (code < 0)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE, "character number must be positive");
        if (code == 0
                || !Character.isValidCodePoint(code)
                || Character.getType(code) == Character.SURROGATE)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "requested character not valid for encoding: " + code);
        return Character.toString(code);
    }
}
