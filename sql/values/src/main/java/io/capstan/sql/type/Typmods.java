package io.capstan.sql.type;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Numerics;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.Interval;
import io.capstan.sql.type.time.IntervalFields;
import java.math.BigDecimal;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/// Type modifiers, such as the 10 and 2 of `numeric(10,2)`: packs them into one number the way that
/// PostgreSQL's clients unpack them, and fits values to them.
final class Typmods {
    /// Added to lengths and numeric precisions.
    private static final int OFFSET = 4;

    private static final int MAX_CHARACTERS = 10 << 20;
    private static final int MAX_PRECISION = 1000;
    private static final int MAX_FRACTION_DIGITS = 6;
    private static final int LOW_HALF = 0xffff;
    private static final int SCALE_BITS = 11;

    /// The usual paddings, by their length.
    private static final List<String> SPACES =
            IntStream.range(0, 128).mapToObj(" "::repeat).toList();

    private Typmods() {}

    static int encode(TypeKind kind, List<Integer> modifiers) {
        boolean hasSecond = modifiers.size() > 1;
        int first = modifiers.getFirst();
        int typmod =
                switch (kind) {
                    case VARCHAR -> encodeLength("varchar", first);
                    case BPCHAR -> encodeLength("char", first);
                    case NUMERIC -> encodeNumeric(first, hasSecond ? modifiers.get(1) : 0);
                    case TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ -> fractionDigits(first);
                    case INTERVAL ->
                            IntervalFields.ofMask(first).mask() << 16
                                    | (hasSecond ? fractionDigits(modifiers.get(1)) : LOW_HALF);
                    default -> encodeByHandler(kind, first);
                };
        if (modifiers.size() > (kind == TypeKind.NUMERIC || kind == TypeKind.INTERVAL ? 2 : 1))
            throw invalid("invalid type modifier");
        return typmod;
    }

    private static int encodeByHandler(TypeKind kind, int modifier) {
        return (kind.hasHandler() ? kind.handler().typmod(modifier) : OptionalInt.empty())
                .orElseThrow(() ->
                        SqlErrors.of(
                                SqlState.SYNTAX_ERROR,
                                "type modifier is not allowed for type \"%s\"",
                                kind.typeName));
    }

    /// Whether fitting a value to it takes no more memory than for a modifier that SQL can name.
    static boolean isHarmless(TypeKind kind, int typmod) {
        if (kind == TypeKind.BIT) return typmod <= BitString.MAX_LENGTH;
        return kind != TypeKind.BPCHAR || typmod - OFFSET <= MAX_CHARACTERS;
    }

    static String format(TypeKind kind, int typmod) {
        if (typmod < 0 && kind == TypeKind.BIT) return "\"bit\"";
        if (typmod < 0) return kind == TypeKind.BPCHAR ? kind.typeName : kind.displayName;
        return switch (kind) {
            case VARCHAR, BPCHAR -> kind.displayName + "(" + (typmod - OFFSET) + ")";
            case NUMERIC -> "numeric(" + precision(typmod) + "," + scale(typmod) + ")";
            case BIT, VARBIT, VECTOR, HALFVEC, SPARSEVEC -> kind.displayName + "(" + typmod + ")";
            case TIME, TIMETZ, TIMESTAMP, TIMESTAMPTZ ->
                    kind.displayName.replace(" with", "(" + typmod + ") with");
            case INTERVAL ->
                    "interval"
                            + intervalFields(typmod).suffix()
                            + ((typmod & LOW_HALF) == LOW_HALF
                                    ? ""
                                    : "(" + (typmod & LOW_HALF) + ")");
            default -> kind.displayName;
        };
    }

    /// Rounds or pads the value. Only an explicit cast may cut characters off.
    static Object apply(SqlType type, Object value, boolean explicit) {
        if (type.domain() != null)
            return type.isArray()
                    ? ((ArrayValue) value).map(element -> apply(type.element(), element, explicit))
                    : apply(type.base(), value, explicit);
        int typmod = type.typmod();
        if (typmod < 0) return value;
        if (type.isArray())
            return ((ArrayValue) value).map(element -> apply(type.element(), element, explicit));
        return switch (type.kind()) {
            case VARCHAR, BPCHAR -> fitText(type, (String) value, explicit);
            case NUMERIC -> Numerics.fit((Number) value, precision(typmod), scale(typmod));
            case TIME, TIMESTAMP, TIMESTAMPTZ -> DateTimes.roundMicros((Long) value, typmod);
            case INTERVAL ->
                    intervalFields(typmod)
                            .fit(
                                    (Interval) value,
                                    Math.min(typmod & LOW_HALF, MAX_FRACTION_DIGITS));
            default ->
                    type.kind().hasHandler()
                            ? type.kind().handler().fit(type, value, explicit)
                            : value;
        };
    }

    static IntervalFields intervalFields(int typmod) {
        return typmod < 0 ? IntervalFields.ALL : IntervalFields.ofMask(typmod >> 16);
    }

    private static String fitText(SqlType type, String text, boolean explicit) {
        int limit = type.typmod() - OFFSET;
        int length = Texts.length(text);
        if (length == limit) return text;
        if (length < limit)
            return type.kind() == TypeKind.BPCHAR ? text.concat(spaces(limit - length)) : text;
        if (!explicit && Texts.length(Texts.unpad(text)) > limit)
            throw new SqlException(
                    SqlState.STRING_DATA_RIGHT_TRUNCATION,
                    "value too long for type " + type.format());
        return Texts.slice(text, 0, limit);
    }

    private static String spaces(int count) {
        return count < SPACES.size() ? SPACES.get(count) : " ".repeat(count);
    }

    private static int encodeLength(String name, int length) {
        if (length < 1) throw invalid("length for type " + name + " must be at least 1");
        if (length > MAX_CHARACTERS)
            throw invalid("length for type " + name + " cannot exceed " + MAX_CHARACTERS);
        return length + OFFSET;
    }

    private static int encodeNumeric(int precision, int scale) {
        if (precision < 1 || precision > MAX_PRECISION)
            throw invalid(
                    "NUMERIC precision " + precision + " must be between 1 and " + MAX_PRECISION);
        if (scale < -MAX_PRECISION || scale > MAX_PRECISION)
            throw invalid(
                    "NUMERIC scale "
                            + scale
                            + " must be between "
                            + -MAX_PRECISION
                            + " and "
                            + MAX_PRECISION);
        return ((precision << 16) | (scale & ((1 << SCALE_BITS) - 1))) + OFFSET;
    }

    static BigDecimal clamp(int typmod, BigDecimal number) {
        BigDecimal end =
                BigDecimal.TEN
                        .pow(precision(typmod))
                        .subtract(BigDecimal.ONE)
                        .movePointLeft(scale(typmod));
        return number.min(end).max(end.negate());
    }

    private static int precision(int typmod) {
        return (typmod - OFFSET) >> 16;
    }

    static int scale(int typmod) {
        int otherBits = Integer.SIZE - SCALE_BITS;
        return ((typmod - OFFSET) << otherBits) >> otherBits;
    }

    private static int fractionDigits(int digits) {
        if (digits < 0) throw invalid("precision must not be negative");
        return Math.min(digits, MAX_FRACTION_DIGITS);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
