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
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import java.math.BigDecimal;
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
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes changes of rows for a record, and compares those of a replay with the recorded ones.
final class ChangedRows {
    private ChangedRows() {}

    /// A sentence on a row of this table.
    record Difference(String detail, int tableOid) {}

    /// A row that moves to another partition has the cells of an update where it leaves.
    ///
    /// @param isWanted by its number, whether a column needs a cell even if it stays as it is
    static ChangedRow of(
            StoredTable table, CellKinds kinds, RowChange change, IntPredicate isWanted) {
        TableDefinition definition = table.definition();
        @Nullable Object[] before = change.before();
        @Nullable Object[] after = change.after() == null ? change.movedAs() : change.after();
        List<Cell> cells = new ArrayList<>();
        for (int i = 0; i < definition.columns().size(); i++) {
            TableColumn column = definition.columns().get(i);
            if (before != null
                    && after != null
                    && Objects.equals(before[i], after[i])
                    && !isWanted.test(column.number())
                    && !kinds.numbers().containsKey(column.name())) continue;
            String old = before == null ? null : ValueText.of(column.type(), before[i]);
            String value = after == null ? null : ValueText.of(column.type(), after[i]);
            var cell =
                    new Cell(
                            column.number(),
                            column.name(),
                            old,
                            value,
                            kinds.of(column, old, value),
                            kinds.formulaOf(column),
                            value != null
                                    && !value.equals(old)
                                    && kinds.isGeneratedKey(column, value));
            if (cell.isChanged()
                    || cell.kind() == Cell.Kind.COUNTER
                    || isWanted.test(column.number())) cells.add(cell);
        }
        @Nullable Object[] found = before == null ? change.result() : before;
        return new ChangedRow(
                table.oid(),
                table.name(),
                change.operation(),
                table.keyOf(found),
                keyText(table, found),
                cells,
                List.of(),
                List.of());
    }

    /// A replayed deletion loses nothing in a column that its side did not know, if the row has the
    /// value that it got when the column was added.
    static ChangedRow withoutUntouchedColumns(
            ChangedRow row, TableDefinition table, IntPredicate isKnown) {
        if (row.operation() != WriteOperation.DELETE) return row;
        List<Cell> cells = new ArrayList<>();
        for (Cell cell : row.cells()) {
            TableColumn column = table.column(cell.number());
            if (isKnown.test(cell.number())
                    || !ValueText.of(column.type(), column.missingValue()).equals(cell.before()))
                cells.add(cell);
        }
        return row.withCells(cells);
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
            bytes +=
                    24L
                            + cell.column().length()
                            + cell.formula().length()
                            + length(cell.before())
                            + length(cell.after());
        for (Bytes key : row.newKeys()) bytes += 4L + key.length();
        for (Bytes key : row.checkedKeys()) bytes += 4L + key.length();
        return bytes;
    }

    private static int length(@Nullable String value) {
        return value == null ? 0 : value.length();
    }

    /// Names one column of one row.
    static Bytes cell(Bytes row, int number) {
        return new WireWriter().i32(number).raw(row).take();
    }

    /// The changes of a replay that the side made too, and those that only one of them made.
    record Comparison(List<Pair> pairs, List<ChangedRow> added, List<ChangedRow> missing) {
        /// Why the replay has not changed the same rows, or not inserted and deleted the same
        /// values.
        Optional<Difference> ofRows() {
            return Stream.concat(
                            added.stream().map(row -> on(row, describeAdded(row))),
                            missing.stream()
                                    .map(row -> on(row, "it would no longer " + action(row))))
                    .findFirst()
                    .or(() -> first(false, ChangedRows::difference));
        }

        private String describeAdded(ChangedRow row) {
            return missing.stream().anyMatch(then -> isOfOtherStorage(then, row))
                    ? "table " + row.table() + " has since been rewritten or truncated"
                    : "it would also " + action(row);
        }

        /// Why an update has not replaced the same values by the same values.
        Optional<Difference> conflict() {
            return first(true, ChangedRows::conflict);
        }

        /// A plain value that an update has now computed otherwise.
        Optional<Difference> computedAnew() {
            return first(true, ChangedRows::computedAnew);
        }

        private Optional<Difference> first(
                boolean ofUpdates, BiFunction<Pair, Cell, Optional<String>> rule) {
            for (Pair pair : pairs)
                if (ofUpdates == (pair.now().operation() == WriteOperation.UPDATE))
                    for (Cell cell : pair.now().cells()) {
                        if (isComputedAnew(pair.now(), cell)) continue;
                        Optional<String> detail = rule.apply(pair, cell);
                        if (detail.isPresent()) return Optional.of(on(pair.now(), detail.get()));
                    }
            return Optional.empty();
        }
    }

    /// One change, as the side and the replay made it.
    record Pair(ChangedRow then, ChangedRow now) {
        /// Null if the side's update left the column alone, or the side did not know it.
        @Nullable Cell ofSide(Cell cell) {
            for (Cell each : then.cells()) if (each.number() == cell.number()) return each;
            return null;
        }
    }

