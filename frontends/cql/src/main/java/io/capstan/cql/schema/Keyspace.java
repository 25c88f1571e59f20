package io.capstan.cql.schema;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.cql.error.CqlException;
import io.capstan.cql.syntax.TypeName;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.CqlType.UserType;
import io.capstan.cql.type.Scalar;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A keyspace. Its columns and types contain the user types that they use, so these change
/// together.
public record Keyspace(
        String name,
        SortedMap<String, String> replication,
        boolean durableWrites,
        SortedMap<String, UserType> types,
        SortedMap<String, Table> tables) {
    /// A type of vectors with more is refused.
    private static final int MAX_VECTOR_SCALARS = 65_536;

    /// The number of replicas that the replication options ask for, over all data centres.
    public int replicas() {
        return replication.entrySet().stream()
                .filter(option -> !option.getKey().equals("class"))
                .mapToInt(option -> Integer.parseInt(option.getValue()))
                .sum();
    }

    public Keyspace withTable(Table table) {
        return new Keyspace(
                name, replication, durableWrites, types, changed(tables, table.name(), table));
    }

    public Keyspace withEachIndex(UnaryOperator<Index> change) {
        var changed = new TreeMap<>(tables);
        changed.replaceAll(
                (_, table) -> table.withIndexes(table.indexes().stream().map(change).toList()));
        return new Keyspace(name, replication, durableWrites, types, changed);
    }

    public Keyspace withoutTable(String table) {
        return new Keyspace(name, replication, durableWrites, types, changed(tables, table, null));
    }

    public Keyspace withoutType(String type) {
        return new Keyspace(name, replication, durableWrites, changed(types, type, null), tables);
    }

    /// Also replaces the type wherever it is used.
    public Keyspace withType(UserType type) {
        SortedMap<String, UserType> newTypes = changed(types, type.name(), type);
        newTypes.replaceAll((_, each) -> (UserType) replace(each, type));
        var newTables = new TreeMap<>(tables);
        newTables.replaceAll((_, table) ->
                table.withColumns(
                        table.columns().stream()
                                .map(column -> column.typed(replace(column.type(), type)))
                                .toList(),
                        table.dropped()));
        return new Keyspace(name, replication, durableWrites, newTypes, newTables);
    }

    private static CqlType replace(CqlType type, UserType replacement) {
        if (type instanceof UserType user && user.name().equals(replacement.name()))
            return user.frozen() ? replacement.freeze() : replacement;
        return type.withParts(
                type.parts().stream().map(part -> replace(part, replacement)).toList(),
                !type.isMultiCell());
    }

    static <T> SortedMap<String, T> changed(
            SortedMap<String, T> map, String key, @Nullable T value) {
        var copy = new TreeMap<>(map);
        if (value == null) copy.remove(key);
        else copy.put(key, value);
        return copy;
    }

    public @Nullable Table tableWithIndex(String index) {
        return tables.values().stream()
                .filter(table ->
                        table.indexes().stream().anyMatch(each -> each.name().equals(index)))
                .findFirst()
                .orElse(null);
    }

    public CqlType resolve(TypeName type) {
        return resolve(type, false);
    }

    private CqlType resolve(TypeName type, boolean frozen) {
        return switch (type) {
            case TypeName.Native(Scalar scalar) -> scalar;
            case TypeName.Vector(TypeName element, int dimension) -> {
                check(
                        dimension > 0,
                        "vectors may only have positive dimensions; given {}",
                        dimension);
                var vector = new CqlType.VectorType(resolve(element, true), dimension);
                check(
                        vector.leastScalars() <= MAX_VECTOR_SCALARS,
                        "A value of type {} would have more than {} parts",
                        vector,
                        MAX_VECTOR_SCALARS);
                yield vector;
            }
            case TypeName.User user -> {
                check(
                        user.keyspace() == null || user.keyspace().equals(name),
                        "Statement on keyspace {} cannot refer to a user type in keyspace {}; user types can only be used in the keyspace they are defined in",
                        name,
                        user.keyspace());
                UserType found = types.get(user.name());
                if (found == null) throw invalid("Unknown type {}.{}", name, user.name());
                yield frozen ? found.freeze() : found;
            }
            case TypeName.Generic generic -> resolveGeneric(generic, frozen);
        };
    }

    private CqlType resolveGeneric(TypeName.Generic type, boolean frozen) {
        if (type.name().equals("frozen")) {
            if (type.parts().getFirst() instanceof TypeName.Native scalar)
                throw CqlException.syntax(
                        "frozen<> is only allowed on collections, tuples, and user-defined types (got {})",
                        scalar);
            return resolve(type.parts().getFirst(), true);
        }
        boolean tuple = type.name().equals("tuple");
        List<CqlType> parts =
                type.parts().stream().map(part -> resolve(part, frozen || tuple)).toList();
        for (CqlType part : parts) {
            check(
                    !part.isMultiCell(),
                    "Non-frozen {} are not allowed inside collections: {}",
                    part.isCollection() ? "collections" : "UDTs",
                    type);
            check(
                    part != Scalar.COUNTER,
                    tuple
                            ? "Counters are not allowed inside tuples"
                            : "Counters are not allowed inside collections: {}",
                    type);
        }
        if (tuple) return new CqlType.TupleType(parts);
        if (type.name().equals("list")) return new CqlType.ListType(parts.getFirst(), frozen);
        boolean set = type.name().equals("set");
        check(
                !parts.getFirst().hasDuration(),
                "Durations are not allowed {}: {}",
                set ? "inside sets" : "as map keys",
                type);
        return set
                ? new CqlType.SetType(parts.getFirst(), frozen)
                : new CqlType.MapType(parts.getFirst(), parts.getLast(), frozen);
    }
}
