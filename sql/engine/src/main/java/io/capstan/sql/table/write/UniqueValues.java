package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.ExtensionType;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TypeDefinition;
import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.table.DetachedScope;
import io.capstan.sql.table.KeyFormat;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes, outside any statement, which value a row has in one unique index or exclusion
/// constraint. Two rows can conflict there only if their values are equal.
public final class UniqueValues {
    /// The errors that do not follow from the row: those of the connection, the transaction,
    /// resources, an operator, the system, and defects.
    private static final List<String> CLASSES_OF_CIRCUMSTANCES =
            List.of("08", "40", "53", "55", "57", "58", "XX");

    private final BoundIndex index;
    private final Supplier<Execution> executions;
    private final KeyFormat format;

    private UniqueValues(
            SqlCatalog catalog,
            TableDefinition table,
            IndexDefinition definition,
            FunctionContext context) {
        var names = new DetachedScope(catalog, table, context);
        index = new BoundIndex(table, definition, names.scope(), catalog);
        executions = names.finish();
        int parts =
                definition.isExclusion()
                        ? (int)
                                table.traits().of(definition.oid()).exclusionOperators().stream()
                                        .takeWhile("="::equals)
                                        .count()
                        : definition.parts().size();
        format =
                new KeyFormat(
                        definition.oid(),
                        definition.parts().subList(0, parts),
                        index.types().subList(0, parts),
                        KeyBuckets.NONE);
    }

    /// Empty if the index needs a routine, operator or collation of a user.
    public static Optional<UniqueValues> of(
            SqlCatalog catalog,
            TableDefinition table,
            IndexDefinition index,
            FunctionContext context) {
        boolean namesOnlyTypes =
                Stream.concat(
                                Stream.ofNullable(index.predicate()),
                                index.parts().stream()
                                        .flatMap(part -> Stream.ofNullable(part.expression())))
                        .flatMap(expression -> expression.bindings().objects().stream())
                        .allMatch(oid ->
                                catalog.entry(oid)
                                        .filter(each ->
                                                each instanceof TypeDefinition
                                                        || each instanceof ExtensionType)
                                        .isPresent());
        try {
            return namesOnlyTypes
                    ? Optional.of(new UniqueValues(catalog, table, index, context))
                    : Optional.empty();
        } catch (SqlException _) {
            return Optional.empty();
        }
    }

    /// Whether the values of both can be compared.
    public boolean hasFormatOf(UniqueValues other) {
        return format.types().equals(other.format.types());
    }

    /// It begins with the oid of the index. Null if the row can conflict with no other.
    public @Nullable Bytes of(@Nullable Object[] row) {
        try {
            return compute(row);
        } catch (SqlException failure) {
            if (CLASSES_OF_CIRCUMSTANCES.stream().anyMatch(failure.code()::startsWith))
                throw failure;
            // The row is from before the index, which cannot hold it.
            return null;
        }
    }

    private @Nullable Bytes compute(@Nullable Object[] row) {
        Execution execution = executions.get();
        if (index.entries(execution, row, StorageKeys.prefix(0)).isEmpty()) return null;
        @Nullable Object[] values = index.values(execution, row);
        return DeferrableKeys.mustBeUnique(index.definition(), values)
                ? format.key(Arrays.copyOf(values, format.parts().size()))
                : null;
    }
}
