package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cells of one row, in the order of their columns and elements.
///
/// Invariants
/// 1. No cell is overwritten or deleted by another one. A deletion wins at equal timestamps.
/// 2. [#merge] is commutative, associative and idempotent, except that it adds up increments.
@Internal
public final class Cells {
    public static final Cells NONE = new Cells(List.of());

    private static final int FORMAT = 1;
    private static final Cell.Kind[] KINDS = Cell.Kind.values();
    private static final int KIND_MASK = 0x07;
    private static final int HAS_ELEMENT = 0x08;
    private static final int HAS_TIMESTAMP = 0x10;
    private static final int HAS_EXPIRY = 0x20;

    /// Keeps an expiry within the range of the hybrid clock: the year 2500.
    private static final long MAX_EXPIRY_SECONDS = 16_725_225_600L;

    /// What an encoded cell has beside its element and value.
    private static final int MAX_HEADER_BYTES = 40;

    private final List<Cell> cells;

    private Cells(List<Cell> cells) {
        this.cells = cells;
    }

    /// What remains of these cells, which may come in any order.
    public static Cells of(List<Cell> any) {
        List<Cell> sorted = new ArrayList<>(any);
        sorted.sort(Cell::comparePlaces);
        List<Cell> winners = new ArrayList<>(sorted.size());
        for (Cell cell : sorted) {
            int last = winners.size() - 1;
            if (last < 0 || Cell.comparePlaces(winners.get(last), cell) != 0) winners.add(cell);
            else winners.set(last, winner(winners.get(last), cell));
        }
        return new Cells(withoutDeleted(winners));
    }

    public static Cells of(Cell... any) {
        return of(List.of(any));
    }

    private static Cell winner(Cell one, Cell other) {
        if (one.kind() != Cell.Kind.INCREMENT) return other.beats(one) ? other : one;
        Bytes sum = Amounts.add(one.value(), other.value());
        return Cell.increment(one.column(), sum, Math.max(one.timestamp(), other.timestamp()));
    }

    /// Deletions are sorted before what they delete.
    private static List<Cell> withoutDeleted(List<Cell> sorted) {
        List<Cell> kept = new ArrayList<>(sorted.size());

        Cell ofRow = null;
        Cell ofColumn = null;
        for (Cell cell : sorted) {
            if (ofColumn != null && ofColumn.column() != cell.column()) ofColumn = null;
            if (deletes(ofRow, cell) || deletes(ofColumn, cell)) continue;

            if (cell.kind() == Cell.Kind.ROW_DELETION) ofRow = cell;
            if (cell.kind() == Cell.Kind.COLUMN_DELETION) ofColumn = cell;
            kept.add(cell);
        }
        int ranges = 0;
        while (ranges < kept.size() && kept.get(ranges).kind() == Cell.Kind.RANGE_DELETION)
            ranges++;
        if (ranges > 1) DeletedRows.removeNeedless(kept.subList(0, ranges));
        return kept;
    }

    private static boolean deletes(@Nullable Cell deletion, Cell cell) {
        return deletion != null && cell.timestamp() <= deletion.timestamp();
    }

    public Cells merge(Cells other) {
        if (other.isEmpty()) return this;
        if (isEmpty()) return other;
        List<Cell> both = new ArrayList<>(cells);
        both.addAll(other.cells);
        return of(both);
    }

    public List<Cell> all() {
        return Collections.unmodifiableList(cells);
    }

    public boolean isEmpty() {
        return cells.isEmpty();
    }

    /// The value or tombstone of this element; null if there is neither.
    public @Nullable Cell find(int column, Bytes element) {
        Cell place = Cell.tombstone(column, element, 0);
        int at = Collections.binarySearch(cells, place, Cell::comparePlaces);
        return at < 0 ? null : cells.get(at);
    }

    public boolean contains(Cell cell) {
        return indexOf(cell) >= 0;
    }

    /// The position of exactly this cell in [#all]; negative if it is not there.
    int indexOf(Cell cell) {
        int at = Collections.binarySearch(cells, cell, Cell::comparePlaces);
        return at >= 0 && cells.get(at).equals(cell) ? at : -1;
    }

    /// Of the range deletions of this head row, the latest that has the row; null if none has.
    public @Nullable Cell deletionOfRow(Bytes clustering) {
        Cell latest = null;
        for (Cell cell : cells) {
            if (cell.kind() != Cell.Kind.RANGE_DELETION) break;
            if (cell.deletesRow(clustering) && !deletes(latest, cell)) latest = cell;
        }
        return latest;
    }

    public boolean hasRowDeletion() {
        return cells.stream().anyMatch(cell -> cell.kind() == Cell.Kind.ROW_DELETION);
    }

    public boolean hasRangeDeletion() {
        return !cells.isEmpty() && cells.get(0).kind() == Cell.Kind.RANGE_DELETION;
    }

    /// Without the cells that a deletion of their row removes; null stands for none.
    public Cells after(@Nullable Cell deletion) {
        if (deletion == null) return this;
        return new Cells(cells.stream().filter(cell -> !deletes(deletion, cell)).toList());
    }

    /// The values that have not expired.
    public Cells live(long nowSeconds) {
        for (Cell any : cells)
            if (!any.isLive(nowSeconds))
                return new Cells(cells.stream().filter(cell -> cell.isLive(nowSeconds)).toList());
        return this;
    }

    /// When the last value expires: `written` if there is none, zero if one stays.
    HybridTime expiry(HybridTime written) {
        HybridTime last = written;
        for (Cell cell : cells) {
            if (cell.kind() != Cell.Kind.VALUE) continue;
            if (!cell.expires()) return HybridTime.ZERO;
            last = HybridTime.max(last, HybridTime.ofMillis(1000 * cell.expirySeconds()));
        }
        return last;
    }

