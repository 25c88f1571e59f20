package io.capstan.transfer.read;

import io.capstan.core.Bytes;
import io.capstan.json.JsonOutput;
import io.capstan.transfer.row.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Rows of a table whose first row names its columns. One column is the key; the others are the
/// value: a JSON object of texts, in the order of the columns, or one of them alone.
final class ColumnRows implements RowReader.Rows {
    /// Rows that may stand above the one with the names.
    private static final int MAX_TITLE_ROWS = 20;

    private final FieldRows rows;
    private final ReadSettings settings;
    private final ImportDuplicateKeys repeated = new ImportDuplicateKeys();
    private final List<String> names;
    private final int key;

    /// -1: all of the others.
    private final int value;

    /// Reads up to the names of the columns.
    ColumnRows(FieldRows rows, ReadSettings settings) throws IOException {
        this.rows = rows;
        this.settings = settings;
        String wanted = settings.key().orElseThrow();
        names = header(wanted);
        key = names.indexOf(wanted);
        value = settings.value().map(this::column).orElse(-1);
    }

    @Override
    public long line() {
        return rows.line();
    }

    /// The row that names the key's column, without blanks around names and unnamed columns at its
    /// end. Above it there may be titles: rows of one text.
    private List<String> header(String wanted) throws IOException {
        List<@Nullable String> widest = List.of();
        long widestLine = 1;
        boolean titles = true;
        for (int i = 0; i <= MAX_TITLE_ROWS; i++) {
            List<@Nullable String> row = rows.next();
            if (row.isEmpty()) break;
            row.replaceAll(name -> name == null ? null : name.strip());
            if (row.contains(wanted)) {
                if (!titles)
                    throw new MalformedRow(
                            line(),
                            "the column '"
                                    + wanted
                                    + "' is named here, but rows stand above; if the table begins"
                                    + " here, say --lines "
                                    + line()
                                    + "-");
                return checked(row);
            }
            if (widest.size() < row.size()) {
                widest = row;
                widestLine = line();
            }
            titles &= filled(row) == 1;
        }
        throw new MalformedRow(widestLine, "there is no column '" + wanted + "'" + known(widest));
    }

    private static String known(List<@Nullable String> row) {
        return row.isEmpty()
                ? ""
                : "; the columns may be "
                        + String.join(", ", row.stream().map(name -> "'" + name + "'").toList())
                        + ": choose one with --key";
    }

    private List<String> checked(List<@Nullable String> row) {
        List<String> names = new ArrayList<>();
        for (String name : row) names.add(Objects.requireNonNullElse(name, ""));
        while (names.getLast().isEmpty()) names.removeLast();
        TreeSet<String> seen = new TreeSet<>();
        for (String name : names)
            if (!seen.add(name))
                throw new MalformedRow(
                        line(),
                        name.isEmpty()
                                ? "two columns have no name; name them"
                                : "two columns are named '" + name + "'; rename one of them");
        return names;
    }

    private int column(String name) {
        int column = names.indexOf(name);
        if (column < 0)
            throw new MalformedRow(
                    line(), "there is no column '" + name + "'" + known(new ArrayList<>(names)));
        return column;
    }

    private static long filled(List<@Nullable String> row) {
        return row.stream().filter(field -> !"".equals(field)).count();
    }

    @Override
    public Optional<KeyValue> next() throws IOException {
        while (true) {
            List<@Nullable String> row = rows.next();
            if (row.isEmpty()) return Optional.empty();
            if (row.equals(names)) continue; // where files were joined
            check(row);
            while (row.size() < names.size()) row.add("");
            String key = row.get(this.key);
            if (key == null) throw new MalformedRow(line(), "the key is null; a row needs one");
            String value = this.value < 0 ? object(row) : row.get(this.value);
            if (value == null) {
                if (RowReader.skipsNull(settings.nulls(), line())) continue;
                value = "";
            }
            Bytes stored = Bytes.utf8(key);
            repeated.check(stored, line());
            return Optional.of(new KeyValue(stored, Bytes.utf8(value)));
        }
    }

    private void check(List<@Nullable String> row) {
        if (row.size() < names.size() && !settings.shortRows())
            throw new MalformedRow(
                    line(),
                    fields(row)
                            + " for "
                            + names.size()
                            + " columns; say --short-rows if the last ones are empty, or --lines"
                            + " FROM-TO if the table ends before this line");
        for (int i = names.size(); i < row.size(); i++)
            if (!"".equals(row.get(i)))
                throw new MalformedRow(
                        line(),
                        fields(row)
                                + " for "
                                + names.size()
                                + " columns; put a field that holds "
                                + FieldSyntax.name(rows.separator())
                                + " in quotes");
        if (rows.isAfterBlank()
                && settings.lines().isEmpty()
                && names.size() > 1
                && filled(row) == 1)
            throw new MalformedRow(
                    line(),
                    "a single text below an empty row; if it is a note below the table, say --lines"
                            + " 1-"
                            + (line() - 1)
                            + ", and if it is a row, --lines 1-");
    }

    private static String fields(List<@Nullable String> row) {
        return row.size() == 1 ? "1 field" : row.size() + " fields";
    }

    private String object(List<@Nullable String> row) {
        return JsonOutput.ROWS.text(out -> {
            out.writeStartObject();
            for (int i = 0; i < names.size(); i++)
                if (i != key) out.writeStringProperty(names.get(i), row.get(i));
            out.writeEndObject();
        });
    }
}
