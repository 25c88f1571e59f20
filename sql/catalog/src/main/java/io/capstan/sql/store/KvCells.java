package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cells;
import java.util.List;

/// The keyspaces of cells of one database, as one transaction or job reaches them. Keys are the
/// stored ones. Every method can throw [KvException]; the first two can be suspended, and are then
/// called again.
public interface KvCells {
    /// The cells for one row. The store replaces increments by totals, which can be written twice.
    ///
    /// @param version that of the table's definition
    /// @param seen what the writer has read there
    /// @param newEntries of indexes; written before the row
    /// @param oldEntries their deletions; written after the row, unless something fails
    record RowWrite(
            String keyspace,
            long version,
            Bytes key,
            Cells seen,
            Cells cells,
            List<Mutation.Put> newEntries,
            List<Mutation.Put> oldEntries) {}

    List<Cells> getAll(String keyspace, List<Bytes> keys, ReadLevel level);

    /// Makes all rows take effect or none. It is a conflict if a table
    /// [excludes][#excludeEarlierWriters] their version.
    void write(List<RowWrite> rows);

    /// Adds a record of the rows to the transaction, runs its `commit`, and writes them.
    void writeWith(List<RowWrite> rows, KvTransaction transaction, Runnable commit);

    /// Ends the last write, and any call that is suspended.
    void forgetSuspended();

    /// The values are encoded cells.
    KvPage scan(KvScan scan, ReadLevel level);

    KvPage scanAllReplicas(KvScan scan);

    /// Writes to all replicas, in any order and without the batch log.
    void load(String keyspace, List<Mutation.Put> rows);

    /// Returns once no write for an earlier version of the table's definition can be accepted or
    /// logged. Fails with `UNAVAILABLE` while a replica is away.
    void excludeEarlierWriters(List<String> keyspaces, long version);

    /// Writes the rows of all logged batches. Fails with `UNAVAILABLE` while a replica is away.
    void completeBatches();

    /// Deletes the cells that a scan has returned, at as many replicas as any write.
    void delete(String keyspace, List<KvPage.Entry> rows);

    int randomInt();
}
