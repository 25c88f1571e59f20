package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.kernel.cell.Cells;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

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
    /// @param conflicts how many it records or discards
    /// @param totalsPrefix with what the elements of its totals begin
    record RowWrite(
            String keyspace,
            long version,
            Bytes key,
            Cells seen,
            Cells cells,
            List<Mutation.Put> newEntries,
            List<Mutation.Put> oldEntries,
            int conflicts,
            Bytes totalsPrefix) {
        /// One that concerns no index.
        public RowWrite(String keyspace, long version, Bytes key, Cells cells, Bytes totalsPrefix) {
            this(keyspace, version, key, Cells.NONE, cells, List.of(), List.of(), 0, totalsPrefix);
        }

        public RowWrite with(Cells more) {
            return new RowWrite(
                    keyspace,
                    version,
                    key,
                    seen,
                    cells.merge(more),
                    newEntries,
                    oldEntries,
                    conflicts,
                    totalsPrefix);
        }

        /// What is left after [#writeEntries], and further cells.
        public RowWrite afterEntries(Cells more, Bytes newPrefix) {
            return new RowWrite(
                    keyspace,
                    version,
                    key,
                    seen,
                    cells.merge(more),
                    List.of(),
                    oldEntries,
                    conflicts,
                    newPrefix);
        }
    }

    /// By this time after [#limitDecision], a [#write] is decided or never will be. It has a second
    /// for the errors of clocks, and for writes on their way to a disk.
    Duration DECISION_TIME = Duration.ofSeconds(6);

    List<Cells> getAll(String keyspace, List<Bytes> keys, ReadLevel level);

    /// Makes all rows take effect or none. It is a conflict if a table
    /// [excludes][#excludeEarlierWriters] their version.
    void write(List<RowWrite> rows, ReadSession session);

    /// Adds a record of the rows to the transaction, runs its `commit`, and writes them.
    void writeWith(
            List<RowWrite> rows, ReadSession session, KvTransaction transaction, Runnable commit);

    /// The first step of both, for a caller that has something to read before the next.
    void writeEntries(List<RowWrite> rows);

    /// See [#DECISION_TIME].
    void limitDecision();

    /// What is left since [#limitDecision]; negative once it is too late.
    Duration timeToDecide();

    /// Writes those of these rows that [#writeWith] has committed and may not have written yet, at
    /// any node. Their locks are free by then, so the next holder calls this before it reads. It
    /// does nothing where a read can miss an acknowledged write anyway.
    void completeCommits(String keyspace, Predicate<Bytes> isWanted);

    /// Makes its reads see the writes of all who have called this, whatever the quorums of a table
    /// are. It holds for later calls.
    void useOverlappingQuorums();

    /// False if this process has not written the keyspace since the last such call.
    boolean takeWritten(String keyspace);

    /// Makes the next [#takeWritten] true.
    void noteWritten(String keyspace);

    /// For the metric: a [#load] has recorded so many conflicts.
    void countConflicts(int count);

    /// Ends the last write, and any call that is suspended.
    void forgetSuspended();

    /// The values are encoded cells.
    KvPage scan(KvScan scan, ReadLevel level);

    KvPage scanAllReplicas(KvScan scan);

    List<Cells> getAtAllReplicas(String keyspace, List<Bytes> keys);

    /// For a caller that needs no guarantee: no token of a session can make it wait.
    List<Cells> getAtAnyReplica(String keyspace, List<Bytes> keys);

    /// Writes like a commit, but in the background and without the batch log. It never fails.
    void writeLater(String keyspace, List<Mutation.Put> rows);

    KvOwners owners(String keyspace);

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

    Slots slots();

    /// Those of the cluster's nodes, also of removed ones.
    List<String> nodeNames();
}
