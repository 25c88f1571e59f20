package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Corrects, in a replay, the **plain** values that one SET gives one row: all but the numbers that
/// it computes from rows.
///
/// If an ORM has sent a whole row, a column that kept its value on the side stays as it is, so the
/// replay undoes nothing. [ReplayRules#dispensableAssignments] has the conditions. Of two values of
/// a stamp the later stays. [ChangedRows] judges the result.
///
/// @param positions those of the columns that get a plain value
@SuppressWarnings("ArrayRecordComponent") // They are never compared.
record PlainValues(
        StoredTable table,
        List<String> stamps,
        @Nullable Object[] before,
        @Nullable Object[] after,
        List<Integer> positions) {

    Bytes row() {
        return table.hasDescendants() ? table.tree().keyOf(before) : table.keyOf(before);
    }

    Assignment toAssignment(boolean isWholeRow) {
        SortedMap<String, Long> assigned = new TreeMap<>();
        SortedMap<String, String> replaced = new TreeMap<>();
        for (int position : positions) {
            String old = text(before, position);
            String value = text(after, position);
            assigned.put(name(position), ValueText.hash(value));
            if (!old.equals(value)) replaced.put(name(position), old);
        }
        return new Assignment(row(), assigned, replaced, isWholeRow);
    }

    /// Corrects `after` by what the side did; null if its statement did not meet this row.
    void follow(@Nullable Assignment ofSide, BiPredicate<Bytes, String> isDispensable) {
        boolean savesObject = ofSide != null && ofSide.savesObject();
        for (int position : positions) {
            String name = name(position);
            String replaced = ofSide == null ? null : ofSide.replaced().get(name);
            boolean isSameValue =
                    ofSide != null
                            && Objects.equals(
                                    ofSide.assigned().get(name),
                                    ValueText.hash(text(after, position)));
            if (savesObject && isSameValue && replaced == null && isDispensable.test(row(), name))
                after[position] = before[position];
            else if (!(isSameValue && text(before, position).equals(replaced)))
                keepLaterStamp(position);
        }
    }

    void keepLaterStamp(int position) {
        if (isStamp(stamps, table.definition().columns().get(position)))
            after[position] = later(position);
    }

    static boolean isStamp(List<String> stamps, TableColumn column) {
        return stamps.contains(column.name()) && column.type().isComparable();
    }

    private @Nullable Object later(int position) {
        Object present = LargeValue.load(before[position]);
        Object wanted = LargeValue.load(after[position]);
        if (present == null || wanted == null) return present == null ? wanted : present;
        return Values.compare(type(position), present, wanted) > 0 ? present : wanted;
    }

    String text(@Nullable Object[] row, int position) {
        return ValueText.of(type(position), row[position]);
    }

    String name(int position) {
        return table.definition().columns().get(position).name();
    }

    private SqlType type(int position) {
        return table.definition().columns().get(position).type();
    }
}
