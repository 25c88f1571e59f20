package io.capstan.sql.ddl.compat;

import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Earlier releases kept `fillfactor` among the options of the policy.
public final class EarlierStorageOptions {
    public static final String FILLFACTOR = "fillfactor";

    private EarlierStorageOptions() {}

    /// The table with only the `remaining` options; empty if that changes nothing.
    public static Optional<TableDefinition> trimmed(
            CatalogEntry entry, UnaryOperator<List<String>> remaining) {
        if (!(entry instanceof TableDefinition table)) return Optional.empty();
        TableStorage storage = table.storage();
        List<String> rest = remaining.apply(storage.options());
        return rest.equals(storage.options())
                ? Optional.empty()
                : Optional.of(
                        table.withStorage(
                                new TableStorage(storage.keyspace(), storage.id(), rest)));
    }
}
