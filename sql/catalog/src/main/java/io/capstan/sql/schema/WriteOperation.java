package io.capstan.sql.schema;

/// What a statement does to a table. Triggers choose among these.
public enum WriteOperation {
    INSERT,
    DELETE,
    UPDATE,
    TRUNCATE
}
