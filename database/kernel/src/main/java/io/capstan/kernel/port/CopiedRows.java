package io.capstan.kernel.port;

import java.util.Arrays;

/// Rows that a cursor has copied into one array, each key followed by its value. A long scan fills
/// it again and again, and so calls the store once for hundreds of rows.
///
/// Keys and values are **fields**: row `n` has the fields `2n` and `2n + 1`.
public final class CopiedRows {
    private static final int FIRST_BYTES = 1 << 10;
    private static final int FIRST_FIELDS = 64;

    private final ReusedBytes field = new ReusedBytes();
    private byte[] data = new byte[FIRST_BYTES];
    private int[] starts = new int[FIRST_FIELDS];
    private int fields;
    private int maxRows;
    private int maxBytes;

    /// It will be full with the row that reaches one of these limits.
    public void clear(int rows, int bytes) {
        fields = 0;
        maxRows = rows;
        maxBytes = bytes;
    }

    public boolean isFull() {
        return count() >= maxRows || starts[fields] >= maxBytes;
    }

    public int count() {
        return fields >> 1;
    }

    /// Adds the row on which the cursor stands.
    public void add(KvStore.Cursor cursor) {
        cursor.keyTo(field);
        addField();
        cursor.valueTo(field);
        addField();
    }

    private void addField() {
        int start = reserve(field.length());
        field.backing().slice(field.start(), field.start() + field.length()).copyTo(data, start);
    }

    /// Adds a field, which the caller then writes to [#data] at the returned position.
    public int reserve(int length) {
        int start = starts[fields++];
        int end = Math.addExact(start, length);
        if (fields == starts.length) starts = Arrays.copyOf(starts, 2 * fields);
        if (end > data.length) data = Arrays.copyOf(data, end + end / 2);
        starts[fields] = end;
        return start;
    }

    /// Valid until the next change.
    public byte[] data() {
        return data;
    }

    /// Where this field begins, and the one before it ends.
    public int start(int number) {
        return starts[number];
    }
}
