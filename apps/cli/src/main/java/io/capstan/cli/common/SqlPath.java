package io.capstan.cli.common;

import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sqlstore.change.SqlTableName;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `DATABASE/SCHEMA/TABLE`, for the commands that take a database and a name in it.
public record SqlPath(String database, SqlTableName name) {
    /// The reverse of [io.capstan.core.access.Grant#sqlName]; empty for any other form.
    public static Optional<SqlPath> parse(String typed) {
        if (!typed.matches("[\\w-]+/[^/]+/[^/]+")) return Optional.empty();
        List<String> parts =
                Stream.of(typed.split("/", -1))
                        .map(part ->
                                part.replace("%2F", "/").replace("%2A", "*").replace("%25", "%"))
                        .toList();
        return Optional.of(new SqlPath(parts.get(0), new SqlTableName(parts.get(1), parts.get(2))));
    }

    /// The database of a path, or of a stored table that holds only some SQL tables.
    public static Optional<String> databaseOf(String typed) {
        return parse(typed).map(SqlPath::database).or(() -> StoredTableNames.databaseOf(typed));
    }

    /// The database of the first path among the names.
    public static Optional<String> databaseAmong(List<String> typed) {
        return typed.stream()
                .flatMap(each -> parse(each).stream())
                .map(SqlPath::database)
                .findFirst();
    }

    /// A path into this database as SQL writes it; anything else as it is.
    public static String within(String database, String typed) {
        return parse(typed)
                .filter(path -> path.database.equals(database))
                .map(path -> path.name.toString())
                .orElse(typed);
    }

    /// The one of the `known` names in this database that means the same table; else as [#within].
    public static String spelledAsIn(Collection<String> known, String database, String typed) {
        String name = within(database, typed);
        if (database.isEmpty() || known.contains(name)) return name;
        return known.stream()
                .filter(each -> SqlTableName.parse(each).equals(SqlTableName.parse(name)))
                .findFirst()
                .orElse(name);
    }
}
