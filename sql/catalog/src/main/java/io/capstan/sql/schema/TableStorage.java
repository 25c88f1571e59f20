package io.capstan.sql.schema;

import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.sql.store.Keyspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Where the rows of a table are.
///
/// @param id the prefix of their keys; 0 for a key-value table, whose keys and values are the
///   columns themselves
/// @param options those of `WITH (...)`, as `name=value`
public record TableStorage(Keyspace keyspace, int id, List<String> options) {
    private static final Keyspace TEMPORARY = new Keyspace("temporary tables", true, true, true);

    public TableStorage {
        options = List.copyOf(options);
    }

    /// The rows of a temporary table are in the memory of its session.
    public static TableStorage temporary(int id) {
        return new TableStorage(TEMPORARY, id, List.of());
    }

    public boolean isTemporary() {
        return keyspace.equals(TEMPORARY);
    }

    public boolean isKeyValueTable() {
        return id == 0;
    }

    /// Whether the table has `partitioning = 'directory'`.
    public boolean isDirectory() {
        return options.stream()
                .map(option -> option.split("=", 2))
                .anyMatch(parts ->
                        DirectoryOptions.namesDirectory(
                                Collections.singletonMap(parts[0], parts[1])));
    }

    /// Whether the table has transactions and a place of its own, which may be far from the
    /// catalog.
    public boolean isRegional() {
        if (options.isEmpty() || !keyspace.transactional()) return false;
        for (String option : options)
            if (option.startsWith(Placement.PLACES)
                    || option.startsWith(Placement.LEADER_PREFERENCE)) return true;
        return isDirectory();
    }

    /// False for an ordinary table in the main keyspace, `sql.DATABASE`.
    boolean hasPolicy() {
        return !options.isEmpty()
                || !keyspace.transactional()
                || keyspace.name().indexOf('.') != keyspace.name().lastIndexOf('.');
    }

    public boolean namesLevel() {
        return options.stream().anyMatch(option -> option.startsWith("consistency="));
    }

    public TableStorage withId(int newId) {
        return new TableStorage(keyspace, newId, options);
    }

    public static boolean isPlacementOption(String name) {
        return name.equals(Placement.PLACES) || name.equals(Placement.LEADER_PREFERENCE);
    }

    /// With the options of this placement instead of those that it has.
    public TableStorage withPlacement(Placement placement) {
        List<String> changed = new ArrayList<>(options);
        changed.removeIf(option -> isPlacementOption(option.split("=", 2)[0]));
        placement.options().forEach((name, value) -> changed.add(name + "=" + value));
        return new TableStorage(keyspace, id, changed);
    }
}
