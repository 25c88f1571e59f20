package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns the encoded values of a row into `COPY` data and back. A null field is NULL.
sealed interface RowFormat permits LineFormat, BinaryRowFormat {
    static RowFormat of(CopyOptions options) {
        return switch (options.format()) {
            case TEXT -> new TextRowFormat(options);
            case CSV -> new CsvRowFormat(options);
            case BINARY -> new BinaryRowFormat();
        };
    }

    /// The fields of the next row, or null at the end of the data.
    @Nullable List<@Nullable Bytes> read(CopyInput in);

    void write(List<@Nullable Bytes> fields, boolean isHeader, WireWriter out);
}
