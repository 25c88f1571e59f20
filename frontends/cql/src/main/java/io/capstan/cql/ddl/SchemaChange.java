package io.capstan.cql.ddl;

import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import org.jspecify.annotations.Nullable;

/// What a statement changes: `after` replaces the keyspace, which null drops. The other parts are
/// what clients are told; `name` is empty if the target is the keyspace.
public record SchemaChange(
        Verb verb, Target target, String keyspace, String name, @Nullable Keyspace after) {
    /// The words of the native protocol.
    public enum Verb {
        CREATED,
        UPDATED,
        DROPPED
    }

    /// The words of the native protocol.
    public enum Target {
        KEYSPACE,
        TABLE,
        TYPE
    }

    public static SchemaChange of(Verb verb, Target target, String name, Keyspace after) {
        return new SchemaChange(verb, target, after.name(), name, after);
    }

    public static SchemaChange updated(Keyspace keyspace, Table table) {
        return of(Verb.UPDATED, Target.TABLE, table.name(), keyspace.withTable(table));
    }
}
