package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import org.jspecify.annotations.Nullable;

/// Steps through the columns of a row in the [ColumnRowFormat]. It decodes only the values that are
/// asked for, where they lie.
final class ColumnCursor {
    /// A varint with more bits would be no column's number, and no length within a row.
    private static final int MAX_BITS = 35;

    private final Bytes row;
    private final int length;
    private int position = 1;
    private int number;

    /// 0 for NULL, and otherwise one more than the length of the content, which ends at `position`.
    private int header;

    ColumnCursor(Bytes row) {
        this.row = row;
        length = row.length();
        if (length == 0) throw malformed();
    }

    int format() {
        return row.at(0) & 0xff;
    }

    /// Moves to the next column, if there is one.
    boolean next() {
        if (position == length) return false;
        number = varint();
        header = varint();
        if (header - 1 > length - position) throw malformed();
        if (header > 0) position += header - 1;
        return true;
    }

    int number() {
        return number;
    }

    @Nullable Object value(SqlType type) {
        return header == 0
                ? null
                : ValueEncoding.decode(type, row, position - header + 1, position);
    }

    private int varint() {
        if (position == length) throw malformed();
        int first = row.at(position++);
        return first >= 0 ? first : longVarint(first);
    }

    private int longVarint(int first) {
        long value = first & 0x7f;
        for (int shift = 7; shift < MAX_BITS && position < length; shift += 7) {
            int next = row.at(position++);
            value |= (long) (next & 0x7f) << shift;
            if (next == 0 || value > Integer.MAX_VALUE) break;
            if (next > 0) return (int) value;
        }
        throw malformed();
    }

    private MalformedDataException malformed() {
        return new MalformedDataException(
                "a row of " + length + " bytes is damaged before byte " + position);
    }
}
