package io.capstan.backup.log;

import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.core.id.TableId;
import io.capstan.sql.layout.StoredCatalog;
import java.util.Optional;

/// What [MomentTables] must know of the tables of the log at its time. A restore finds it in the
/// log, and a running schedule in the cluster.
interface MomentRows {
    /// With the number of its rows, or 1 if that is unknown. Empty if there is a [#problem].
    Optional<SavedTable> table(TableId id);

    String problem(TableId id);

    /// For an available table: how far its rows can be from the time, in words.
    String mergedStates(TableId id);

    /// For the main table of a SQL database.
    StoredCatalog catalog(TableId id, SavedTable table);

    /// Whether this backup or supplement was still reading at the time.
    default boolean hasLaterRows(Manifest save) {
        return false;
    }

    /// The main table of a SQL database, with sequences beyond all values in these rows.
    default SavedTable withCountersOf(Manifest save, TableId id, SavedTable main) {
        return main;
    }

    /// For a gateway's table: whether a restore has closed it.
    boolean isClosed(TableId id, SavedTable table);
}
