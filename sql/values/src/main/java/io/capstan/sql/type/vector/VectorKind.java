package io.capstan.sql.type.vector;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import java.util.Locale;

/// The three types of vectors, and what each allows as its dimensions and elements. Applications
/// match pgvector's errors, so these have its SQLSTATEs and messages.
public enum VectorKind {
    VECTOR(16_000),
    HALFVEC(16_000),
    SPARSEVEC(1_000_000_000);

    private final int maxDimensions;

    VectorKind(int maxDimensions) {
        this.maxDimensions = maxDimensions;
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    public int maxDimensions() {
        return maxDimensions;
    }

    public void checkDimensions(long dimensions) {
        if (dimensions < 1) throw invalid("%s must have at least 1 dimension");
        if (dimensions > maxDimensions)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "%s cannot have more than %s dimensions",
                    sqlName(),
                    maxDimensions);
    }

    public static void checkExpected(int expectedDimensions, int dimensions) {
        if (dimensions != expectedDimensions)
            throw SqlErrors.of(
                    SqlState.DATA_EXCEPTION,
                    "expected %s dimensions, not %s",
                    expectedDimensions,
                    dimensions);
    }

    /// The element that stands for the number. Throws if there is none.
    public float element(float number) {
        if (Float.isNaN(number)) throw invalid("NaN not allowed in %s");
        if (Float.isInfinite(number)) throw invalid("infinite value not allowed in %s");
        float rounded = round(number);
        if (Float.isInfinite(rounded)) throw outOfRange(Floats.format(number));
        return rounded;
    }

    float round(float number) {
        return this == HALFVEC ? Float.float16ToFloat(Float.floatToFloat16(number)) : number;
    }

    SqlException outOfRange(String number) {
        return SqlErrors.of(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                "\"%s\" is out of range for type %s",
                number,
                sqlName());
    }

    SqlException invalid(String format) {
        return SqlErrors.of(SqlState.DATA_EXCEPTION, format, sqlName());
    }
}