    /// Cells that are in order already, and of which none deletes another.
    static Cells ofPart(List<Cell> part) {
        return new Cells(part);
    }

    /// A timestamp or an expiry is written only where it differs from that of the cell before.
    @SuppressWarnings("EnumOrdinal") // golden bytes keep the order
    public Bytes encode() {
        int size = 16;
        for (Cell cell : cells) size += 6 + cell.element().length() + cell.value().length();
        WireWriter out = new WireWriter(size).u8(FORMAT).varint(cells.size());
        Cell before = Cell.marker(0);
        for (Cell cell : cells) {
            boolean hasTimestamp = cell.timestamp() != before.timestamp();
            boolean hasExpiry =
                    cell.expirySeconds() != before.expirySeconds()
                            || cell.ttlSeconds() != before.ttlSeconds();
            out.u8(
                    cell.kind().ordinal()
                            | (cell.element().isEmpty() ? 0 : HAS_ELEMENT)
                            | (hasTimestamp ? HAS_TIMESTAMP : 0)
                            | (hasExpiry ? HAS_EXPIRY : 0));
            out.varint(cell.column());
            if (!cell.element().isEmpty()) out.bytes(cell.element());
            if (hasTimestamp) out.i64(cell.timestamp());
            if (hasExpiry) out.varint(cell.ttlSeconds()).varint(cell.expirySeconds());
            out.bytes(cell.value());
            before = cell;
        }
        return out.take();
    }

    /// Costs less than [#encode].
    public long encodedBytesAtMost() {
        long bytes = MAX_HEADER_BYTES;
        for (Cell cell : cells)
            bytes += (long) MAX_HEADER_BYTES + cell.element().length() + cell.value().length();
        return bytes;
    }

    /// Encodings of at most `maxBytes` each that merge to these cells, if no single one is larger.
    public List<Bytes> encodeInParts(int maxBytes) {
        Bytes whole = encode();
        if (whole.length() <= maxBytes || cells.size() < 2) return List.of(whole);
        int half = cells.size() / 2;
        List<Bytes> parts =
                new ArrayList<>(new Cells(cells.subList(0, half)).encodeInParts(maxBytes));
        parts.addAll(new Cells(cells.subList(half, cells.size())).encodeInParts(maxBytes));
        return parts;
    }

    /// Reads what [#encode] wrote. Throws [MalformedDataException] for most other bytes, and
    /// [#decodeUntrusted] for all.
    public static Cells decode(Bytes encoded) {
        WireReader in = new WireReader(encoded);
        if (in.u8() != FORMAT) throw new MalformedDataException("unknown format of cells");
        int count = in.count();
        List<Cell> cells = new ArrayList<>(count);
        long timestamp = 0;
        int ttlSeconds = 0;
        long expirySeconds = 0;
        for (int i = 0; i < count; i++) {
            int flags = in.u8();
            if ((flags & KIND_MASK) >= KINDS.length)
                throw new MalformedDataException("unknown kind of cell");
            int column = in.varintAsInt();
            Bytes element = (flags & HAS_ELEMENT) == 0 ? Bytes.EMPTY : in.bytes();
            if ((flags & HAS_TIMESTAMP) != 0) timestamp = in.i64();
            if ((flags & HAS_EXPIRY) != 0) {
                ttlSeconds = in.varintAsInt();
                expirySeconds = in.varint();
            }
            Cell.Kind kind = KINDS[flags & KIND_MASK];
            cells.add(
                    new Cell(
                            kind,
                            column,
                            element,
                            in.bytes(),
                            timestamp,
                            ttlSeconds,
                            expirySeconds));
        }
        in.requireEnd();
        return new Cells(cells);
    }

    /// Reads the value of a client's put.
    public static Cells decodeUntrusted(Bytes encoded) {
        Cells read = decode(encoded);
        Cell before = null;
        for (Cell cell : read.cells) {
            if (!isWellFormed(cell)) throw new MalformedDataException("a cell is malformed");
            if (before != null && Cell.comparePlaces(before, cell) >= 0)
                throw new MalformedDataException("the cells are not in order");
            before = cell;
        }
        if (read.isEmpty() || withoutDeleted(read.cells).size() < read.cells.size())
            throw new MalformedDataException("there is no cell, or one deletes another");
        return read;
    }

    private static boolean isWellFormed(Cell cell) {
        boolean isPlain = cell.element().isEmpty() && cell.value().isEmpty();
        if (cell.kind() != Cell.Kind.VALUE && (cell.expires() || cell.ttlSeconds() != 0))
            return false;
        return switch (cell.kind()) {
            case RANGE_DELETION ->
                    cell.column() == Cell.ROW
                            && (cell.value().isEmpty()
                                    || cell.element().compareTo(cell.value()) < 0);
            case ROW_DELETION -> cell.column() == Cell.ROW && isPlain;
            case COLUMN_DELETION -> cell.column() != Cell.ROW && isPlain;
            case VALUE -> cell.expirySeconds() >= 0 && cell.expirySeconds() <= MAX_EXPIRY_SECONDS;
            case TOMBSTONE -> cell.value().isEmpty();
            case INCREMENT -> cell.element().isEmpty() && cell.value().length() == Long.BYTES;
        };
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Cells that && cells.equals(that.cells);
    }

    @Override
    public int hashCode() {
        return cells.hashCode();
    }

    @Override
    public String toString() {
        return cells.toString();
    }
}
