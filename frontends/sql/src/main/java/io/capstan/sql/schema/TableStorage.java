package io.capstan.sql.schema;

import io.capstan.sql.store.Keyspace;
import java.util.List;

/// Where the rows of a table are.
///
/// @param id the prefix of their keys; 0 for a key-value table, whose keys and values are the
///   columns themselves
/// @param options those of `WITH (...)`, as `name=value`
public record TableStorage(Keyspace keyspace, int id, List<String> options) {
    public TableStorage {
        options = List.copyOf(options);
    }

    public boolean isKeyValueTable() {
        return id == 0;
    }

    public TableStorage withId(int newId) {
        return new TableStorage(keyspace, newId, options);
    }
}
