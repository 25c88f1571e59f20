package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ALTER TABLES {IN SCHEMA schema | table [WITH (options)], ...} SET (options)`.
///
/// @param tables empty if it names a schema
/// @param options empty without SET, which is optional if each table has its own
public record AlterTables(@Nullable String schema, List<Table> tables, List<Option> options)
        implements Ddl.Open {
    /// Its options replace the statement's options of the same names.
    public record Table(QualifiedName name, List<Option> options) {}

    @Override
    public String command() {
        return "ALTER TABLES";
    }
}
