package io.capstan.sql.ddl;

import io.capstan.core.locality.Locality;
import io.capstan.core.locality.Placement;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvShards;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the place of a table's replicas means beyond its card: the sides that cannot go on with the
/// table, and the values that its placement does not bind.
record PlacementWarnings(SchemaEdit edit, TableDefinition table) {
    List<Notice> all() {
        return Stream.of(ofSides(), ofValuesElsewhere()).flatMap(Optional::stream).toList();
    }

    private String keyspace() {
        return table.storage().keyspace().name();
    }

    private Optional<Notice> ofSides() {
        if (!table.storage().hasSnapshots()
                || table.storage().isKeyValueTable()
                || !OnPartition.hasSides(edit.catalog())) return Optional.empty();
        List<String> sides =
                edit.database().store().sides().without(edit.database().name(), keyspace());
        if (sides.isEmpty()) return Optional.empty();
        String message =
                SqlErrors.format(
                        "these sides lack replicas of table \"%s\", and cannot use it in a cut: %s",
                        table.name(), String.join(", ", sides));
        return Optional.of(
                Notice.warning(SqlState.WARNING, message)
                        .withDetail(
                                "They go on with the other tables. Meanwhile capstan_sides shows them as incomplete, and capstan.on_partition cannot be set to 'continue' again."));
    }

    /// Claims, and the records of commits with other writes, lie in the main keyspace.
    private Optional<Notice> ofValuesElsewhere() {
        if (!table.hasCells() || !table.storage().isPlaced()) return Optional.empty();
        KvShards shards = edit.database().store().shards();
        Placement own = shards.placement(keyspace());
        if (isWithin(shards.placement(edit.database().keyspace()), own)) return Optional.empty();
        String message =
                SqlErrors.format(
                        CellConstraints.of(table).ordersWrites()
                                ? "table \"%s\" has a unique key or a bounded counter, so its new rows are also stored outside its placement"
                                : "rows of table \"%s\" are also stored outside its placement if their transaction needs a majority, or writes a table with another placement",
                        table.name());
        return Optional.of(
                Notice.warning(SqlState.WARNING, message)
                        .withDetail(
                                "A commit that needs a majority, such as one that also writes a consistent table, stores its rows beside the database's catalog first.")
                        .withHint(
                                SqlErrors.format(
                                        "Use a consistent table, or confine the catalog too: capstan table alter %s --placement %s",
                                        edit.database().keyspace(), own.placesText())));
    }

    private static boolean isWithin(Placement inner, Placement outer) {
        if (inner.places().isEmpty()) return false;
        for (Locality place : inner.places())
            if (outer.places().stream().noneMatch(allowed -> allowed.contains(place))) return false;
        return true;
    }
}
