package io.capstan.sql.type;

import org.jspecify.annotations.Nullable;

/// One end of a [Range]. Without a value, the range is unbounded on that side.
public record RangeBound(@Nullable Object value, boolean isInclusive, boolean isLower) {
    public RangeBound {
        isInclusive &= value != null;
    }

    /// The bound at which the values beyond this one begin.
    RangeBound opposite() {
        return new RangeBound(value, !isInclusive, !isLower);
    }

    /// Where the bound lies relative to its value, or to all values if it has none: -1, 0 or 1.
    int shift() {
        if (value == null) return isLower ? -1 : 1;
        if (isInclusive) return 0;
        return isLower ? 1 : -1;
    }

    public int compare(SqlType element, RangeBound other) {
        if (value == null || other.value == null)
            return Integer.compare(
                    value == null ? shift() : 0, other.value == null ? other.shift() : 0);
        int order = Values.compare(element, value, other.value);
        return order != 0 ? order : Integer.compare(shift(), other.shift());
    }

    /// Whether no value lies between this upper bound and a lower one, nor in both ranges.
    public boolean touches(SqlType element, RangeBound lower) {
        return value != null && opposite().compare(element, lower) == 0;
    }
}
