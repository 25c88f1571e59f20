package io.capstan.cql.schema;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.cql.syntax.QualifiedName;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// All keyspaces. Each change raises `version` by one.
public record Schema(long version, SortedMap<String, Keyspace> keyspaces) {
    public @Nullable Keyspace keyspace(String name) {
        return keyspaces.get(name);
    }

    public Keyspace require(String name) {
        Keyspace keyspace = keyspace(name);
        if (keyspace == null) throw invalid("keyspace {} does not exist", name);
        return keyspace;
    }

    public Table require(QualifiedName name) {
        Table table = require(name.requireKeyspace()).tables().get(name.name());
        if (table == null) throw invalid("table {} does not exist", name.name());
        return table;
    }
}
