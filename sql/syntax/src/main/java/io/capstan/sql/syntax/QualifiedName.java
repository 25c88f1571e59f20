package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The name of a table, function, type or other object: `[[database.]schema.]name`.
///
/// @param only whether ONLY stands before a table's name, which leaves out its descendants
public record QualifiedName(
        @Nullable String database,
        @Nullable String schema,
        String name,
        int position,
        boolean only) {
    public QualifiedName(
            @Nullable String database, @Nullable String schema, String name, int position) {
        this(database, schema, name, position, false);
    }

    public QualifiedName withOnly() {
        return new QualifiedName(database, schema, name, position, true);
    }

    public QualifiedName inSchema(String other) {
        return new QualifiedName(database, other, name, position, only);
    }

    public static QualifiedName of(String name, int position) {
        return new QualifiedName(null, null, name, position);
    }

    /// A name in `pg_catalog`, which the search path cannot hide.
    public static QualifiedName builtIn(String name, int position) {
        return new QualifiedName(null, "pg_catalog", name, position);
    }

    public List<String> parts() {
        if (schema == null) {
            return List.of(name);
        }
        return database == null ? List.of(schema, name) : List.of(database, schema, name);
    }

    /// The name as error messages show it: with dots and without quotes.
    @Override
    public String toString() {
        return String.join(".", parts());
    }
}
