package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.inverted.InvertedPart;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.nearest.VectorIndex;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Computes the entries of one secondary index. The key of an entry ends with the key of its row,
/// unless the index allows only one row with these values.
final class BoundIndex {
    /// The entry of one row.
    ///
    /// @param unique whether another row with the same values would have the same key
    record Entry(BoundIndex index, Bytes key, Bytes value, boolean unique) {
        /// Whether the key must be shown to be free. The primary key shows that for its copy.
        boolean needsCheck() {
            return unique && !index.definition.isHidden();
        }
    }

    private final IndexDefinition definition;
    private final int[] positions;
    private final List<@Nullable RowExpression> expressions = new ArrayList<>();
    private final @Nullable RowExpression predicate;
    private final KeyFormat format;
    private final List<InvertedPart> invertedParts;
    private final @Nullable VectorIndex vectors;

    BoundIndex(
            TableDefinition table, IndexDefinition definition, RowScope scope, SqlCatalog catalog) {
        this.definition = definition;
        this.positions = definition.columns().stream().mapToInt(table::position).toArray();
        List<SqlType> types = new ArrayList<>();
        for (IndexDefinition.Part part : definition.parts()) {
            StoredExpression stored = part.expression();
            RowExpression expression =
                    stored == null ? null : scope.value(stored, Clause.INDEX_EXPRESSION);
            expressions.add(expression);
            types.add(expression == null ? table.column(part.column()).type() : expression.type());
        }
        StoredExpression condition = definition.predicate();
        this.predicate =
                condition == null ? null : scope.condition(condition, Clause.INDEX_PREDICATE);
        this.format = KeyFormat.of(definition, types);
        this.invertedParts =
                definition.method().isInverted() ? InvertedPart.of(definition, types) : List.of();
        this.vectors = VectorIndex.of(table, definition, types.getFirst(), catalog).orElse(null);
    }

    /// Null unless it is a vector index with entries.
    @Nullable VectorIndex vectors() {
        return vectors;
    }

    IndexDefinition definition() {
        return definition;
    }

    KeyFormat format() {
        return format;
    }

    List<SqlType> types() {
        return format.types();
    }

    @Nullable Object[] values(Execution execution, @Nullable Object[] row) {
        @Nullable Object[] values = new Object[positions.length];
        for (int i = 0; i < values.length; i++) {
            RowExpression expression = expressions.get(i);
            values[i] =
                    expression == null
                            ? LargeValue.load(row[positions[i]])
                            : expression.evaluate(execution, row);
        }
        return values;
    }

    boolean includes(Execution execution, @Nullable Object[] row) {
        return predicate == null || Objects.equals(predicate.evaluate(execution, row), true);
    }

    /// None if the index leaves the row out. Only an inverted index has more than one.
    List<Entry> entries(Execution execution, @Nullable Object[] row, Bytes rowKey) {
        if (!includes(execution, row)) return List.of();
        @Nullable Object[] values = values(execution, row);
        boolean hasNull = Arrays.asList(values).contains(null);
        if (hasNull && definition.isHidden()) return List.of();
        Bytes pointer = rowKey.slice(StorageKeys.PREFIX_BYTES, rowKey.length());
        if (definition.method().isApproximate()) return vectorEntries(values[0], pointer);
        if (!invertedParts.isEmpty()) return invertedEntries(values, pointer);
        boolean unique = definition.isUnique() && !(hasNull && definition.nullsDistinct());
        Bytes key = format.key(values);
        return List.of(
                new Entry(
                        this, unique ? key : ShortenedKeys.ofEntry(key, pointer), pointer, unique));
    }

    private List<Entry> vectorEntries(@Nullable Object value, Bytes pointer) {
        if (vectors == null || value == null || !vectors.hasPoint(value)) return List.of();
        Bytes key = ShortenedKeys.shorten(vectors.keyOf(value).concat(pointer));
        return List.of(new Entry(this, key, pointer, false));
    }

    private List<Entry> invertedEntries(@Nullable Object[] values, Bytes pointer) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value == null) continue;
            for (Bytes key : invertedParts.get(i).keysOf(value))
                entries.add(new Entry(this, key.concat(pointer), pointer, false));
        }
        return entries;
    }
}
