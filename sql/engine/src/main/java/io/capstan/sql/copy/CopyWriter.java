package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends the rows of `COPY TO STDOUT` to the client, one message for each.
public final class CopyWriter {
    /// A larger row is charged to the node, and gets a buffer of its own.
    private static final int LARGE_ROW_BYTES = 1 << 20;

    private final List<ResultColumn> columns;
    private final SqlClient client;
    private final TypeContext context;
    private final RowFormat format;
    private final boolean binary;
    private WireWriter out = new WireWriter();
    private long bytesSent;

    private CopyWriter(
            CopyOptions options,
            List<ResultColumn> columns,
            SqlClient client,
            TypeContext context) {
        this.columns = columns;
        this.client = client;
        this.context = context;
        format = RowFormat.of(options);
        binary = options.format() == CopyOptions.Format.BINARY;
    }

    /// Announces the data to the client, and writes its header.
    public static CopyWriter open(
            CopyOptions options,
            List<ResultColumn> columns,
            SqlClient client,
            TypeContext context) {
        var writer = new CopyWriter(options, columns, client, context);
        client.beginCopyOut(writer.binary, columns.size());
        if (writer.binary) BinaryRowFormat.writeFileHeader(writer.out);
        if (options.header() != CopyOptions.Header.ABSENT) writer.writeHeader();
        return writer;
    }

    public void write(@Nullable Object[] row) {
        List<@Nullable Bytes> fields = new ArrayList<>(columns.size());
        long bytes = 0;
        for (int i = 0; i < columns.size(); i++) {
            Object value = row[i];
            long guess =
                    bytes
                            + (value instanceof Bytes raw
                                    ? 2L * raw.length()
                                    : value instanceof String text ? text.length() : 0);
            if (guess > LARGE_ROW_BYTES) context.reserveValue(2 * guess);
            Bytes field = value == null ? null : encode(columns.get(i).type(), value);
            fields.add(field);
            if (field != null) bytes += field.length();
            CopyInput.checkRowBytes(bytes);
        }
        if (bytes > LARGE_ROW_BYTES)
            out = new WireWriter((int) (bytes + bytes / 16)).raw(out.take());
        format.write(fields, false, out);
        send();
    }

    /// Tells the client that the data is complete.
    public void finish() {
        if (binary) {
            BinaryRowFormat.writeTrailer(out);
            send();
        }
        client.endCopyOut();
    }

    private void writeHeader() {
        List<@Nullable Bytes> names = new ArrayList<>();
        for (ResultColumn column : columns) names.add(Bytes.utf8(column.name()));
        format.write(names, true, out);
        send();
    }

    private Bytes encode(SqlType type, Object value) {
        return binary
                ? BinaryFormat.encode(type, value, context)
                : TextFormat.encode(type, value, context);
    }

    public long bytesSent() {
        return bytesSent;
    }

    private void send() {
        bytesSent += out.size();
        client.writeCopyData(out.size() > LARGE_ROW_BYTES ? out.take() : out.bytes());
        out.clear();
    }
}
