package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A value that queries do not see, although no writer has read and replaced it.
///
/// @param count 1, except for [Kind#DISCARDED]
public record Conflict(int column, Kind kind, long count, Side lost, Side kept) {
    /// The ordinals are stored.
    public enum Kind {
        /// A concurrent write has won.
        OVERWRITTEN,
        /// It came with a conditional insert of a row that existed elsewhere.
        DUPLICATE,
        /// The row was deleted.
        DELETED,
        /// Stands for at least `count` conflicts for which the row had no room. It has only the
        /// time of the latest.
        DISCARDED,
        /// The parent of its row was deleted.
        ORPHANED
    }

    /// One of the two writes.
    ///
    /// @param slot empty if its node is unknown
    /// @param field the encoded value; null if it is not kept
    public record Side(Bytes slot, long unixNanos, @Nullable Bytes field) {
        public static final Side NONE = new Side(Bytes.EMPTY, 0, null);

        public @Nullable Object value(SqlType type) {
            return field == null ? null : RowFields.decode(type, field);
        }

        private void writeTo(WireWriter out) {
            out.bytes(slot).i64(unixNanos).bytes(field == null ? Bytes.EMPTY : field);
        }

        private Side withoutLargeValue() {
            return field != null && field.length() > ValueWrites.MAX_SLOT_BYTES
                    ? new Side(slot, unixNanos, null)
                    : this;
        }

        private static Side read(WireReader in) {
            Bytes slot = in.bytes();
            long unixNanos = in.i64();
            Bytes field = in.bytes();
            return new Side(slot, unixNanos, field.isEmpty() ? null : field);
        }
    }

    /// False if its column was dropped.
    public boolean belongsTo(TableDefinition table) {
        return kind == Kind.DISCARDED || table.position(column) >= 0;
    }

    public Conflict withoutValues() {
        return new Conflict(
                column,
                kind,
                count,
                new Side(lost.slot, lost.unixNanos, null),
                new Side(kept.slot, kept.unixNanos, null));
    }

    /// Whether a sweep has removed the value, which no statement has asked for.
    boolean isEviction() {
        return kind == Kind.ORPHANED || (kind == Kind.DUPLICATE && kept.equals(Side.NONE));
    }

    /// What a record can hold of it, the most first. A large value that was kept is in the row.
    List<Conflict> recordableForms() {
        return Stream.of(lost, lost.withoutLargeValue())
                .map(side -> new Conflict(column, kind, count, side, kept.withoutLargeValue()))
                .toList();
    }

    /// The same for all who record it.
    Bytes id() {
        return kind == Kind.DISCARDED
                ? Bytes.EMPTY
                : new WireWriter().i64(lost.unixNanos).varint(column).raw(lost.slot).take();
    }

    @SuppressWarnings("EnumOrdinal") // golden bytes keep the order
    Bytes encode() {
        WireWriter out = new WireWriter().varint(column).u8(kind.ordinal()).varint(count);
        lost.writeTo(out);
        kept.writeTo(out);
        return out.take();
    }

    @SuppressWarnings("EnumOrdinal")
    static Conflict decode(Bytes encoded) {
        var in = new WireReader(encoded);
        return new Conflict(
                in.varintAsInt(),
                Kind.values()[in.u8()],
                in.varint(),
                Side.read(in),
                Side.read(in));
    }
}
