package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.CellRows;
import io.capstan.kernel.cell.RowWeight;
import io.capstan.kernel.port.KvBatch;
import io.capstan.kernel.port.KvStore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Stores small writes to a large row of cells beside it, so that they need not read it.
///
/// The row as it was becomes piece 0, each write a further piece, and a [Summary] takes the row's
/// place. Readers merge the pieces. Once they are many, the row is stored whole again.
///
/// Invariant: the store has exactly the pieces that a stored summary counts.
final class RowPieces {
    /// A row is large from this fraction of its limit on. So the write that joins the pieces costs
    /// each of them about as much as one write to a row that is not large.
    static final int MAX_PIECES = 512;

    /// It is stored behind a zero, where a row has the length of its key.
    record Summary(int pieces, long firstBytes, RowWeight weight) {
        static boolean isIn(Bytes stored) {
            return stored.at(0) == 0;
        }

        static Summary decode(Bytes stored) {
            WireReader in = new WireReader(stored.slice(1, stored.length()));
            return new Summary(
                    in.varintAsInt(), in.varint(), new RowWeight(in.varint(), in.varint()));
        }

        Bytes encode() {
            return new WireWriter()
                    .u8(0)
                    .varint(pieces)
                    .varint(firstBytes)
                    .varint(weight.allBytes())
                    .varint(weight.valueBytes())
                    .take();
        }

        Summary with(VersionedRow piece) {
            return new Summary(pieces + 1, firstBytes, weight.plus(RowWeight.of(piece)));
        }
    }

    /// A row's summary and its last pieces, which wait for the next batch.
    private record Unwritten(Summary summary, List<Bytes> pieces) {}

    private final KvStore store;
    private final Bytes rows;
    private final Bytes section;
    private final Map<Bytes, Unwritten> unwritten = new LinkedHashMap<>();

    /// The stored summaries that whole rows replace in the next batch.
    private final Map<Bytes, Bytes> replaced = new LinkedHashMap<>();

    private int minRowBytes = Integer.MAX_VALUE;
    private boolean isAllowed;

    RowPieces(KvStore store, Bytes rows, Bytes section) {
        this.store = store;
        this.rows = rows;
        this.section = section;
    }

    void useRowLimit(int bytes) {
        minRowBytes = bytes / MAX_PIECES;
    }

    long rowLimitBytes() {
        return (long) minRowBytes * MAX_PIECES;
    }

    void useVersion(ClusterVersion version) {
        isAllowed = version.allows(Feature.ROW_PIECES);
    }

    /// Takes the write as a piece, unless the row is better stored whole.
    boolean add(Bytes routingKey, Bytes stored, VersionedRow write) {
        if (!Summary.isIn(stored) && (!isAllowed || stored.length() < minRowBytes)) return false;
        Unwritten before = stateOf(routingKey, stored);
        Summary after = before.summary.with(write);
        if (after.pieces > MAX_PIECES
                || after.weight.allBytes() >= 2 * after.firstBytes
                || CellRows.cellsOf(write).hasRowDeletion()) return false;
        before.pieces.add(MergedRows.encoded(write));
        unwritten.put(routingKey, new Unwritten(after, before.pieces));
        return true;
    }

    private Unwritten stateOf(Bytes routingKey, Bytes stored) {
        Unwritten known = unwritten.get(routingKey);
        if (known != null) return known;
        if (Summary.isIn(stored)) return new Unwritten(Summary.decode(stored), new ArrayList<>());
        RowWeight weight = RowWeight.of(MergedRows.decoded(stored));
        return new Unwritten(
                new Summary(1, weight.allBytes(), weight), new ArrayList<>(List.of(stored)));
    }

    RowWeight weight(Bytes routingKey, Bytes stored) {
        return stateOf(routingKey, stored).summary.weight;
    }

    boolean hasChanged(Bytes routingKey) {
        return !unwritten.isEmpty() && unwritten.containsKey(routingKey);
    }

    /// The row in whose place the store has this.
    VersionedRow whole(Bytes routingKey, Bytes stored) {
        if (!Summary.isIn(stored) && !hasChanged(routingKey)) return MergedRows.decoded(stored);
        List<VersionedRow> pieces = read(store.latest(), routingKey, stored);
        for (Bytes piece : stateOf(routingKey, stored).pieces)
            pieces.add(MergedRows.decoded(piece));
        return CellRows.merge(pieces);
    }

    /// The pieces in this view. Any thread may call it.
    List<VersionedRow> read(KvStore.View view, Bytes routingKey, Bytes stored) {
        List<VersionedRow> pieces = new ArrayList<>();
        int count = countIn(stored);
        if (count == 0) return pieces;
        try (KvStore.Cursor cursor =
                view.scanVersions(
                        keyOf(routingKey, count - 1),
                        StoreKeys.afterVersions(section, routingKey))) {
            while (pieces.size() < count) {
                if (!cursor.next()) throw new MalformedDataException("a piece of a row is missing");
                pieces.add(MergedRows.decoded(cursor.value()));
            }
        }
        return pieces;
    }

    private static int countIn(Bytes stored) {
        return Summary.isIn(stored) ? Summary.decode(stored).pieces : 0;
    }

    /// The next batch stores the row whole.
    void joined(Bytes routingKey, Bytes stored) {
        unwritten.remove(routingKey);
        if (Summary.isIn(stored)) replaced.put(routingKey, stored);
    }

    void delete(Bytes routingKey, Bytes stored, KvBatch batch) {
        for (int number = countIn(stored) - 1; number >= 0; number--)
            batch.delete(keyOf(routingKey, number));
    }

    void addTo(KvBatch batch) {
        replaced.forEach((routingKey, stored) -> delete(routingKey, stored, batch));
        unwritten.forEach((routingKey, row) -> {
            batch.put(rows.concat(routingKey), row.summary.encode());
            int number = row.summary.pieces - row.pieces.size();
            for (Bytes piece : row.pieces) batch.put(keyOf(routingKey, number++), piece);
        });
    }

    /// The store has the batch. Returns the rows that have got pieces.
    List<Bytes> takeWritten() {
        List<Bytes> written = unwritten.isEmpty() ? List.of() : List.copyOf(unwritten.keySet());
        unwritten.clear();
        replaced.clear();
        return written;
    }

    private Bytes keyOf(Bytes routingKey, int number) {
        return StoreKeys.version(section, routingKey, new HybridTime(number));
    }
}
