package io.capstan.sql.type;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.time.DateTimes;
import java.util.List;

/// Relates the range types, their multirange types and the types of their bounds.
public final class RangeTypes {
    private record Family(
            TypeKind range, TypeKind multirange, SqlType element, boolean isDiscrete) {}

    private static final List<Family> BUILT_IN =
            List.of(
                    new Family(TypeKind.INT4RANGE, TypeKind.INT4MULTIRANGE, SqlType.INT4, true),
                    new Family(TypeKind.INT8RANGE, TypeKind.INT8MULTIRANGE, SqlType.INT8, true),
                    new Family(TypeKind.NUMRANGE, TypeKind.NUMMULTIRANGE, SqlType.NUMERIC, false),
                    new Family(TypeKind.TSRANGE, TypeKind.TSMULTIRANGE, SqlType.TIMESTAMP, false),
                    new Family(
                            TypeKind.TSTZRANGE,
                            TypeKind.TSTZMULTIRANGE,
                            SqlType.TIMESTAMPTZ,
                            false),
                    new Family(TypeKind.DATERANGE, TypeKind.DATEMULTIRANGE, SqlType.DATE, true));

    private RangeTypes() {}

    public static List<SqlType> builtIn() {
        return BUILT_IN.stream().map(family -> SqlType.of(family.range)).toList();
    }

    public static boolean isRange(SqlType type) {
        return type.category() == 'R' && !isMultirange(type);
    }

    public static boolean isMultirange(SqlType type) {
        return type.category() == 'R' && family(type).multirange == type.kind();
    }

    public static SqlType elementOf(SqlType type) {
        return family(type).element;
    }

    public static SqlType rangeOf(SqlType type) {
        return SqlType.of(family(type).range);
    }

    public static SqlType multirangeOf(SqlType type) {
        return SqlType.of(family(type).multirange);
    }

    /// The range between two bounds, in its canonical form.
    public static RangeSet range(SqlType type, RangeBound from, RangeBound to) {
        Family family = family(type);
        SqlType element = family.element;
        if (from.value() != null
                && to.value() != null
                && Values.compare(element, from.value(), to.value()) > 0)
            throw new SqlException(
                    SqlState.DATA_EXCEPTION,
                    "range lower bound must be less than or equal to range upper bound");
        if (from.compare(element, to) > 0) return new RangeSet(element, List.of());
        Range range =
                family.isDiscrete
                        ? new Range(halfOpen(element, from), halfOpen(element, to))
                        : new Range(from, to);
        return new RangeSet(
                element,
                range.lower().compare(element, range.upper()) > 0 ? List.of() : List.of(range));
    }

    private static RangeBound halfOpen(SqlType element, RangeBound bound) {
        if (!(bound.value() instanceof Long value) || bound.isInclusive() == bound.isLower())
            return bound;
        if (element.is(SqlType.DATE))
            return DateTimes.isFinite(value)
                    ? new RangeBound(
                            DateTimes.checkDate(value + 1), bound.isLower(), bound.isLower())
                    : bound;
        if (value == (element.is(SqlType.INT4) ? Integer.MAX_VALUE : Long.MAX_VALUE))
            throw new SqlException(
                    SqlState.NUMERIC_VALUE_OUT_OF_RANGE, element.displayName() + " out of range");
        return new RangeBound(value + 1, bound.isLower(), bound.isLower());
    }

    private static Family family(SqlType type) {
        for (Family family : BUILT_IN) {
            if (family.range == type.kind() || family.multirange == type.kind()) return family;
        }
        throw Invariant.violation("%s is no range type", type);
    }
}
