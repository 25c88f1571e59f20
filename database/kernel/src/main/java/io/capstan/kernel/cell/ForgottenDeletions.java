package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the deletions that wait for a table's `gc_grace_seconds` from filling their row. Those of
/// a collection's elements give way to one *mark* with their latest timestamp, and so do those of a
/// partition's ranges. A write that one of them might have hidden is then refused.
///
/// A mark is a tombstone in [Cell#ROW] whose element is the number of its column. It is purged like
/// any deletion.
@Internal
public final class ForgottenDeletions {
    /// No mark is younger, so writes with the present time need not look for one.
    private static final long MIN_AGE_MILLIS = 30_000;

    private ForgottenDeletions() {}

    /// What remains of these versions of a row, of which nothing is live at `horizon`.
    public static List<RowVersion> forget(List<RowVersion> dead, HybridTime horizon) {
        List<RowVersion> byAge =
                dead.stream().sorted(Comparator.comparing(RowVersion::coordinatorTime)).toList();
        List<RowVersion> rest = new ArrayList<>();
        List<Cell> marks = new ArrayList<>();
        for (RowVersion version : byAge) {
            List<Cell> kept = new ArrayList<>();
            for (Cell cell : Cells.decode(version.value().orElseThrow()).all()) {
                if (isMark(cell)) marks.add(cell);
                else if (pilesUp(cell) && isOld(cell, horizon.millis()))
                    marks.add(
                            Cell.tombstone(
                                    Cell.ROW, Bytes.ofLong(cell.column()), cell.timestamp()));
                else
                    kept.add(
                            cell.expires()
                                    ? Cell.tombstone(
                                            cell.column(), cell.element(), cell.timestamp())
                                    : cell);
            }
            if (version.equals(byAge.getLast())) kept.addAll(marks);
            if (!kept.isEmpty()) rest.add(CellRows.withCells(version, Cells.of(kept)));
        }
        return rest;
    }

    /// Whether a mark can concern the write.
    public static boolean isLate(Cells written, long nowMillis) {
        for (Cell cell : written.all())
            if (cell.kind() == Cell.Kind.VALUE && isOld(cell, nowMillis)) return true;
        return false;
    }

    /// Whether the write has a new value that a forgotten deletion of the row or its head may
    /// cover.
    public static boolean mayHide(Cells written, Cells row, Cells head) {
        return written.all().stream()
                .filter(cell -> cell.kind() == Cell.Kind.VALUE && !row.contains(cell))
                .anyMatch(cell ->
                        isMarked(head, Cell.ROW, cell) || isMarked(row, cell.column(), cell));
    }

    /// The write, with a tombstone of the same timestamp for each value that a deleted element or
    /// range hides. Another replica may have forgotten that deletion already.
    public static Cells withHiddenDeleted(Cells written, Cells row, @Nullable Cell rangeDeletion) {
        return Cells.of(
                written.all().stream()
                        .map(cell ->
                                isHidden(cell, row, rangeDeletion)
                                        ? Cell.tombstone(
                                                cell.column(), cell.element(), cell.timestamp())
                                        : cell)
                        .toList());
    }

    private static boolean isHidden(Cell cell, Cells row, @Nullable Cell rangeDeletion) {
        if (cell.kind() != Cell.Kind.VALUE || cell.timestamp() < 0) return false;
        if (rangeDeletion != null && cell.timestamp() <= rangeDeletion.timestamp()) return true;
        Cell held = row.find(cell.column(), cell.element());
        return held != null
                && pilesUp(held)
                && (held.kind() == Cell.Kind.TOMBSTONE
                        ? held.timestamp() >= cell.timestamp()
                        : held.expires() && held.timestamp() > cell.timestamp());
    }

    private static boolean isMarked(Cells held, int column, Cell value) {
        Cell mark = held.find(Cell.ROW, Bytes.ofLong(column));
        return mark != null && value.timestamp() <= mark.timestamp();
    }

    private static boolean isMark(Cell cell) {
        return cell.kind() == Cell.Kind.TOMBSTONE
                && cell.column() == Cell.ROW
                && !cell.element().isEmpty();
    }

    private static boolean pilesUp(Cell cell) {
        return cell.kind() == Cell.Kind.RANGE_DELETION || !cell.element().isEmpty();
    }

    /// Negative timestamps are no times: the records of SQL's commits have them.
    private static boolean isOld(Cell cell, long atMillis) {
        return cell.timestamp() >= 0 && cell.timestamp() / 1000 < atMillis - MIN_AGE_MILLIS;
    }
}
