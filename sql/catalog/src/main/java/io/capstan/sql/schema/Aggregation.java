package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.function.DeclaredType;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// How a user's aggregate works. Only the transition and the final function ever run; the others
/// are optimizations, and are kept for dumps.
///
/// @param functions by the names of their clauses, such as `sfunc`
/// @param types `stype`, and `mstype` if there is one
/// @param texts the values of the other clauses, such as `initcond`
public record Aggregation(
        SortedMap<String, FunctionReference> functions,
        SortedMap<String, DeclaredType> types,
        SortedMap<String, String> texts) {
    public DeclaredType stateType() {
        return Objects.requireNonNull(types.get("stype"));
    }

    public boolean isOn(String clause) {
        return "true".equals(texts.get(clause));
    }

    Aggregation mapTypes(UnaryOperator<DeclaredType> change) {
        var changed = new TreeMap<>(types);
        changed.replaceAll((_, type) -> change.apply(type));
        return new Aggregation(functions, changed, texts);
    }

    static Aggregation read(WireReader in) {
        return new Aggregation(
                readMap(in, FunctionReference::read),
                readMap(in, RoutineDefinition::readType),
                readMap(in, WireReader::text));
    }

    void write(WireWriter out) {
        FieldCodec.writeList(
                out,
                List.copyOf(functions.entrySet()),
                (_, each) -> each.getValue().write(out.text(each.getKey())));
        FieldCodec.writeList(
                out,
                List.copyOf(types.entrySet()),
                (_, each) -> RoutineDefinition.writeType(out.text(each.getKey()), each.getValue()));
        FieldCodec.writeList(
                out,
                List.copyOf(texts.entrySet()),
                (_, each) -> out.text(each.getKey()).text(each.getValue()));
    }

    private static <T> SortedMap<String, T> readMap(WireReader in, Function<WireReader, T> value) {
        var map = new TreeMap<String, T>();
        for (int left = in.count(); left > 0; left--) map.put(in.text(), value.apply(in));
        return map;
    }
}
