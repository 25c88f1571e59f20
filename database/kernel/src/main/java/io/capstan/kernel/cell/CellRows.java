package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Row;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Cells as the versions of a row. Each write is a version, and keeps those of its cells that no
/// other write has replaced. So the parts that name, count, compare and forget versions treat these
/// rows like any others.
///
/// Invariants
/// 1. No version is empty. A cell that two writes have belongs to the one with the smaller dot.
/// 2. A version expires when the last of its values does, and at once if it has only deletions.
@Internal
public final class CellRows {
    private CellRows() {}

    /// The version with these cells in place of its own.
    public static RowVersion withCells(RowVersion version, Cells cells) {
        return new RowVersion(
                version.dot(),
                version.stamp(),
                version.requestId(),
                version.coordinatorTime(),
                version.past(),
                Optional.of(cells.encode()),
                cells.expiry(version.coordinatorTime()));
    }

    public static Cells cellsOf(VersionedRow row) {
        if (row.versions().size() == 1) return cellsOf(row.versions().get(0));
        List<Cell> all = new ArrayList<>();
        for (RowVersion version : row.versions()) all.addAll(cellsOf(version).all());
        return Cells.of(all);
    }

    private static Cells cellsOf(RowVersion version) {
        return Cells.decode(version.value().orElseThrow());
    }

    /// What a client reads: all cells, the deletions too, since a head row's apply to other rows.
    public static Row visible(VersionedRow row) {
        List<RowVersion> versions = row.versions();
        HybridTime newest = HybridTime.ZERO;
        for (RowVersion version : versions) newest = HybridTime.max(newest, version.stamp());
        Bytes value =
                versions.size() == 1
                        ? versions.get(0).value().orElseThrow()
                        : cellsOf(row).encode();
        return new Row(row.key(), value, newest);
    }

    /// Merges two states of a row by the rule of its table, whichever that is.
    public static VersionedRow merge(ConflictRule rule, VersionedRow ours, VersionedRow theirs) {
        return rule == ConflictRule.CELLS ? merge(ours, theirs) : rule.merge(ours, theirs);
    }

    public static VersionedRow merge(VersionedRow ours, VersionedRow theirs) {
        return new VersionedRow(ours.key(), merged(ours.versions(), theirs.versions()));
    }

    /// Merges one or more states of a row at once.
    public static VersionedRow merge(List<VersionedRow> states) {
        VersionedRow first = states.getFirst();
        List<RowVersion> others = new ArrayList<>();
        for (VersionedRow each : states.subList(1, states.size())) others.addAll(each.versions());
        return others.isEmpty()
                ? first
                : new VersionedRow(first.key(), merged(first.versions(), others));
    }

    /// The versions of two states of a row, each with the cells that remain of it.
    private static List<RowVersion> merged(List<RowVersion> ours, List<RowVersion> theirs) {
        List<RowVersion> versions = union(ours, theirs);
        List<Cells> parts = new ArrayList<>(versions.size());
        List<Cell> all = new ArrayList<>();
        for (RowVersion version : versions) {
            parts.add(cellsOf(version));
            all.addAll(parts.get(parts.size() - 1).all());
        }
        Cells winners = Cells.of(all);
        BitSet taken = new BitSet();
        List<RowVersion> kept = new ArrayList<>();
        for (int i = 0; i < versions.size(); i++) {
            List<Cell> own = take(parts.get(i), winners, taken);
            if (own.size() == parts.get(i).all().size()) kept.add(versions.get(i));
            else if (!own.isEmpty()) kept.add(withCells(versions.get(i), Cells.ofPart(own)));
        }
        return kept;
    }

    private static List<RowVersion> union(List<RowVersion> ours, List<RowVersion> theirs) {
        TreeMap<Dot, RowVersion> byDot = new TreeMap<>();
        for (RowVersion each : ours) byDot.put(each.dot(), each);
        for (RowVersion each : theirs) byDot.merge(each.dot(), each, CellRows::joined);
        return new ArrayList<>(byDot.values());
    }

    private static RowVersion joined(RowVersion one, RowVersion other) {
        return one.equals(other) ? one : withCells(one, cellsOf(one).merge(cellsOf(other)));
    }

    private static List<Cell> take(Cells part, Cells winners, BitSet taken) {
        List<Cell> own = new ArrayList<>();
        for (Cell cell : part.all()) {
            int at = winners.indexOf(cell);
            if (at < 0 || taken.get(at)) continue;
            taken.set(at);
            own.add(cell);
        }
        return own;
    }

    /// The range deletions of one head row.
    public static final class RangeDeletions {
        public static final RangeDeletions NONE = new RangeDeletions();

        private final List<RowVersion> versions = new ArrayList<>();

        /// Each belongs to the version at the same position.
        private final List<Cell> ranges = new ArrayList<>();

        private @Nullable DeletedRows index;

        private RangeDeletions() {}

        public static RangeDeletions of(VersionedRow head) {
            RangeDeletions found = new RangeDeletions();
            for (RowVersion version : head.versions()) {
                for (Cell cell : cellsOf(version).all()) {
                    if (cell.kind() != Cell.Kind.RANGE_DELETION) break;
                    found.versions.add(version);
                    found.ranges.add(cell);
                }
            }
            return found;
        }

        public boolean isEmpty() {
            return versions.isEmpty();
        }

        /// The row without what these delete. In its place it gets a deletion of its own, from the
        /// same write: whoever receives the row need not have the head.
        public VersionedRow applyTo(VersionedRow row) {
            if (isEmpty()) return row;
            if (index == null) index = new DeletedRows(ranges);
            int of = index.positionFor(CellKeys.clusteringOf(row.key()));
            if (of == DeletedRows.NONE) return row;
            Cell latest = ranges.get(of);
            Cells cells = cellsOf(row);
            if (cells.after(latest).equals(cells)) return row;
            RowVersion deletion =
                    withCells(versions.get(of), Cells.of(Cell.rowDeletion(latest.timestamp())));
            return new VersionedRow(row.key(), merged(row.versions(), List.of(deletion)));
        }
    }
}
