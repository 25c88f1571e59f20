package io.capstan.sql.relation;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// A relation with rows of its own.
public non-sealed interface BaseTable extends Relation {

    /// The indexes on plain columns, with an entry for every row. A table whose rows can be locked
    /// has a primary index, if need be on a hidden column.
    List<Index> indexes();

    /// Access to the rows for one statement. It is called for every scan, so it must be cheap.
    TableReader reader(StatementContext context);

    /// Whether the entries of a secondary index have the values of these columns, so that a reader
    /// fetches no rows.
    default boolean covers(Index index, BitSet columns) {
        return false;
    }

    /// Its primary index can be scanned once so many of its columns are fixed, although it is not
    /// ordered; 0 if never.
    default int hashedColumns() {
        return 0;
    }

    /// Whether its shards can run programs on its rows.
    default boolean acceptsPrograms() {
        return false;
    }

    /// Whether those programs may have joins. It never waits, and can become true at any time.
    default boolean acceptsJoins() {
        return false;
    }

    /// The storage id of its rows, if a shard of `scanned` may have them too, in the order of their
    /// primary key.
    default OptionalInt storageBeside(BaseTable scanned) {
        return OptionalInt.empty();
    }

    /// The same for programs on the entries of a secondary index, which read no column.
    default boolean acceptsIndexCounts() {
        return false;
    }

    /// The value of this column in the rows that are older than the column.
    default @Nullable Object missingValue(int position) {
        return null;
    }

    /// The table together with its partitions or children, as a name without ONLY means it.
    default BaseTable withDescendants() {
        return this;
    }

    /// Whether its rows are those of several tables. Its last columns, and its primary index, are
    /// then [Column#TABLEOID] and [Column#CTID].
    default boolean hasDescendants() {
        return false;
    }

    /// A child can drop the NOT NULL that it has inherited.
    default boolean isNeverNull(int position) {
        return columns().get(position).notNull() && !hasDescendants();
    }

    /// Throws unless every write of a row changes its [Column#VERSION].
    default void requireVersions() {
        throw SqlException.unsupported("xmin of \"" + name() + "\"");
    }

    /// The `ctid` of the row with this primary key.
    default Bytes tidOf(@Nullable Object[] row) {
        throw SqlException.unsupported("ctid of \"" + name() + "\"");
    }

    /// The positions of the columns on which all others depend, for GROUP BY.
    default List<Integer> identifyingColumns() {
        return primaryIndex().stream()
                .flatMap(index -> index.parts().stream())
                .map(Index.Part::column)
                .toList();
    }

    default Optional<Index> primaryIndex() {
        return indexes().stream().filter(Index::primary).findFirst();
    }

    default boolean isMaterializedView() {
        return false;
    }
}
