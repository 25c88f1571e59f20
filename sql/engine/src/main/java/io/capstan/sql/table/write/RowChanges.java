package io.capstan.sql.table.write;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Takes the rows that one part of a statement inserts, updates or deletes. Every write of SQL
/// passes through one of these, so triggers and checks of whole rows have one place.
public interface RowChanges {
    /// A row in which every value is [RowMarkers#DEFAULT].
    @Nullable Object[] newRow();

    /// Replaces every [RowMarkers#DEFAULT] in the row, and computes its generated columns.
    void complete(@Nullable Object[] row);

    /// Call it before the first change. With `manyInserts`, the caller promises that the statement
    /// does nothing else to the relation.
    void start(boolean manyInserts);

    /// Carries out a batch of changes in order. Returns each as it was carried out, or null where a
    /// trigger has cancelled it.
    List<@Nullable RowChange> apply(List<RowChange> changes);

    /// Runs work that computes and [applies][#apply] rows one by one. Their writes may wait until
    /// it ends, fails, or runs a statement.
    void inSeries(Runnable work);

    /// Whether this statement has already written the row with this row's key.
    default boolean hasWritten(@Nullable Object[] row) {
        return false;
    }

    /// Saves [#hasWritten] a round trip for each of these rows.
    default void lookUp(List<@Nullable Object[]> rows) {}

    /// Call it after each batch, so that a large statement can stage its writes.
    default void endBatch() {}
}
