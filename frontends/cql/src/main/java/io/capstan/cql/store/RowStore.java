package io.capstan.cql.store;

import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.serving.session.User;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads and writes the rows of CQL's tables. Calls and callbacks happen on the gateway's loop;
/// every call ends in one [StoreOutcome], possibly before it returns.
public interface RowStore {
    /// The same store, whose requests are charged to this user.
    RowStore as(User user);

    /// Creates the table, or the table of an index, unless it exists.
    void create(String table, DeclaredReplicas replication, Consumer<StoreOutcome> done);

    /// Drops the table, if it exists.
    void drop(String table, Consumer<StoreOutcome> done);

    /// Declares the table's replicas; the cluster then changes them.
    void alter(String table, DeclaredReplicas replication, Consumer<StoreOutcome> done);

    /// Writes the updates, of which each is atomic. If they are `logged`, and one takes effect, all
    /// do sooner or later.
    void write(
            List<PartitionUpdate> updates,
            boolean logged,
            Level level,
            Consumer<StoreOutcome> done);

    /// Shows the visitor the live rows, until it has enough. `expectedRows` says how many to fetch
    /// at first. Only a [RowQuery.Partition] may be read at a serial level.
    void read(
            RowQuery query,
            Level level,
            int expectedRows,
            RowVisitor visitor,
            Consumer<StoreOutcome> done);

    /// Reads up to `maxRows` rows, and writes what `decision` makes of them, as one step in the
    /// order of all such steps and serial reads of the partition.
    void compareAndSet(
            RowQuery.Partition query,
            int maxRows,
            Decision decision,
            Level commit,
            Consumer<StoreOutcome> done);

    /// Adds the entries of all present rows to one of the table's indexes. Call it once every
    /// gateway writes with that index. It needs all replicas; after a failure, call it again.
    void buildIndex(StoredTable table, StoredIndex index, Consumer<StoreOutcome> done);

    /// It may be asked several times; the last answer counts. It must not throw.
    @FunctionalInterface
    interface Decision {
        /// The update, whose cells have this `timestamp`; null if the condition does not hold.
        @Nullable PartitionUpdate decide(LiveRow statics, List<LiveRow> rows, long timestamp);
    }
}
