package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.log.FetchResult;
import java.util.ArrayList;
import java.util.List;

/// A replica's rows in those ranges of another replica's [MerkleTree] that differ, up to the
/// routing key `reachedKey` (empty: to the end of the shard). `leavesWanted`: the root differs; ask
/// again with the leaves.
public record RowDifferences(boolean leavesWanted, List<VersionedRow> rows, Bytes reachedKey) {
    /// The most rows read for one answer: the other replica may have far fewer in the same ranges.
    private static final int MAX_ROWS = 2 * MerkleTree.PART_ROWS;

    /// The most bytes of rows in one answer, by weight; at least one row is sent.
    private static final int MAX_BYTES = 256 << 10;

    public RowDifferences {
        rows = List.copyOf(rows);
    }

    /// The rows to read for ranges that begin after this routing key.
    public static Query rowsAfter(Bytes after) {
        return new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, MAX_ROWS, after);
    }

    /// `rootOnly`: a single range over many rows; find only whether it differs. `found`: the result
    /// of [#rowsAfter].
    public static RowDifferences find(
            Partitioning partitioning,
            Bytes after,
            List<MerkleTree.Range> ranges,
            boolean rootOnly,
            FetchResult.Rows found) {
        List<VersionedRow> rows = found.rows();
        List<VersionedRow> differing = new ArrayList<>();
        int bytes = 0;
        int next = 0;
        for (MerkleTree.Range range : ranges) {
            int from = next;
            while (next < rows.size()
                    && range.covers(partitioning.routingKey(rows.get(next).key()))) next++;
            boolean seenWhole =
                    found.continuation().isEmpty() || !range.covers(found.continuation());
            seenWhole |= found.continuation().equals(range.endKey());
            if (seenWhole && MerkleTree.digest(rows.subList(from, next)) == range.digest())
                continue;
            if (rootOnly) return new RowDifferences(true, List.of(), after);
            for (int i = from; i < next; i++) {
                differing.add(rows.get(i));
                bytes += rows.get(i).weight();
                if (bytes >= MAX_BYTES && i + 1 < rows.size())
                    return new RowDifferences(
                            false, differing, partitioning.routingKey(rows.get(i).key()));
            }
            if (!seenWhole) return new RowDifferences(false, differing, found.continuation());
        }
        return new RowDifferences(false, differing, ranges.getLast().endKey());
    }
}
