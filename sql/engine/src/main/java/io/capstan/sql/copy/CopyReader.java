package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Utf8;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the rows of `COPY FROM STDIN` from the client. Errors name the line and the column.
public final class CopyReader {
    private final String table;
    private final List<ResultColumn> columns;
    private final TypeContext context;
    private final CopyInput in;
    private final RowFormat format;
    private final boolean binary;
    private long line;

    private CopyReader(
            CopyOptions options,
            String table,
            List<ResultColumn> columns,
            SqlClient client,
            TypeContext context) {
        this.table = table;
        this.columns = columns;
        this.context = context;
        in = new CopyInput(client, context);
        format = RowFormat.of(options);
        binary = options.format() == CopyOptions.Format.BINARY;
    }

    /// Asks the client for the data, and reads its header.
    public static CopyReader open(
            CopyOptions options,
            String table,
            List<ResultColumn> columns,
            SqlClient client,
            TypeContext context) {
        var reader = new CopyReader(options, table, columns, client, context);
        client.beginCopyIn(reader.binary, columns.size());
        if (reader.binary) BinaryRowFormat.readFileHeader(reader.in);
        if (options.header() != CopyOptions.Header.ABSENT) reader.readHeader(options.header());
        return reader;
    }

    /// The values of the next row, or null once the client has ended the data.
    public @Nullable Object @Nullable [] next() {
        context.checkInterrupt();
        List<@Nullable Bytes> fields = readFields();
        if (fields == null) return null;
        checkCount(fields);
        @Nullable Object[] row = new Object[columns.size()];
        for (int i = 0; i < row.length; i++) {
            Bytes field = fields.get(i);
            if (field != null) row[i] = decode(columns.get(i), field);
        }
        return row;
    }

    public long bytesRead() {
        return in.bytesRead();
    }

    /// Where the last row came from, as the context of an error.
    public String location() {
        return "COPY " + table + ", line " + line;
    }

    private void readHeader(CopyOptions.Header header) {
        List<@Nullable Bytes> names = readFields();
        if (names == null || header != CopyOptions.Header.MATCH) return;
        checkCount(names);
        for (int i = 0; i < columns.size(); i++) {
            String found = Objects.requireNonNullElse(names.get(i), Bytes.EMPTY).utf8();
            String expected = columns.get(i).name();
            if (!found.equals(expected))
                throw malformed(
                        "column name mismatch in header line field "
                                + (i + 1)
                                + ": got \""
                                + found
                                + "\", expected \""
                                + expected
                                + "\"");
        }
    }

    private @Nullable List<@Nullable Bytes> readFields() {
        line++;
        in.beginRow();
        try {
            List<@Nullable Bytes> fields = format.read(in);
            if (fields == null) in.skipRest();
            return fields;
        } catch (SqlException error) {
            throw error.withContext(location());
        }
    }

    private void checkCount(List<@Nullable Bytes> fields) {
        // The empty line of a table without columns reads as one empty field.
        if (columns.isEmpty()
                && fields.size() == 1
                && Objects.requireNonNullElse(fields.getFirst(), Bytes.EMPTY).equals(Bytes.EMPTY))
            return;
        if (fields.size() > columns.size())
            throw malformed("extra data after last expected column");
        if (fields.size() < columns.size())
            throw malformed(
                    "missing data for column \"" + columns.get(fields.size()).name() + "\"");
    }

    private Object decode(ResultColumn column, Bytes field) {
        try {
            return binary
                    ? BinaryFormat.decode(column.type(), field, context)
                    : TextFormat.parse(column.type(), Utf8.decode(field), context);
        } catch (SqlException error) {
            throw error.withContext(location() + ", column " + column.name());
        }
    }

    private SqlException malformed(String message) {
        return CopyInput.malformed(message).withContext(location());
    }
}
