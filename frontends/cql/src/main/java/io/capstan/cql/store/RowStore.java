package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.serving.session.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and writes the rows of CQL's tables. Only for the gateway's loop. A call may end before it
/// returns, and fails with a [StoreFailure].
public interface RowStore {
    /// The same store, whose requests are charged to this user.
    RowStore as(User user);

    /// Creates the table, or the table of an index, unless it exists.
    Promise<Nothing> create(String table, DeclaredReplicas replication);

    /// Drops the table, if it exists.
    Promise<Nothing> drop(String table);

    /// Declares the table's replicas; the cluster then changes them.
    Promise<Nothing> alter(String table, DeclaredReplicas replication);

    /// Writes the updates, of which each is atomic. If they are `logged`, and one takes effect, all
    /// do sooner or later.
    Promise<Nothing> write(List<PartitionUpdate> updates, boolean logged, Level level);

    /// Shows the visitor the live rows, until it has enough. `expectedRows` says how many to fetch
    /// at first. Only a [RowQuery.Partition] may be read at a serial level.
    Promise<Nothing> read(RowQuery query, Level level, int expectedRows, RowVisitor visitor);

    /// Reads up to `maxRows` rows, and writes what `decision` makes of them, as one step in the
    /// order of all such steps and serial reads of the partition.
    Promise<Nothing> compareAndSet(
            RowQuery.Partition query, int maxRows, Decision decision, Level commit);

    /// Adds the entries of all present rows to one of the table's indexes. Call it once every
    /// gateway writes with that index. It needs all replicas; after a failure, call it again.
    Promise<Nothing> buildIndex(StoredTable table, StoredIndex index, BackgroundJob job);

    /// It may be asked several times; the last answer counts. It must not throw.
    @FunctionalInterface
    interface Decision {
        /// The update, whose cells have this `timestamp`; null if the condition does not hold.
        @Nullable PartitionUpdate decide(LiveRow statics, List<LiveRow> rows, long timestamp);
    }
}
