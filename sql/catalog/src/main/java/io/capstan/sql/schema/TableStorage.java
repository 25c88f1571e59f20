package io.capstan.sql.schema;

import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.sql.store.Keyspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Where the rows of a table are. Every statement asks for their kind, so that is decided once.
public final class TableStorage {
    private static final Keyspace TEMPORARY = new Keyspace("temporary tables", true, true, true);

    private final Keyspace keyspace;
    private final int id;
    private final List<String> options;
    private final boolean isTemporary;
    private final boolean hasSnapshots;
    private final boolean isPlaced;
    private final boolean isRegional;

    public TableStorage(Keyspace keyspace, int id, List<String> options) {
        this.keyspace = keyspace;
        this.id = id;
        this.options = List.copyOf(options);
        isTemporary = keyspace.equals(TEMPORARY);
        hasSnapshots = keyspace.transactional() && !isTemporary;
        isPlaced = !options.isEmpty() && (names(Placement.PLACES) || isDirectory());
        isRegional = keyspace.transactional() && (isPlaced || names(Placement.LEADER_PREFERENCE));
    }

    /// The rows of a temporary table are in the memory of its session.
    public static TableStorage temporary(int id) {
        return new TableStorage(TEMPORARY, id, List.of());
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /// The prefix of their keys; 0 for a key-value table, whose keys and values are the columns
    /// themselves.
    public int id() {
        return id;
    }

    /// Those of `WITH (...)`, as `name=value`.
    public List<String> options() {
        return options;
    }

    public boolean isTemporary() {
        return isTemporary;
    }

    /// Whether the transactions of the store read and write the rows.
    public boolean hasSnapshots() {
        return hasSnapshots;
    }

    public boolean isKeyValueTable() {
        return id == 0;
    }

    /// Whether the table has `partitioning = 'directory'`.
    public boolean isDirectory() {
        return options.stream()
                .map(option -> option.split("=", 2))
                .anyMatch(parts ->
                        parts.length == 2
                                && DirectoryOptions.namesDirectory(
                                        Collections.singletonMap(parts[0], parts[1])));
    }

    /// Whether the table has transactions and a place of its own, which may be far from the
    /// catalog.
    public boolean isRegional() {
        return isRegional;
    }

    /// Whether a placement, or that of a partition, may keep its values from the nodes that have
    /// the catalog.
    public boolean isPlaced() {
        return isPlaced;
    }

    private boolean names(String name) {
        for (String option : options) if (option.startsWith(name)) return true;
        return false;
    }

    /// False for an ordinary table in the main keyspace, `sql.DATABASE`.
    boolean hasPolicy() {
        return !options.isEmpty()
                || !keyspace.transactional()
                || keyspace.name().indexOf('.') != keyspace.name().lastIndexOf('.');
    }

    /// Empty if its keys can have [KeyBuckets].
    public Optional<String> whyNoBuckets() {
        if (!keyspace.transactional()) return Optional.of("the table has no transactions");
        if (!keyspace.ordered()) return Optional.of("the table is hashed already");
        return isDirectory()
                ? Optional.of("a directory table keeps each partition together")
                : Optional.empty();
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

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TableStorage storage
                && id == storage.id
                && keyspace.equals(storage.keyspace)
                && options.equals(storage.options);
    }

    @Override
    public int hashCode() {
        return 31 * keyspace.name().hashCode() + id;
    }

    @Override
    public String toString() {
        return "storage " + id + " in " + keyspace + " with " + options;
    }
}
