package io.capstan.cql.row;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.schema.Column;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import io.capstan.kernel.cell.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The cells of collections and user types that are not frozen. This is a stored format.
///
/// | type | element of the cell | value of the cell |
/// | --- | --- | --- |
/// | set | the [OrderedBytes] of the member | empty |
/// | map | the [OrderedBytes] of the key | the value |
/// | list | when it was added (negative if in front), random bits, its position then | the value |
/// | user type | the position of the field, two bytes | the value |
///
/// A key that contains decimals is also put before the value, because only there it keeps its
/// scale.
public final class ElementCells {
    private ElementCells() {}

    /// Whether [OrderedBytes] may decode a value of this type to an equal one that is written
    /// differently.
    public static boolean losesScale(CqlType type) {
        return type.refersTo(part -> part == Scalar.DECIMAL);
    }

    /// The cells that hold a value; `listPrefix` places the elements of a list.
    public static List<Cell> of(
            Column column, Bytes value, long timestamp, Supplier<Bytes> listPrefix) {
        CqlType type = column.type();
        if (!type.isMultiCell())
            return List.of(Cell.value(column.id(), Bytes.EMPTY, value, timestamp));
        var cells = new ArrayList<Cell>();
        if (type instanceof CqlType.UserType) {
            List<@Nullable Bytes> fields = Elements.split(type, value);
            for (int i = 0; i < fields.size(); i++) {
                Bytes field = fields.get(i);
                if (field != null)
                    cells.add(Cell.value(column.id(), fieldPath(i), field, timestamp));
            }
            return cells;
        }
        List<Bytes> elements = Elements.of(type, value);
        Bytes prefix = type instanceof CqlType.ListType ? listPrefix.get() : null;
        for (int i = 0; i < elements.size(); i += type.parts().size()) {
            if (prefix != null)
                cells.add(
                        Cell.value(
                                column.id(),
                                prefix.concat(Numbers.ofInt(i)),
                                elements.get(i),
                                timestamp));
            else
                cells.add(
                        entry(
                                column,
                                elements.get(i),
                                type instanceof CqlType.MapType ? elements.get(i + 1) : Bytes.EMPTY,
                                timestamp));
        }
        return cells;
    }

    public static Bytes listPrefix(long signedMicros, long random) {
        return new BodyWriter(12)
                .int64(signedMicros ^ Long.MIN_VALUE)
                .int32((int) random)
                .toBytes();
    }

    public static Bytes fieldPath(int position) {
        return Numbers.ofWidth(position, 2);
    }

    public static Cell entry(Column column, Bytes key, Bytes value, long timestamp) {
        CqlType keyType = column.type().partAt(0);
        return Cell.value(
                column.id(),
                OrderedBytes.of(keyType, key),
                losesScale(keyType) ? new BodyWriter().value(key).raw(value).toBytes() : value,
                timestamp);
    }

    /// The member of a set, or the key of a map.
    static Bytes key(CqlType type, Cell cell) {
        if (losesScale(type.partAt(0))) return cell.value().slice(4, 4 + cell.value().intAt(0));
        return new OrderedBytes(cell.element()).read(type.partAt(0), false);
    }

    /// What `CONTAINS` compares.
    static Bytes value(CqlType type, Cell cell) {
        if (type instanceof CqlType.SetType) return key(type, cell);
        return type instanceof CqlType.MapType && losesScale(type.partAt(0))
                ? cell.value().slice(4 + cell.value().intAt(0), cell.value().length())
                : cell.value();
    }

    static Bytes join(CqlType type, List<Cell> cells) {
        var elements = new ArrayList<@Nullable Bytes>();
        for (Cell cell : cells) {
            if (type instanceof CqlType.MapType) elements.add(key(type, cell));
            while (!type.isCollection() && elements.size() < Numbers.signed(cell.element()))
                elements.add(null);
            elements.add(value(type, cell));
        }
        if (type.isCollection()) return Elements.join(type, elements);
        while (elements.size() < type.parts().size()) elements.add(null);
        // Another node may know a field that this one does not.
        return Elements.join(type, elements.subList(0, type.parts().size()));
    }
}
