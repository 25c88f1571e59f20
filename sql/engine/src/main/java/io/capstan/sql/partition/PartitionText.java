package io.capstan.sql.partition;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.schema.PartitionBound;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes the bounds of one table's partitions as SQL, in the words of PostgreSQL.
public record PartitionText(PartitionKeys keys, TypeContext context) {
    public String bound(PartitionBound bound) {
        return switch (bound) {
            case PartitionBound.Default _ -> "DEFAULT";
            case PartitionBound.In list ->
                    list.values().stream()
                            .map(value -> literal(value, 0))
                            .collect(Collectors.joining(", ", "FOR VALUES IN (", ")"));
            case PartitionBound.Range range ->
                    "FOR VALUES FROM " + edge(range.from()) + " TO " + edge(range.to());
            case PartitionBound.Hash hash ->
                    "FOR VALUES WITH (modulus "
                            + hash.modulus()
                            + ", remainder "
                            + hash.remainder()
                            + ")";
        };
    }

    public String edge(PartitionBound.Edge edge) {
        return IntStream.range(0, keys.parts().size())
                .mapToObj(i ->
                        i < edge.values().size()
                                ? literal(edge.values().get(i), i)
                                : edge.high() ? "MAXVALUE" : "MINVALUE")
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private String literal(Bytes stored, int part) {
        SqlType type = keys.types().get(part);
        Object value = PartitionMap.decode(stored, type);
        if (value == null) return "NULL";
        if (value instanceof Boolean) return value.toString();
        String text = TextFormat.format(type, value, context);
        boolean isPlainNumber =
                (type.is(SqlType.INT4) && text.matches("\\d+"))
                        || (type.is(SqlType.NUMERIC) && text.matches("\\d+\\.\\d+"));
        return isPlainNumber ? text : "'" + text.replace("'", "''") + "'";
    }

    /// The conditions that the rows of a partition meet. `siblings` matter to a default partition.
    public List<String> conditions(PartitionBound bound, List<TableDefinition> siblings) {
        return switch (bound) {
            case PartitionBound.In list -> ofValues(list.values());
            case PartitionBound.Range range -> Stream.concat(notNull(), ofRange(range)).toList();
            case PartitionBound.Hash hash ->
                    List.of(
                            SqlErrors.format(
                                    "satisfies_hash_partition('%s'::oid, %s, %s, %s)",
                                    keys.table().oid(),
                                    hash.modulus(),
                                    hash.remainder(),
                                    String.join(", ", PartitionKeys.texts(keys.table()))));
            case PartitionBound.Default _ -> ofRest(siblings);
        };
    }

    private List<String> ofRest(List<TableDefinition> siblings) {
        List<Bytes> values = new ArrayList<>();
        List<String> ranges = new ArrayList<>();
        for (TableDefinition sibling : siblings) {
            if (sibling.traits().bound() instanceof PartitionBound.In list)
                values.addAll(list.values());
            if (sibling.traits().bound() instanceof PartitionBound.Range range)
                ranges.add(join(ofRange(range).toList(), " AND "));
        }
        if (values.isEmpty() && ranges.isEmpty()) return List.of();
        SqlType type = keys.types().getFirst();
        values.sort((a, b) ->
                Values.compareNullsLast(
                        type, PartitionMap.decode(a, type), PartitionMap.decode(b, type)));
        List<String> taken =
                ranges.isEmpty()
                        ? ofValues(values)
                        : Stream.concat(notNull(), Stream.of(join(ranges, " OR "))).toList();
        return List.of("(NOT " + join(taken, " AND ") + ")");
    }

    private Stream<String> notNull() {
        return PartitionKeys.texts(keys.table()).stream().map(key -> "(" + key + " IS NOT NULL)");
    }

    private List<String> ofValues(List<Bytes> all) {
        List<String> values =
                all.stream()
                        .filter(value ->
                                PartitionMap.decode(value, keys.types().getFirst()) != null)
                        .map(value -> constant(value, 0))
                        .toList();
        String isNull = "(" + PartitionKeys.texts(keys.table()).getFirst() + " IS NULL)";
        if (values.isEmpty()) return List.of(isNull);
        String equal =
                "("
                        + subject(0)
                        + " = "
                        + (values.size() == 1
                                ? values.getFirst()
                                : "ANY (ARRAY[" + String.join(", ", values) + "])")
                        + ")";
        return values.size() < all.size()
                ? List.of("(" + isNull + " OR " + equal + ")")
                : Stream.concat(notNull(), Stream.of(equal)).toList();
    }

    private Stream<String> ofRange(PartitionBound.Range range) {
        List<Bytes> from = range.from().values();
        List<Bytes> to = range.to().values();
        List<String> conditions = new ArrayList<>();
        int first = 0;
        for (;
                first < Math.min(from.size(), to.size()) && from.get(first).equals(to.get(first));
                first++) conditions.add(comparison(from, first, "="));
        if (first < from.size())
            conditions.add(
                    beyond(
                            from,
                            first,
                            ">",
                            from.size() == keys.parts().size() || !range.from().high()));
        if (first < to.size())
            conditions.add(
                    beyond(to, first, "<", to.size() < keys.parts().size() && range.to().high()));
        return conditions.isEmpty() ? Stream.empty() : conditions.stream();
    }

    private String beyond(List<Bytes> values, int first, String operator, boolean inclusive) {
        List<String> alternatives = new ArrayList<>();
        List<String> equal = new ArrayList<>();
        for (int i = first; i < values.size(); i++) {
            String last =
                    comparison(
                            values,
                            i,
                            inclusive && i == values.size() - 1 ? operator + "=" : operator);
            alternatives.add(
                    join(Stream.concat(equal.stream(), Stream.of(last)).toList(), " AND "));
            equal.add(comparison(values, i, "="));
        }
        return join(alternatives, " OR ");
    }

    private String comparison(List<Bytes> values, int part, String operator) {
        return "(" + subject(part) + " " + operator + " " + constant(values.get(part), part) + ")";
    }

    private String subject(int part) {
        String key = PartitionKeys.texts(keys.table()).get(part);
        return keys.types().get(part).is(SqlType.VARCHAR) ? "(" + key + ")::text" : key;
    }

    private String constant(Bytes value, int part) {
        String literal = literal(value, part);
        return literal.startsWith("'") ? literal + "::" + keys.types().get(part).format() : literal;
    }

    public static String join(List<String> conditions, String operator) {
        if (conditions.isEmpty()) return "true";
        return conditions.size() == 1
                ? conditions.getFirst()
                : "(" + String.join(operator, conditions) + ")";
    }
}
