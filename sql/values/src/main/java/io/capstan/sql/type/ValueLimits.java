package io.capstan.sql.type;

import io.capstan.core.request.RequestLimits;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;

/// Limits on the size of one value, so that no expression can fill a node's heap. A statement that
/// exceeds one fails with 54000.
public final class ValueLimits {
    /// Characters of a text, or bytes of a `bytea`.
    public static final int MAX_LENGTH = RequestLimits.MAX_SQL_VALUE_BYTES;

    /// The stored bytes of all values of a row.
    public static final int MAX_ROW_BYTES = RequestLimits.MAX_SQL_ROW_BYTES;

    /// The estimated heap of a record, which can be a whole row of text.
    static final long MAX_RECORD_HEAP_BYTES = 2L * MAX_ROW_BYTES + (1 << 20);

    /// The estimated heap of an array. A part that is shared counts each time it occurs, because
    /// printing, comparing and storing the value visit it each time.
    public static final long MAX_HEAP_BYTES = 64 << 20;

    public static final int MAX_ARRAY_ELEMENTS = 1 << 20;
    public static final int MAX_ARRAY_DIMENSIONS = 6;

    /// Levels of records and arrays within each other.
    public static final int MAX_NESTING = 100;

    private ValueLimits() {}

    public static void checkLength(long length) {
        check(length, MAX_LENGTH, "length of a value");
    }

    /// For a text that is about to grow to this length. The node must have room for it, and for the
    /// copy that ends its building.
    public static void reserveLength(long length, TypeContext context) {
        checkLength(length);
        context.reserveValue(4 * length);
    }

    public static void checkHeap(long bytes) {
        check(bytes, MAX_HEAP_BYTES, "size of a value in bytes");
    }

    static void checkRecordHeap(long bytes) {
        check(bytes, MAX_RECORD_HEAP_BYTES, "size of a value in bytes");
    }

    public static void checkElements(long count) {
        check(count, MAX_ARRAY_ELEMENTS, "array size");
    }

    static void checkDimensions(int count) {
        check(count, MAX_ARRAY_DIMENSIONS, "number of array dimensions");
    }

    static void checkNesting(int depth) {
        check(depth, MAX_NESTING, "nesting of records");
    }

    private static void check(long actual, long limit, String what) {
        if (actual > limit)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    what + " (" + actual + ") exceeds the maximum allowed (" + limit + ")");
    }
}
