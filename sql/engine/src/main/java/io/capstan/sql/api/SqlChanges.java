package io.capstan.sql.api;

import io.capstan.sql.store.WaitLimit;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/// The feeds of SQL's tables. Many threads call it at once.
public interface SqlChanges {
    /// In place of a cursor: start at the snapshot.
    String NOW = "now";

    /// The same, beginning with the rows of the snapshot.
    String SCAN = "scan";

    /// `snapshot` is an [exported one][io.capstan.sql.store.KvTransaction#exportSnapshot]. Without
    /// changes up to it, the call waits for one for `waitMillis`. `hiddenColumns` tests the numbers
    /// of columns. `memory` is charged for large values.
    record Wanted(
            String database,
            int tableOid,
            String cursor,
            long snapshot,
            long waitMillis,
            IntPredicate hiddenColumns,
            LongConsumer memory) {}

    /// `changes` are JSON objects. `hasMore` says that some up to the snapshot may still be
    /// missing.
    record Page(List<String> changes, String cursor, OptionalLong resolved, boolean hasMore) {}

    /// Checks no rights. Throws a `SqlException` or a `KvException`.
    Page read(Wanted wanted, WaitLimit limit);

    /// The earliest time of which the page can show a row, as a snapshot.
    long startOf(Wanted wanted);
}
