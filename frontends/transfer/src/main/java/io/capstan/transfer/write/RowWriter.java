package io.capstan.transfer.write;

import io.capstan.core.Bytes;
import io.capstan.json.JsonOutput;
import io.capstan.transfer.row.QuoteCheck;
import io.capstan.transfer.row.RowFormat;
import io.capstan.transfer.row.RowJson;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;

/// Writes rows one after another, in a form that [RowReader] reads back to the same bytes.
///
/// Keys and values need not be text: JSON has base64 for them, and the other forms hold their bytes
/// as they are. `key<TAB>value` has no escapes, on purpose: what people have in such files is taken
/// as it stands. So it cannot hold a line end, nor a tab in a key; such a row is an
/// [UnrepresentableRow].
public final class RowWriter {
    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private final OutputStream out;
    private final RowFormat form;
    private final char separator;
    private final JsonGenerator json;
    private final QuoteCheck quoteCheck = new QuoteCheck();
    private final Optional<ColumnWriter> columns;
    private boolean binary;
    private boolean quotes;

    public RowWriter(OutputStream out, RowFormat form) {
        this(out, form, ',', Optional.empty());
    }

    /// `keyColumn`: values are written as the columns beside it; empty: as they are.
    private RowWriter(
            OutputStream out, RowFormat form, char separator, Optional<String> keyColumn) {
        this.out = out;
        this.form = form;
        this.separator = separator;
        this.json = JsonOutput.ROWS.to(out);
        this.columns = keyColumn.map(key -> new ColumnWriter(this::fields, key));
    }

    /// Writes what comes before the first row.
    public static RowWriter begin(OutputStream out, WriteSettings settings) throws IOException {
        if (settings.byteOrderMark()) out.write(BYTE_ORDER_MARK);
        if (settings.value().isEmpty())
            return new RowWriter(out, settings.format(), settings.separator(), settings.key());
        RowWriter rows =
                new RowWriter(out, settings.format(), settings.separator(), Optional.empty());
        rows.write(Bytes.utf8(settings.key().orElseThrow()), Bytes.utf8(settings.value().get()));
        return rows;
    }

    public void write(Bytes key, Bytes value) throws IOException {
        switch (form) {
            case TAB -> tab(key, value);
            case CSV -> {
                if (columns.isPresent()) columns.get().write(key, value);
                else fields(List.of(key, value));
            }
            case JSON -> object(key, value);
        }
        if (form != RowFormat.JSON) binary |= !RowJson.isText(key) || !RowJson.isText(value);
    }

    /// The options that `import` needs to read the rows written so far to the same bytes; empty if
    /// none.
    public String importOptions() {
        List<String> options = new ArrayList<>();
        if (binary) options.add("--encoding binary");
        if (quotes) options.add("--quotes off");
        return String.join(" ", options);
    }

    private void object(Bytes key, Bytes value) throws IOException {
        try {
            RowJson.writeFields(json.writeStartObject(), key, value);
            json.writeEndObject().writeRaw('\n').flush();
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }

    private void tab(Bytes key, Bytes value) throws IOException {
        boolean fit =
                !has(key, '\t') && !has(key, '\n') && !has(value, '\n') && !endsInReturn(value);
        if (!fit)
            throw new UnrepresentableRow(
                    key,
                    "has a line end or a tab where KEY<TAB>VALUE cannot hold one; export with"
                            + " --format csv or --format json");
        if (beginsWithMark(key))
            throw new UnrepresentableRow(
                    key,
                    "begins with a byte-order mark, which KEY<TAB>VALUE cannot hold; export with"
                            + " --format csv or --format json");
        out.write(key.toArray());
        out.write('\t');
        out.write(value.toArray());
        out.write('\n');
        if (has(key, '"') || has(value, '"'))
            quotes |= quoteCheck.isAmbiguous(List.of(key.utf8(), value.utf8()));
    }

    /// A line's end may be CR LF, so a CR before it would be taken for a part of it.
    private static boolean endsInReturn(Bytes value) {
        return !value.isEmpty() && value.at(value.length() - 1) == '\r';
    }

    private static boolean beginsWithMark(Bytes key) {
        return key.length() >= BYTE_ORDER_MARK.length
                && key.slice(0, BYTE_ORDER_MARK.length).equals(Bytes.wrap(BYTE_ORDER_MARK));
    }

    /// One row of CSV.
    private void fields(List<Bytes> fields) throws IOException {
        for (int i = 0; i < fields.size(); i++) {
            if (i > 0) out.write(separator);
            field(fields.get(i));
        }
        out.write('\n');
    }

    /// RFC 4180: in quotes where it must be, with quotes inside doubled. Also in quotes is what a
    /// reader could take for another separator, a byte-order mark or a spreadsheet's `sep=`.
    private void field(Bytes bytes) throws IOException {
        boolean quoted =
                has(bytes, separator)
                        || "\",;\t|\n\r".chars().anyMatch(c -> has(bytes, (char) c))
                        || beginsWithMark(bytes)
                        || bytes.equals(Bytes.utf8("sep="));
        if (quoted) out.write('"');
        for (byte b : bytes.toArray()) {
            if (b == '"') out.write('"');
            out.write(b);
        }
        if (quoted) out.write('"');
    }

    private static boolean has(Bytes bytes, char wanted) {
        for (int i = 0; i < bytes.length(); i++) if (bytes.at(i) == wanted) return true;
        return false;
    }
}
