package io.capstan.sql.type;

import static io.capstan.sql.type.CastContext.ASSIGNMENT;
import static io.capstan.sql.type.CastContext.IMPLICIT;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.number.Floats;
import io.capstan.sql.type.number.Integers;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Casts among numbers and OIDs.
final class NumberCasts {
    /// Each of these is cast implicitly to those after it.
    private static final List<TypeKind> WIDENING =
            List.of(
                    TypeKind.INT2,
                    TypeKind.INT4,
                    TypeKind.INT8,
                    TypeKind.NUMERIC,
                    TypeKind.FLOAT4,
                    TypeKind.FLOAT8);

    private NumberCasts() {}

    static boolean isNumber(TypeKind kind) {
        return WIDENING.contains(kind);
    }

    static @Nullable Conversion find(TypeKind from, TypeKind to) {
        if (!isNumber(from)) return fromOid(from, to);
        if (!isNumber(to)) return toOid(from);
        boolean widens = WIDENING.indexOf(from) < WIDENING.indexOf(to);
        if (widens && to.representation == Representation.LONG) return Conversion.relabel(IMPLICIT);
        return Conversion.immutable(
                widens ? IMPLICIT : ASSIGNMENT, value -> convert((Number) value, from, to));
    }

    static Object convert(Number value, TypeKind from, TypeKind to) {
        return switch (to) {
            case INT2 -> Integers.checkInt2(round(value, from, to));
            case INT4 -> Integers.checkInt4(round(value, from, to));
            case INT8 -> round(value, from, to);
            case FLOAT4 -> Floats.toFloat(value);
            case FLOAT8 -> Floats.toDouble(value);
            default -> Numerics.of(value);
        };
    }

    /// A `numeric` rounds halves away from zero, a floating-point number to the even neighbour.
    private static long round(Number value, TypeKind from, TypeKind to) {
        if (value instanceof Long integer) return integer;
        if (value instanceof BigDecimal decimal) {
            BigInteger rounded = decimal.setScale(0, RoundingMode.HALF_UP).toBigInteger();
            if (rounded.bitLength() >= Long.SIZE) throw Integers.outOfRange(to.displayName);
            return rounded.longValue();
        }
        double rounded = Math.rint(value.doubleValue());
        if (from == TypeKind.NUMERIC)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot convert "
                            + (Double.isNaN(rounded) ? "NaN" : "infinity")
                            + " to "
                            + to.displayName);
        if (!(rounded >= -0x1p63 && rounded < 0x1p63)) throw Integers.outOfRange(to.displayName);
        return (long) rounded;
    }

    private static @Nullable Conversion toOid(TypeKind from) {
        return switch (from) {
            case INT2, INT4 ->
                    Conversion.immutable(IMPLICIT, value -> (Long) value & Integers.MAX_OID);
            case INT8 -> Conversion.immutable(IMPLICIT, value -> Integers.checkOid((Long) value));
            default -> null;
        };
    }

    private static @Nullable Conversion fromOid(TypeKind from, TypeKind to) {
        if (to == TypeKind.INT8) return Conversion.relabel(ASSIGNMENT);
        if (to == TypeKind.INT4)
            return Conversion.immutable(ASSIGNMENT, value -> (long) ((Long) value).intValue());
        boolean namesSameObject =
                (from == TypeKind.REGOPER && to == TypeKind.REGOPERATOR)
                        || (from == TypeKind.REGOPERATOR && to == TypeKind.REGOPER)
                        || (from == TypeKind.REGPROC && to == TypeKind.REGPROCEDURE)
                        || (from == TypeKind.REGPROCEDURE && to == TypeKind.REGPROC);
        return to == TypeKind.OID
                        || namesSameObject
                        || (from == TypeKind.OID && to.isObjectReference())
                ? Conversion.relabel(IMPLICIT)
                : null;
    }
}
