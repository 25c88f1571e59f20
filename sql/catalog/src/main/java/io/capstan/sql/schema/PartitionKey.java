package io.capstan.sql.schema;

import java.util.List;
import java.util.function.UnaryOperator;

/// How a partitioned table divides its rows among its partitions.
///
/// @param parts columns or expressions; their direction has no meaning
public record PartitionKey(Strategy strategy, List<IndexDefinition.Part> parts) {
    /// The word after PARTITION BY.
    public enum Strategy {
        RANGE,
        LIST,
        HASH
    }

    public PartitionKey {
        parts = List.copyOf(parts);
    }

    public PartitionKey mapExpressions(UnaryOperator<StoredExpression> change) {
        return new PartitionKey(
                strategy,
                parts.stream()
                        .map(part ->
                                part.expression() == null
                                        ? part
                                        : part.withKey(0, change.apply(part.expression())))
                        .toList());
    }

    public boolean uses(int column) {
        return parts.stream()
                .anyMatch(part ->
                        part.expression() == null
                                ? part.column() == column
                                : part.expression().columns().contains(column));
    }
}
