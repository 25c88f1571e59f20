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
/// it has one without a value, but with the same timestamp and expiry.
final class IndexEntries {
    /// A longer term is cut, and followed by its hash. Readers compare the whole term.
    private static final int MAX_TERM_BYTES = 24;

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
                            .add(
                                    new Cell(
                                            Cell.Kind.VALUE,
                                            cell.column(),
                                            cell.element(),
                                            Bytes.EMPTY,
                                            cell.timestamp(),
                                            cell.ttlSeconds(),
                                            cell.expirySeconds()));
            }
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
