package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The keyspaces with isolation that a session's next snapshot may read: those of its database, and
/// the key-value tables that it has used.
final class ReadableKeyspaces {
    private final Set<String> outsideCatalog = new TreeSet<>();
    private @Nullable SqlCatalog listed;
    private List<String> names = List.of();

    ReadableKeyspaces(String main) {
        outsideCatalog.add(main);
    }

    void add(String keyValueTable) {
        if (outsideCatalog.add(keyValueTable)) listed = null;
    }

    @SuppressWarnings("ReferenceEquality") // Catalogs with a transaction's edits share a version.
    List<String> with(SqlCatalog catalog) {
        if (catalog == listed) return names;
        Set<String> all = new TreeSet<>(outsideCatalog);
        for (TableDefinition table : catalog.tablesWithPolicy())
            if (table.storage().keyspace().transactional())
                all.add(table.storage().keyspace().name());
        listed = catalog;
        names = List.copyOf(all);
        return names;
    }
}
