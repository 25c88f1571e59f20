package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What text and CSV share: a row is a line of delimited fields, and the line `\.` ends the data.
abstract sealed class LineFormat implements RowFormat permits TextRowFormat, CsvRowFormat {
    static final Bytes END_MARKER = Bytes.utf8("\\.");

    final CopyOptions options;
    final Bytes nullText;
    private final WireWriter field = new WireWriter();

    LineFormat(CopyOptions options) {
        this.options = options;
        nullText = Bytes.utf8(options.nullText());
    }

    /// Copies the next field as it is written, with its quotes and escapes.
    abstract void readField(CopyInput in, WireWriter written);

    abstract @Nullable Bytes decode(Bytes written, int column);

    abstract void encode(Bytes value, boolean forceQuote, WireWriter out);

    @Override
    public final @Nullable List<@Nullable Bytes> read(CopyInput in) {
        if (in.peek() == CopyInput.END) return null;
        List<@Nullable Bytes> fields = new ArrayList<>();
        do {
            Bytes written = nextField(in);
            if (fields.isEmpty() && written.equals(END_MARKER) && in.isAtLineEnd()) return null;
            fields.add(decode(written, fields.size()));
        } while (fields.size() < CopyInput.MAX_FIELDS && in.skip(options.delimiter()));
        in.skipLineEnd();
        return fields;
    }

    private Bytes nextField(CopyInput in) {
        Bytes plain =
                in.plainField(
                        options.delimiter(), this instanceof CsvRowFormat ? options.quote() : '\\');
        if (plain != null) return plain;
        field.clear();
        readField(in, field);
        return field.size() > CopyInput.CHARGE_STEP_BYTES ? field.take() : field.bytes();
    }

    final boolean isAtFieldEnd(CopyInput in) {
        return in.isAtLineEnd() || in.peek() == options.delimiter();
    }

    @Override
    public final void write(List<@Nullable Bytes> fields, boolean isHeader, WireWriter out) {
        for (int i = 0; i < fields.size(); i++) {
            if (i > 0) out.u8(options.delimiter());
            Bytes value = fields.get(i);
            if (value == null) out.raw(nullText);
            else encode(value, !isHeader && options.forceQuote().contains(i), out);
        }
        out.u8('\n');
    }
}
