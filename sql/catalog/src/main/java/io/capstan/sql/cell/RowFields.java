package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.ValueEncoding;
import org.jspecify.annotations.Nullable;

/// The encoded values of a row, by the numbers of their columns.
final class RowFields {
    private final @Nullable Bytes[] byNumber;

    private RowFields(TableDefinition table) {
        byNumber = new Bytes[table.lastColumnNumber() + 1];
    }

    static RowFields of(TableDefinition table, Bytes row) {
        var fields = new RowFields(table);
        var in = new WireReader(row.slice(1, row.length()));
        while (in.remaining() > 0) {
            int number = in.varintAsInt();
            int start = row.length() - in.remaining();
            ValueEncoding.skip(in);
            if (number < fields.byNumber.length)
                fields.byNumber[number] = row.slice(start, row.length() - in.remaining());
        }
        return fields;
    }

    /// False for a column that is younger than the row.
    boolean has(TableColumn column) {
        return byNumber[column.number()] != null;
    }

    Bytes encoded(TableColumn column) {
        Bytes field = byNumber[column.number()];
        return field == null ? encode(column.type(), column.missingValue()) : field;
    }

    @Nullable Object value(TableColumn column) {
        return decode(column.type(), encoded(column));
    }

    static Bytes encode(SqlType type, @Nullable Object value) {
        var out = new WireWriter(16);
        ValueEncoding.write(out, type, value);
        return out.take();
    }

    static @Nullable Object decode(SqlType type, Bytes field) {
        return ValueEncoding.read(new WireReader(field), type);
    }
}
