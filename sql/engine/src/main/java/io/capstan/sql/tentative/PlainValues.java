package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rule for the **plain** values that one SET gives one row: all but the numbers that it
/// computes from rows. Say `title` was `'a'` when the side's statement ran.
///
/// | the side assigned | at the replay it is | result |
/// | --- | --- | --- |
/// | `'a'` | anything | it stays, so an ORM that sends whole rows undoes nothing |
/// | `'b'` | `'a'` | `'b'` |
/// | `'b'` | anything else, also `'b'` | a conflict: two withdrawals can both write 90 |
///
/// It is a conflict too if the statement now computes another value, as `sold_out = (stock = 1)`
/// may, unless that leaves the column as it is both times. Of two values of a stamp the later
/// stays, and there is no conflict.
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

    Assignment toAssignment() {
        SortedMap<String, Long> assigned = new TreeMap<>();
        SortedMap<String, String> replaced = new TreeMap<>();
        for (int position : positions) {
            String old = text(before, position);
            String value = text(after, position);
            assigned.put(name(position), ValueText.hash(value));
            if (!old.equals(value)) replaced.put(name(position), old);
        }
        return new Assignment(row(), assigned, replaced);
    }

    /// Corrects `after` by what the side did, and returns the first conflict.
    Optional<String> follow(Assignment ofSide) {
        List<String> conflicts = new ArrayList<>();
        for (int position : positions) follow(ofSide, position).ifPresent(conflicts::add);
        return conflicts.stream().findFirst();
    }

    private Optional<String> follow(Assignment ofSide, int position) {
        String present = text(before, position);
        String value = text(after, position);
        String replaced = ofSide.replaced().get(name(position));
        boolean isSameValue =
                Objects.equals(ofSide.assigned().get(name(position)), ValueText.hash(value));
        if (replaced == null && (isSameValue || value.equals(present)))
            after[position] = before[position];
        else if (isSameValue && present.equals(replaced)) return Optional.empty();
        else if (isStamp(position)) after[position] = later(position);
        else if (isSameValue && replaced != null)
            return Optional.of(describeConflict(position, replaced));
        else
            return Optional.of(
                    SqlErrors.format(
                            "it would now set %s in row (%s) of %s to %s, unlike on its side",
                            name(position),
                            ChangedRows.keyText(table, before),
                            table.name(),
                            value));
        return Optional.empty();
    }

    private boolean isStamp(int position) {
        return stamps.contains(name(position)) && type(position).isComparable();
    }

    private @Nullable Object later(int position) {
        Object present = LargeValue.load(before[position]);
        Object wanted = LargeValue.load(after[position]);
        if (present == null || wanted == null) return present == null ? wanted : present;
        return Values.compare(type(position), present, wanted) > 0 ? present : wanted;
    }

    private String describeConflict(int position, String replaced) {
        return SqlErrors.format(
                "it changed %s in row (%s) of %s from %s to %s, and the row now has %s",
                name(position),
                ChangedRows.keyText(table, before),
                table.name(),
                replaced,
                text(after, position),
                text(before, position));
    }

    private String text(@Nullable Object[] row, int position) {
        return ValueText.of(type(position), row[position]);
    }

    private String name(int position) {
        return table.definition().columns().get(position).name();
    }

    private SqlType type(int position) {
        return table.definition().columns().get(position).type();
    }
}
