package io.capstan.cql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects the entries that cells need in the indexes of their table.
///
/// An index is a table of cells with one partition for each term. The clustering key of an entry is
/// the whole key of its row, so entries are in the order of their rows. For each cell with the term
/// it has one without a value, but with the same timestamp.
///
/// Invariant: no cell of an entry replaces one that lives longer, since the write of its row may
/// fail. So a cell expires a rounded span after its timestamp, and each span has its own columns.
final class IndexEntries {
    /// A longer term is cut, and followed by its hash. Readers compare the whole term.
    private static final int MAX_TERM_BYTES = 24;

    /// The bits of a column's number above these name the span.
    private static final int COLUMN_BITS = 21;

    /// A span has so many significant bits, so it is at most an eighth too long.
    private static final int SPAN_BITS = 4;

    /// In the year 2242. A cell with a later timestamp has an entry that does not expire.
    private static final long MAX_START_SECONDS = 1L << 33;

    private final List<StoredIndex> indexes;
    private final List<SortedMap<Bytes, List<Cell>>> entries = new ArrayList<>();

    IndexEntries(List<StoredIndex> indexes) {
        this.indexes = indexes;
        indexes.forEach(_ -> entries.add(new TreeMap<>()));
    }

    static Bytes headOf(Bytes term) {
        Bytes shortened =
                term.length() <= MAX_TERM_BYTES
                        ? term
                        : term.slice(0, MAX_TERM_BYTES).concat(Bytes.ofLong(Murmur3.token(term)));
        return RowWrite.headOf(shortened);
    }

    static @Nullable Bytes termOf(StoredIndex index, Bytes key, Cell cell) {
        return cell.kind() == Cell.Kind.VALUE
                ? index.terms().of(CellKeys.partitionKeyOf(key), CellKeys.clusteringOf(key), cell)
                : null;
    }

    void add(Bytes key, Cells cells) {
        for (int i = 0; i < indexes.size(); i++)
            for (Cell cell : cells.all()) {
                Bytes term = termOf(indexes.get(i), key, cell);
                if (term != null)
                    entries.get(i)
                            .computeIfAbsent(headOf(term).concat(key), _ -> new ArrayList<>())
                            .add(cellFor(indexes.get(i), cell));
            }
    }

    private static Cell cellFor(StoredIndex index, Cell cell) {
        Bytes element = index.joinsElements() ? Bytes.EMPTY : cell.element();
        long startSeconds = Math.max(0, cell.timestamp() / 1_000_000);
        if (!cell.expires() || startSeconds > MAX_START_SECONDS)
            return Cell.value(cell.column(), element, Bytes.EMPTY, cell.timestamp());
        long spanSeconds = Math.max(1, cell.expirySeconds() - startSeconds);
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(spanSeconds) - SPAN_BITS);
        long units = Math.ceilDiv(spanSeconds, 1L << shift);
        int span = (shift << SPAN_BITS) + (int) units;
        return moved(
                cell,
                (span << COLUMN_BITS) | cell.column(),
                element,
                startSeconds + (units << shift));
    }

    private static Cell moved(Cell cell, int column, Bytes element, long expirySeconds) {
        return new Cell(
                cell.kind(),
                column,
                element,
                Bytes.EMPTY,
                cell.timestamp(),
                cell.ttlSeconds(),
                expirySeconds);
    }

    /// The cell of an entry, in the place of the row's cell that it stands for.
    static Cell inRow(Cell entry) {
        return moved(
                entry, entry.column() % (1 << COLUMN_BITS), entry.element(), entry.expirySeconds());
    }

    /// The write with one cell for all elements of a collection, which even a full entry takes.
    static RowWrite withJoinedElements(RowWrite write) {
        List<Mutation.Put> rows = new ArrayList<>();
        for (Mutation.Put row : write.rows()) {
            List<Cell> cells = new ArrayList<>(Cells.decode(row.value()).all());
            cells.replaceAll(cell ->
                    cell.kind() == Cell.Kind.VALUE
                            ? moved(cell, cell.column(), Bytes.EMPTY, cell.expirySeconds())
                            : cell);
            rows.add(new Mutation.Put(row.key(), Cells.of(cells).encode(), row.context()));
        }
        return new RowWrite(write.table(), write.role(), rows);
    }

    void addWritesTo(List<RowWrite> writes) {
        for (int i = 0; i < indexes.size(); i++) {
            SortedMap<Bytes, List<Mutation.Put>> byTerm = new TreeMap<>();
            entries.get(i)
                    .forEach((key, cells) ->
                            byTerm.computeIfAbsent(CellKeys.headOf(key), _ -> new ArrayList<>())
                                    .add(new Mutation.Put(key, Cells.of(cells).encode())));
            for (List<Mutation.Put> rows : byTerm.values())
                RowWrite.addInParts(
                        indexes.get(i).name(), RowWrite.Role.INDEX_ENTRIES, rows, writes);
        }
    }
}
