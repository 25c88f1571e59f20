package io.capstan.transfer.read;

import io.capstan.core.Bytes;
import io.capstan.transfer.row.KeyValue;
import io.capstan.transfer.row.RowFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Rows of a key and a value. After a tab-separated key everything is the value, further tabs too.
final class PairRows implements RowReader.Rows {
    private final FieldRows rows;
    private final RowFormat form;
    private final TextEncoding encoding;
    private final Optional<ReadSettings.NullRule> nulls;
    private final boolean linesGiven;
    private boolean headerAhead;

    /// The line of the first row while it may be a title: a text alone.
    private long titleLine;

    private boolean begun;

    PairRows(FieldRows rows, RowFormat form, TextEncoding encoding, ReadSettings settings) {
        this.rows = rows;
        this.form = form;
        this.encoding = encoding;
        this.nulls = settings.nulls();
        this.linesGiven = settings.lines().isPresent();
        this.headerAhead = settings.header();
    }

    @Override
    public long line() {
        return rows.line();
    }

    @Override
    public Optional<KeyValue> next() throws IOException {
        while (true) {
            List<@Nullable String> row = rows.next();
            if (row.isEmpty()) return Optional.empty();
            if (titleLine > 0 && rows.isAfterBlank())
                throw new MalformedRow(
                        titleLine,
                        "a text alone above an empty row; if it is a title, say --lines "
                                + line()
                                + "-, and if it is a key with an empty value, --lines 1-");
            titleLine = 0;
            if (headerAhead) {
                headerAhead = false;
                continue;
            }
            check(row);
            String key = row.getFirst();
            if (key == null) throw new MalformedRow(line(), "the key is null; a row needs one");
            String value = value(row);
            if (!begun && !linesGiven && "".equals(value)) titleLine = line();
            begun = true;
            if (value == null) {
                if (RowReader.skipsNull(nulls, line())) continue;
                value = "";
            }
            return Optional.of(
                    new KeyValue(
                            Bytes.wrap(encoding.stored(key)), Bytes.wrap(encoding.stored(value))));
        }
    }

    private @Nullable String value(List<@Nullable String> row) {
        if (row.size() == 2 || form == RowFormat.CSV) return row.get(1);
        return String.join("\t", row.subList(1, row.size()));
    }

    /// Whether a CSV row is a key and a value; a spreadsheet may write empty columns behind them.
    static boolean isPair(List<@Nullable String> row) {
        return row.size() > 1 && row.stream().skip(2).allMatch(""::equals);
    }

    private void check(List<@Nullable String> row) {
        if (form == RowFormat.TAB && row.size() < 2)
            throw new MalformedRow(
                    line(),
                    "no tab; a line is KEY<TAB>VALUE. For fields in quotes that hold line ends say"
                            + " --quotes on, for text above or below the table --lines FROM-TO");
        if (form == RowFormat.TAB || isPair(row)) return;
        String found =
                row.size() == 1
                        ? "no " + FieldSyntax.name(rows.separator()) + " in the row"
                        : row.size() + " fields";
        String settled =
                row.size() == 1
                        ? "; name another separator with --separator, or leave out text above or"
                                + " below the table with --lines FROM-TO"
                        : "; if the first row names the columns, choose the one with the keys:"
                                + " --key COLUMN";
        throw new MalformedRow(line(), found + ", but a row is KEY,VALUE" + settled);
    }
}
