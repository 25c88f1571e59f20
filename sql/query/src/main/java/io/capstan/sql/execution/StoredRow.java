package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.ReusedBytes;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.relation.Column;
import io.capstan.sql.type.RowVersions;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the columns of a program in a stored row, without decoding any. A column is decoded when a
/// condition first needs it, and goes to the output as the bytes that it was.
final class StoredRow {
    /// A table has fewer columns, dropped ones included.
    private static final int MAX_NUMBER = Short.MAX_VALUE;

    private static final int ABSENT = -1;

    /// In the place of a content's start.
    private static final int NULL = -1;

    /// A collation makes a key at most about twelve times as long as its text.
    private static final int MAX_BYTES_WITHOUT_LONG_KEY = ShortenedKeys.HEAD_BYTES / 16;

    private final RowProgram.StoredColumn[] columns;
    private final int[] indexByNumber;
    private final int storedCount;
    private final boolean readsEntries;
    private final boolean[] isInteger;

    /// Where each value's header begins, where its content begins, and where that ends, in the
    /// backing of the row.
    private final int[] headers;

    private final int[] starts;
    private final int[] ends;
    private final RowProgramRunner.Rows rows;
    private ReusedBytes value = new ReusedBytes();

    StoredRow(
            List<RowProgram.StoredColumn> wanted,
            boolean readsEntries,
            RowProgramRunner.Rows rows) {
        this.rows = rows;
        this.readsEntries = readsEntries;
        columns = wanted.toArray(new RowProgram.StoredColumn[0]);
        int lastNumber = wanted.stream().mapToInt(RowProgram.StoredColumn::number).max().orElse(0);
        if (lastNumber > MAX_NUMBER)
            throw new MalformedDataException("there is no column " + lastNumber);
        indexByNumber = new int[lastNumber + 1];
        Arrays.fill(indexByNumber, ABSENT);
        for (int i = 0; i < columns.length; i++) indexByNumber[columns[i].number()] = i;
        storedCount = columns.length - (indexByNumber[0] == ABSENT ? 0 : 1);
        isInteger = new boolean[columns.length];
        for (int i = 0; i < columns.length; i++)
            isInteger[i] = ValueEncoding.isLong(columns[i].type());
        headers = new int[columns.length];
        starts = new int[columns.length];
        ends = new int[columns.length];
    }

    /// Moves to the next row of the table; false at the end.
    boolean next() {
        return readsEntries ? nextEntry() : nextRow();
    }

    private boolean nextEntry() {
        while (rows.next())
            if (!VersionCopy.mayBeCopy(rows.valueInPlace())
                    || !VersionCopy.isCopy(rows.key(), rows.value())) return true;
        return false;
    }

    private boolean nextRow() {
        while (rows.next()) {
            value = rows.valueInPlace();
            // Only the session can sort these. A key is a copy, and far shorter rows have no such
            // key.
            if (value.length() > MAX_BYTES_WITHOUT_LONG_KEY
                    && rows.key().length() >= ShortenedKeys.HEAD_BYTES)
                throw SqlException.unsupported("reading a long key at a shard");
            if (value.at(0) == ValueEncoding.ROW_FORMAT || isRowWithChunks(rows.value())) {
                if (columns.length > 0) findColumns();
                return true;
            }
        }
        return false;
    }

    /// False for the copy of a version row.
    private boolean isRowWithChunks(Bytes stored) {
        if (VersionCopy.isCopy(rows.key(), stored)) return false;
        if (ChunkedValue.anyIn(stored)) leaveOutChunks(stored);
        if (value.at(0) == ValueEncoding.ROW_FORMAT) return true;
        throw new MalformedDataException("a row has an unknown format");
    }

    /// Chunks may lie in other shards. A program that wants one fails, and the session then reads
    /// its part.
    private void leaveOutChunks(Bytes stored) {
        for (ChunkedValue large : ChunkedValue.allIn("", rows.key(), stored))
            if (large.column() < indexByNumber.length && indexByNumber[large.column()] != ABSENT)
                throw SqlException.unsupported("reading a large value at a shard");
        value = new ReusedBytes();
        value.set(ChunkedValue.restOf(stored));
    }

    private void findColumns() {
        Arrays.fill(headers, ABSENT);
        Bytes bytes = value.backing();
        int end = value.start() + value.length();
        int at = value.start() + 1;
        for (int left = storedCount; left > 0 && at < end; ) {
            int number = bytes.at(at++);
            if (number < 0) {
                number = varint(bytes, at - 1);
                at = afterVarint(bytes, at);
            }
            int header = at;
            int lengthAndOne = bytes.at(at++);
            if (lengthAndOne < 0) {
                lengthAndOne = varint(bytes, header);
                at = afterVarint(bytes, at);
            }
            int start = at;
            at = Math.addExact(at, Math.max(0, lengthAndOne - 1));
            int index = number < indexByNumber.length ? indexByNumber[number] : ABSENT;
            if (index == ABSENT) continue;
            headers[index] = header;
            starts[index] = lengthAndOne == 0 ? NULL : start;
            ends[index] = at;
            left--;
        }
        if (at > end) throw new MalformedDataException("a row ends within a value");
    }

    private static int varint(Bytes bytes, int at) {
        int first = bytes.at(at);
        return first >= 0 ? first : (first & 0x7f) | varint(bytes, at + 1) << 7;
    }

    private static int afterVarint(Bytes bytes, int at) {
        return bytes.at(at) >= 0 ? at + 1 : afterVarint(bytes, at + 1);
    }

    @Nullable Object decode(int index) {
        if (headers[index] == ABSENT) return absentValue(columns[index]);
        int start = starts[index];
        if (start == NULL) return null;
        if (isInteger[index]) return ValueEncoding.decodeLong(value.backing(), start, ends[index]);
        SqlType type = columns[index].type();
        if (!ValueEncoding.sharesContent(type))
            return ValueEncoding.decode(type, value.backing(), start, ends[index]);
        Bytes content = value.keep(start - value.start(), ends[index] - value.start());
        return ValueEncoding.decode(type, content, 0, content.length());
    }

    private @Nullable Object absentValue(RowProgram.StoredColumn column) {
        if (column.number() == Column.STORED_VERSION_NUMBER)
            return RowVersions.ofContent(value.keep());
        return column.number() == 0 ? rowId() : column.missingValue();
    }

    private Bytes rowId() {
        Bytes key = rows.key();
        return key.slice(StorageKeys.PREFIX_BYTES, key.length());
    }

    /// The columns that are sent, in their order.
    void copyTo(WireWriter out) {
        for (int i = 0; i < columns.length; i++) {
            if (!columns[i].isSent()) continue;
            if (headers[i] == ABSENT) ValueEncoding.write(out, columns[i].type(), decode(i));
            else out.raw(value.backing().slice(headers[i], ends[i]));
        }
    }
}
