package io.capstan.cql.type;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Takes apart and puts together the values of collections, tuples, user types and vectors.
///
/// The elements of a map are its keys and values in turn. Only fields may be null.
public final class Elements {
    private Elements() {}

    public static List<@Nullable Bytes> split(CqlType type, Bytes value) {
        var in = new BodyReader(value, ErrorKind.INVALID, kind(type));
        var elements = new ArrayList<@Nullable Bytes>();
        if (type instanceof CqlType.VectorType vector) {
            int width = fixedWidth(vector.element());
            for (int i = 0; i < vector.dimension(); i++)
                elements.add(in.raw(width > 0 ? width : (int) in.unsignedVint()));
        } else if (type.isCollection()) {
            long count = value.isEmpty() ? 0 : (long) in.int32() * type.parts().size();
            check(count >= 0, "Not enough bytes to read a {}", kind(type));
            for (long i = 0; i < count; i++) elements.add(in.value());
        } else {
            for (int i = 0; i < type.parts().size(); i++)
                elements.add(in.remaining() > 0 ? in.value() : null);
        }
        check(in.remaining() == 0, "Unexpected extraneous bytes after {} value", kind(type));
        return elements;
    }

    /// The elements of a collection or vector, of which null has none.
    public static List<Bytes> of(CqlType type, @Nullable Bytes value) {
        var elements = new ArrayList<Bytes>();
        if (value == null) return elements;
        for (Bytes element : split(type, value)) {
            if (element == null) throw invalid("null is not supported inside collections");
            elements.add(element);
        }
        return elements;
    }

    /// Keeps the order of the elements.
    public static Bytes join(CqlType type, List<? extends @Nullable Bytes> elements) {
        var out = new BodyWriter();
        if (type.isCollection()) out.int32(elements.size() / type.parts().size());
        for (Bytes element : elements) {
            if (type instanceof CqlType.VectorType vector && element != null) {
                if (fixedWidth(vector.element()) == 0) out.unsignedVint(element.length());
                out.raw(element);
            } else {
                out.value(element);
            }
        }
        return out.toBytes();
    }

    /// Sorts the elements of a set or map first. Of equal keys, the last value stays.
    public static Bytes joinSorted(CqlType type, List<? extends @Nullable Bytes> elements) {
        if (!(type instanceof CqlType.SetType || type instanceof CqlType.MapType))
            return join(type, elements);
        int step = type.parts().size();
        var positions = new TreeMap<Bytes, Integer>();
        for (int i = 0; i < elements.size(); i += step)
            positions.put(OrderedBytes.of(type.partAt(0), elements.get(i)), i);
        var sorted = new ArrayList<@Nullable Bytes>();
        for (int position : positions.values())
            sorted.addAll(elements.subList(position, position + step));
        return join(type, sorted);
    }

    /// The value of a map under a key, or the element of a set that equals it.
    public static @Nullable Bytes lookUp(CqlType type, @Nullable Bytes value, Bytes key) {
        List<Bytes> elements = of(type, value);
        int step = type.parts().size();
        for (int i = 0; i < elements.size(); i += step) {
            if (OrderedBytes.compare(type.partAt(0), elements.get(i), key) == 0)
                return elements.get(i + step - 1);
        }
        return null;
    }

    /// Whether a collection has this value; for the keys of maps see [#lookUp].
    public static boolean contains(CqlType type, @Nullable Bytes value, Bytes wanted) {
        List<Bytes> elements = of(type, value);
        int step = type.parts().size();
        for (int i = step - 1; i < elements.size(); i += step) {
            if (OrderedBytes.compare(type.partAt(i), elements.get(i), wanted) == 0) return true;
        }
        return false;
    }

    /// Drivers send a length before the four narrow or late types, although theirs never varies.
    private static int fixedWidth(CqlType type) {
        if (type instanceof CqlType.VectorType vector)
            return fixedWidth(vector.element()) * vector.dimension();
        if (type == Scalar.TINYINT
                || type == Scalar.SMALLINT
                || type == Scalar.DATE
                || type == Scalar.TIME) return 0;
        return type instanceof Scalar scalar ? scalar.width() : 0;
    }

    public static String kind(CqlType type) {
        return switch (type) {
            case CqlType.ListType _ -> "list";
            case CqlType.SetType _ -> "set";
            case CqlType.MapType _ -> "map";
            case CqlType.TupleType _ -> "tuple";
            case CqlType.UserType _ -> "UDT";
            case CqlType.VectorType _ -> "vector";
            case Scalar scalar -> scalar.toString();
        };
    }
}
