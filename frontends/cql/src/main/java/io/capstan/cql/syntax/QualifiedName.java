package io.capstan.cql.syntax;

import static io.capstan.cql.error.CqlException.invalid;

import org.jspecify.annotations.Nullable;

/// The name of a table, type or index. Without a keyspace, none was given or in use.
public record QualifiedName(@Nullable String keyspace, String name) {
    public String requireKeyspace() {
        if (keyspace == null)
            throw invalid(
                    "No keyspace has been specified. USE a keyspace, or explicitly specify keyspace.tablename");
        return keyspace;
    }

    @Override
    public String toString() {
        return keyspace == null ? name : keyspace + "." + name;
    }
}
