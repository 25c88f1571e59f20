package io.capstan.sqlsim.program;

import java.util.List;

/// A table with the primary key `id` and an indexed column `value`, which migrations rebuild
/// without changing what it holds.
public record MigratedTable(String name, String valueType) {
    static final String OWN_POLICY = " WITH (shards = 2)";

    String create(String options) {
        return "CREATE TABLE " + name + " (id bigint NOT NULL, value " + valueType + ")" + options;
    }

    String addPrimaryKey() {
        return "ALTER TABLE " + name + " ADD CONSTRAINT " + name + "_key PRIMARY KEY (id)";
    }

    String createIndex() {
        return "CREATE INDEX " + name + "_value ON " + name + " (value)";
    }

    /// Creates it with the rows of a query.
    List<String> schema(String rows) {
        return List.of(
                create(""), addPrimaryKey(), createIndex(), "INSERT INTO " + name + " " + rows);
    }
}