    /// The replayed updates must have a cell for each one that the side's have.
    static Comparison compare(List<ChangedRow> recorded, List<ChangedRow> replayed) {
        Map<Bytes, Deque<ChangedRow>> left = new LinkedHashMap<>();
        for (ChangedRow row : recorded)
            left.computeIfAbsent(identity(row), _ -> new ArrayDeque<>()).add(row);
        List<Pair> pairs = new ArrayList<>();
        List<ChangedRow> added = new ArrayList<>();
        for (ChangedRow row : replayed) {
            ChangedRow then = left.getOrDefault(identity(row), new ArrayDeque<>()).poll();
            if (then == null) added.add(row);
            else pairs.add(new Pair(then, row));
        }
        return new Comparison(pairs, added, left.values().stream().flatMap(Deque::stream).toList());
    }

    /// A newer stamp in a deleted row can mean that the row is in use again, as a session is.
    private static boolean isComputedAnew(ChangedRow row, Cell cell) {
        return cell.kind() == Cell.Kind.GENERATED
                || (cell.kind() == Cell.Kind.STAMP && row.operation() != WriteOperation.DELETE);
    }

    private static Difference on(ChangedRow row, String detail) {
        return new Difference(detail, row.tableOid());
    }

    /// A stored key begins with the storage id.
    private static boolean isOfOtherStorage(ChangedRow then, ChangedRow now) {
        return then.tableOid() == now.tableOid() && then.key().intAt(0) != now.key().intAt(0);
    }

    /// For inserts and deletions. An insert leaves a column that its side did not know to the
    /// default; for a deletion see [#withoutUntouchedColumns].
    private static Optional<String> difference(Pair pair, Cell now) {
        Cell then = pair.ofSide(now);
        if (then == null ? now.before() == null : hasSameValues(then, now)) return Optional.empty();
        return Optional.of(
                pair.now().operation() == WriteOperation.DELETE
                        ? SqlErrors.format(
                                "it deleted %s, whose %s has since become %s",
                                pair.now().describe(), now.column(), String.valueOf(now.before()))
                        : SqlErrors.format(
                                "it would now insert %s with %s=%s, unlike on its side",
                                pair.now().describe(), now.column(), String.valueOf(now.after())));
    }

    /// It is one also if the row has the side's value already: two withdrawals can both write 90.
    private static Optional<String> conflict(Pair pair, Cell now) {
        Cell then = pair.ofSide(now);
        if (agree(then, now)) return Optional.empty();
        String row = pair.now().describe();
        if (then != null && then.isChanged() && !Objects.equals(then.before(), now.before()))
            return Optional.of(
                    SqlErrors.format(
                            "it changed %s in %s from %s to %s, and the row now has %s",
                            now.column(),
                            row,
                            String.valueOf(then.before()),
                            String.valueOf(then.after()),
                            String.valueOf(now.before())));
        return Optional.of(
                SqlErrors.format(
                        "it would now change %s in %s from %s to %s, unlike on its side",
                        now.column(),
                        row,
                        String.valueOf(now.before()),
                        String.valueOf(now.after())));
    }

    private static Optional<String> computedAnew(Pair pair, Cell now) {
        Cell then = pair.ofSide(now);
        if (agree(then, now) || (then != null && Objects.equals(then.after(), now.after())))
            return Optional.empty();
        return Optional.of(
                SqlErrors.format(
                        "%s in %s was computed anew and is %s, unlike on its side",
                        now.column(), pair.now().describe(), String.valueOf(now.after())));
    }

    private static boolean agree(@Nullable Cell then, Cell now) {
        if (then == null) return !now.isChanged();
        if (hasSameValues(then, now) || !(then.isChanged() || now.isChanged())) return true;
        if (then.kind() != now.kind()) return false;
        return switch (now.kind()) {
            case COUNTER -> hasSameFormula(then, now) || hasSameIncrease(then, now);
            case TRIGGER_NUMBER -> hasSameIncrease(then, now);
            case PLAIN, STAMP, GENERATED -> false;
        };
    }

    /// Another branch of a CASE, a MERGE or a routine does other arithmetic.
    private static boolean hasSameFormula(Cell then, Cell now) {
        return then.formula().equals(now.formula())
                && !now.formula().contains(WriteContext.UNKNOWN);
    }

    private static boolean hasSameIncrease(Cell then, Cell now) {
        return increase(now).isPresent() && increase(now).equals(increase(then));
    }

    private static boolean hasSameValues(Cell then, Cell now) {
        return Objects.equals(then.before(), now.before())
                && Objects.equals(then.after(), now.after());
    }

    /// Whether two updates move one number in opposite directions.
    static boolean takesBack(Cell later, Cell earlier) {
        return later.number() == earlier.number() && direction(later) * direction(earlier) < 0;
    }

    /// Whether it lowers a counter by arithmetic on its earlier value.
    static boolean isWithdrawal(Cell cell) {
        return cell.isRelative() && direction(cell) < 0;
    }

    private static int direction(Cell cell) {
        return increase(cell).map(BigDecimal::signum).orElse(0);
    }

    /// Empty for NULL, NaN and their like.
    private static Optional<BigDecimal> increase(Cell cell) {
        try {
            return Optional.of(
                    new BigDecimal(Objects.requireNonNull(cell.after()))
                            .subtract(new BigDecimal(Objects.requireNonNull(cell.before())))
                            .stripTrailingZeros());
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    private static Bytes identity(ChangedRow row) {
        return new WireWriter().text(row.operation().name()).raw(row.key()).take();
    }

    private static String action(ChangedRow row) {
        return row.operation().name().toLowerCase(Locale.ROOT) + " " + row.describe();
    }
}
