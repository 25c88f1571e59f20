package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.write.RowChange;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Describes changes of rows for a record, and compares those of a replay with the recorded ones.
final class ChangedRows {
    private ChangedRows() {}

    static ChangedRow of(StoredTable table, List<String> stamps, RowChange change) {
        TableDefinition definition = table.definition();
        @Nullable Object[] before = change.before();
        @Nullable Object[] after = change.after();
        List<Cell> cells = new ArrayList<>();
        for (int i = 0; i < definition.columns().size(); i++) {
            if (before != null && after != null && Objects.equals(before[i], after[i])) continue;
            TableColumn column = definition.columns().get(i);
            var cell =
                    new Cell(
                            column.name(),
                            before == null ? "" : ValueText.of(column.type(), before[i]),
                            after == null ? "" : ValueText.of(column.type(), after[i]),
                            stamps.contains(column.name()),
                            before == null && isUuidKey(definition, column));
            if (!cell.before().equals(cell.after())) cells.add(cell);
        }
        @Nullable Object[] found = before == null ? change.result() : before;
        return new ChangedRow(
                table.oid(),
                table.name(),
                change.operation(),
                table.keyOf(found),
                keyText(table, found),
                cells);
    }

    /// A part of a longer key refers to some other row.
    private static boolean isUuidKey(TableDefinition table, TableColumn column) {
        return column.type().base().is(SqlType.UUID)
                && table.primaryKey()
                        .filter(key -> key.columns().equals(List.of(column.number())))
                        .isPresent();
    }

    static String keyText(StoredTable table, @Nullable Object[] row) {
        TableDefinition definition = table.definition();
        var text = new StringJoiner(", ");
        for (int number : definition.primaryKey().map(IndexDefinition::columns).orElse(List.of())) {
            TableColumn column = definition.column(number);
            text.add(
                    column.name()
                            + "="
                            + ValueText.of(column.type(), row[definition.position(number)]));
        }
        return text.toString();
    }

    static long sizeBytes(ChangedRow row) {
        long bytes = 64L + row.key().length() + row.keyText().length();
        for (Cell cell : row.cells())
            bytes += 8L + cell.column().length() + cell.before().length() + cell.after().length();
        return bytes;
    }

    /// Why the replay has not done what the side did; empty if it has. [PlainValues] judges the
    /// values of updates.
    static Optional<String> difference(List<ChangedRow> recorded, List<ChangedRow> replayed) {
        Map<Bytes, Deque<ChangedRow>> left = new LinkedHashMap<>();
        for (ChangedRow row : recorded)
            left.computeIfAbsent(identity(row), _ -> new ArrayDeque<>()).add(row);
        for (ChangedRow row : replayed) {
            ChangedRow then = left.getOrDefault(identity(row), new ArrayDeque<>()).poll();
            if (then == null) return Optional.of("it would also " + action(row));
            if (row.operation() == WriteOperation.UPDATE) continue;
            for (Cell cell : row.cells())
                if (hasChanged(cell, then))
                    return Optional.of(
                            row.operation() == WriteOperation.DELETE
                                    ? SqlErrors.format(
                                            "it deleted %s, whose %s has since become %s",
                                            row.describe(), cell.column(), cell.before())
                                    : SqlErrors.format(
                                            "it would now insert %s with %s=%s, unlike on its side",
                                            row.describe(), cell.column(), cell.after()));
        }
        return left.values().stream()
                .flatMap(Deque::stream)
                .findFirst()
                .map(row -> "it would no longer " + action(row));
    }

    /// A column that the side did not know holds nothing that its user meant to delete, but also
    /// nothing that tells a change from a default.
    private static boolean hasChanged(Cell now, ChangedRow then) {
        return !now.isStamp()
                && then.cells().stream()
                        .anyMatch(cell ->
                                cell.column().equals(now.column())
                                        && !(cell.before().equals(now.before())
                                                && cell.after().equals(now.after())));
    }

    private static Bytes identity(ChangedRow row) {
        return new WireWriter().text(row.operation().name()).raw(row.key()).take();
    }

    private static String action(ChangedRow row) {
        return row.operation().name().toLowerCase(Locale.ROOT) + " " + row.describe();
    }
}
