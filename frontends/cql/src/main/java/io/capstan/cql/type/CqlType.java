package io.capstan.cql.type;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A type of CQL. `toString` gives it as CQL writes it.
///
/// A collection or user type that is not frozen is stored as a cell per element. Everything inside
/// another type is frozen.
public sealed interface CqlType
        permits Scalar,
                CqlType.ListType,
                CqlType.SetType,
                CqlType.MapType,
                CqlType.TupleType,
                CqlType.UserType,
                CqlType.VectorType {
    record ListType(CqlType element, boolean frozen) implements CqlType {
        @Override
        public String toString() {
            return frozenIf(frozen, "list<" + element + ">");
        }
    }

    record SetType(CqlType element, boolean frozen) implements CqlType {
        @Override
        public String toString() {
            return frozenIf(frozen, "set<" + element + ">");
        }
    }

    record MapType(CqlType key, CqlType value, boolean frozen) implements CqlType {
        @Override
        public String toString() {
            return frozenIf(frozen, "map<" + key + ", " + value + ">");
        }
    }

    record TupleType(List<CqlType> fields) implements CqlType {
        @Override
        public String toString() {
            return fields.stream()
                    .map(CqlType::toString)
                    .collect(Collectors.joining(", ", "frozen<tuple<", ">>"));
        }
    }

    record UserType(
            String keyspace, String name, List<String> names, List<CqlType> fields, boolean frozen)
            implements CqlType {
        @Override
        public String toString() {
            return frozenIf(frozen, Identifiers.quote(name));
        }
    }

    record VectorType(CqlType element, int dimension) implements CqlType {
        @Override
        public String toString() {
            return "vector<" + element + ", " + dimension + ">";
        }
    }

    private static String frozenIf(boolean frozen, String type) {
        return frozen ? "frozen<" + type + ">" : type;
    }

    default boolean isCollection() {
        return this instanceof ListType || this instanceof SetType || this instanceof MapType;
    }

    default boolean isMultiCell() {
        return switch (this) {
            case ListType list -> !list.frozen;
            case SetType set -> !set.frozen;
            case MapType map -> !map.frozen;
            case UserType user -> !user.frozen;
            case Scalar _, TupleType _, VectorType _ -> false;
        };
    }

    /// The types directly inside this one.
    default List<CqlType> parts() {
        return switch (this) {
            case Scalar _ -> List.of();
            case ListType list -> List.of(list.element);
            case SetType set -> List.of(set.element);
            case MapType map -> List.of(map.key, map.value);
            case TupleType tuple -> tuple.fields;
            case UserType user -> user.fields;
            case VectorType vector -> List.of(vector.element);
        };
    }

    /// The type of the element at this position of [Elements#split].
    default CqlType partAt(int position) {
        return parts().get(position % parts().size());
    }

    default CqlType withParts(List<CqlType> parts, boolean frozen) {
        return switch (this) {
            case Scalar _ -> this;
            case ListType _ -> new ListType(parts.getFirst(), frozen);
            case SetType _ -> new SetType(parts.getFirst(), frozen);
            case MapType _ -> new MapType(parts.getFirst(), parts.getLast(), frozen);
            case TupleType _ -> new TupleType(parts);
            case UserType user -> new UserType(user.keyspace, user.name, user.names, parts, frozen);
            case VectorType vector -> new VectorType(parts.getFirst(), vector.dimension);
        };
    }

    default CqlType freeze() {
        return withParts(parts().stream().map(CqlType::freeze).toList(), true);
    }

    /// Whether this type, or one inside it, passes the test.
    default boolean refersTo(Predicate<CqlType> test) {
        return test.test(this) || parts().stream().anyMatch(part -> part.refersTo(test));
    }

    /// How many scalars a value without nulls has at least.
    default long leastScalars() {
        if (this instanceof Scalar || isCollection()) return 1;
        return parts().stream().mapToLong(CqlType::leastScalars).sum()
                * (this instanceof VectorType vector ? vector.dimension : 1);
    }

    /// How errors name a type that [#hasDuration].
    default String durationKind() {
        return this instanceof Scalar
                ? "duration columns"
                : (isCollection() ? "collection" : Elements.kind(this)) + "s containing durations";
    }

    default boolean hasDuration() {
        return refersTo(type -> type == Scalar.DURATION);
    }
}
