package io.capstan.sql.schema;

import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/// Records that a role has taken its privileges to another name, which is no [AccessGain].
///
/// @param number orders the renames of a database
public record RoleRename(int number, String from, String to) {
    private static final ObjectProperty PROPERTY = ObjectProperty.ROLE_RENAME;

    public static ObjectComment newEntry(SqlCatalog catalog, int oid, String from, String to) {
        return PROPERTY.entry(
                oid, 0, List.of(Integer.toString(PROPERTY.entries(catalog, 0).size()), from, to));
    }

    /// Those whose entries did not exist at some time, the oldest first.
    public static List<RoleRename> since(SqlCatalog catalog, IntPredicate existed) {
        return PROPERTY.entries(catalog, 0).stream()
                .filter(entry -> !existed.test(entry.oid()))
                .map(entry -> entry.text().lines().toList())
                .map(words ->
                        new RoleRename(Integer.parseInt(words.get(0)), words.get(1), words.get(2)))
                .sorted(Comparator.comparingInt(RoleRename::number))
                .toList();
    }
}
