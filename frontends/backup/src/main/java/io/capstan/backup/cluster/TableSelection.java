package io.capstan.backup.cluster;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.SavedTable;
import io.capstan.core.catalog.TableEntry;
import java.util.List;
import java.util.function.Function;

/// The tables that a user named; all if there are no names. `sql.NAME` stands for all tables of
/// that SQL database, which are useless without each other. So does `cql.*` for those of a gateway.
public record TableSelection(List<String> names) {
    public static final TableSelection ALL = new TableSelection(List.of());

    public TableSelection {
        // Grants name the tables of newer gateways as `kafka:*`.
        names = names.stream().map(name -> name.replaceFirst("^(\\w+):\\*$", "$1.*")).toList();
    }

    /// The name by which users select this table.
    public static String nameFor(String table) {
        return table.replaceFirst("^(sql\\.[^.]+)\\..*", "$1");
    }

    public static String nameFor(TableEntry table) {
        return nameFor(SavedTable.empty(table.name(), table.policy()).groupName());
    }

    public boolean includes(String name) {
        return names.isEmpty() || names.contains(name);
    }

    /// Refuses a name that selects nothing. `place` says for that message where the tables are.
    public <T> List<T> select(List<T> tables, Function<T, String> nameOf, String place) {
        List<String> known =
                tables.stream()
                        .map(nameOf)
                        .map(TableSelection::nameFor)
                        .distinct()
                        .sorted()
                        .toList();
        for (String name : names)
            if (!known.contains(name))
                throw new BackupException(
                        "%s has no table '%s'; choose from %s. SQL tables go with their database,"
                                + " sql.NAME, and those of a gateway with each other",
                        place, name, known);
        return tables.stream().filter(table -> includes(nameFor(nameOf.apply(table)))).toList();
    }
}
