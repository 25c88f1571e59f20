package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.type.UnreadValue;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The record of a transaction that a side has committed without a majority: all that is needed to
/// run it again, and to tell whether its client would have got the same answers.
///
/// @param resetValues the settings with which its connection began
/// @param settings those that differed from their initial values when it began
/// @param rowVersion the `xmin` of its rows; 0 if they have none
/// @param steps its statements. The last step is the commit, with the deferred triggers.
/// @param changes those that it committed, also by triggers and cascades
/// @param writtenKeys the hashes of the keys whose change a later transaction may rely on
/// @param claimedKeys the hashes of the keys that it gave to a row or took from one
/// @param lockedKeys the hashes of the keys that it locked and found changed by its side. A write
///   locks its row and its new unique keys, and a foreign key locks the parent's key.
public record TentativeTransaction(
        RecordedUser user,
        SortedMap<String, String> resetValues,
        SortedMap<String, String> settings,
        Isolation isolation,
        long startMicros,
        long rowVersion,
        List<Step> steps,
        List<ChangedRow> changes,
        SortedSet<Long> writtenKeys,
        SortedSet<Long> claimedKeys,
        SortedSet<Long> lockedKeys) {

    /// The text of the last step.
    public static final String COMMIT = "COMMIT";

    /// A statement as its client sent it.
    public record Request(String text, List<Integer> typeOids, List<UnreadValue> parameters) {}

    /// One statement, and what it did.
    ///
    /// @param readKeys the hashes of the keys that it found changed by its side
    public record Step(
            Request request,
            long startMicros,
            List<Draw> draws,
            List<Assignment> assignments,
            SortedSet<Long> readKeys,
            Answer answer) {}

    /// A value that the statement did not compute from its input.
    ///
    /// @param source the oid of a sequence, or one of the constants
    public record Draw(int source, Bytes value) {
        public static final int RANDOM = -1;
        public static final int CLOCK = -2;
        public static final int ROW_ID = -3;

        /// `currval` and `lastval`, which an earlier transaction of the session may have set.
        public static final int CURRENT_VALUE = -4;

        /// The name of a function such as `inet_client_addr`, and its result.
        public static final int SESSION_VALUE = -5;
    }

    /// One use of SET on one row.
    ///
    /// @param row its stored key
    /// @param assigned by column, the hashes of all its plain values
    /// @param replaced by column, the earlier values of those that it changed to a plain value
    /// @param isWholeRow whether the client sent a value for each column, as some ORMs do
    public record Assignment(
            Bytes row,
            SortedMap<String, Long> assigned,
            SortedMap<String, String> replaced,
            boolean isWholeRow) {
        /// Whether it may mean only the columns that it changed. If there are none, it means all.
        boolean savesObject() {
            return isWholeRow && !replaced.isEmpty();
        }
    }

    /// What the client got.
    ///
    /// @param isStrict whether it wrote, locked or followed a lock, so that any difference counts
    /// @param outcome the command tag, or the SQLSTATE of an error; empty if rows were left unread
    /// @param digest of the rows, and of their positions if the statement may have ordered them
    /// @param firstRow as text, for messages
    public record Answer(
            boolean isStrict,
            boolean isError,
            String outcome,
            long rows,
            int columns,
            long digest,
            String firstRow) {
        public boolean isComplete() {
            return !outcome.isEmpty();
        }

        boolean isSameAs(Answer other) {
            return outcome.equals(other.outcome) && rows == other.rows && digest == other.digest;
        }

        public String describe() {
            if (isError) return "error " + outcome;
            if (rows == 0) return columns == 0 ? outcome : "no row";
            return rows == 1 ? "(" + firstRow + ")" : rows + " rows";
        }
    }

    /// One insert, update or deletion.
    ///
    /// @param key the stored key, which changes if the table is truncated or rewritten
    /// @param keyText as in `id=7`
    /// @param cells of an update the changed ones and its counters
    /// @param newKeys if it inserts the row or changes a unique key: the keys that it gives the
    ///   row, also in indexes
    /// @param checkedKeys the same for [io.capstan.sql.table.write.CheckedKeys]
    public record ChangedRow(
            int tableOid,
            String table,
            WriteOperation operation,
            Bytes key,
            String keyText,
            List<Cell> cells,
            List<Bytes> newKeys,
            List<Bytes> checkedKeys) {
        ChangedRow withNewKeys(List<Bytes> keys, List<Bytes> checked) {
            return new ChangedRow(tableOid, table, operation, key, keyText, cells, keys, checked);
        }

        ChangedRow withCells(List<Cell> others) {
            return new ChangedRow(
                    tableOid, table, operation, key, keyText, others, newKeys, checkedKeys);
        }

        String describe() {
            return (keyText.isEmpty() ? "a row" : "row (" + keyText + ")") + " of " + table;
        }
    }

    /// The values are [ValueText]s; null where there is no such row.
    ///
    /// @param number the column's, which outlasts its name
    /// @param formula by which SET has computed the number from rows; empty if it has not
    /// @param isGeneratedKey whether a value that is equal to `after` refers to this new row
    public record Cell(
            int number,
            String column,
            @Nullable String before,
            @Nullable String after,
            Kind kind,
            String formula,
            boolean isGeneratedKey) {
        /// Where the value comes from, and so what a replay may make of it.
        public enum Kind {
            /// It must replace the same value by the same value.
            PLAIN,
            /// SET has computed the number from rows, and may do so anew by the same formula.
            COUNTER,
            /// A trigger has set the number. It must change by the same amount.
            TRIGGER_NUMBER,
            /// The later value stays.
            STAMP,
            /// It follows from the other columns.
            GENERATED
        }

        public boolean isChanged() {
            return !Objects.equals(before, after);
        }

        /// Whether it is a counter that is computed from its own earlier value.
        boolean isRelative() {
            return kind == Kind.COUNTER && formula.contains(WriteContext.OLD);
        }

        /// Whether it is a counter that is computed from that cell of its row.
        boolean follows(Cell other) {
            return (kind == Kind.COUNTER && formula.contains(WriteContext.input(other.column)))
                    || (isRelative() && number == other.number);
        }

        /// Whether an update has given it a new value.
        boolean isReplaced() {
            return before != null && after != null && isChanged();
        }

        /// Nobody relies on a change of the other kinds, since these are computed anew.
        boolean isReliedOn() {
            return isChanged() && (kind == Kind.PLAIN || kind == Kind.TRIGGER_NUMBER);
        }
    }

    /// The oids of the tables that it changed.
    public List<Integer> tableOids() {
        return changes.stream().map(ChangedRow::tableOid).distinct().toList();
    }

    boolean hasCounter() {
        return changes.stream()
                .flatMap(row -> row.cells().stream())
                .anyMatch(cell -> cell.kind() == Cell.Kind.COUNTER);
    }

    /// Whether the step has set a number to an aggregate, which the replay computes anew.
    boolean countsAnew(Step step) {
        Set<Bytes> rows = new TreeSet<>();
        step.assignments().forEach(set -> rows.add(set.row()));
        return changes.stream()
                .filter(row -> rows.contains(row.key()))
                .flatMap(row -> row.cells().stream())
                .anyMatch(cell ->
                        cell.kind() == Cell.Kind.COUNTER
                                && cell.formula().contains(WriteContext.AGGREGATE));
    }

    /// The values that only this transaction can have given out: those of sequences, which no two
    /// sequences of a side share, and the generated keys of its new rows.
    SortedSet<String> generatedKeys() {
        SortedSet<String> keys = new TreeSet<>();
        for (Step step : steps)
            for (Draw draw : step.draws())
                if (draw.source() > 0) keys.add(Long.toString(draw.value().longAt(0)));
        for (ChangedRow row : changes)
            for (Cell cell : row.cells())
                if (cell.isGeneratedKey() && cell.after() != null)
                    keys.add(ValueText.unquoted(cell.after()));
        return keys;
    }
}
