package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;

/// A Merkle tree over a part of a shard's rows, ordered by routing key: a root, and one leaf per
/// [#LEAF_ROWS] rows. It covers the versions of the rows, not their values. It exists only while
/// its part is being compared, so it costs nothing to maintain and reflects what the disk holds
/// now.
///
/// Its ranges end at keys of the replica that built it. The other replica computes digests of its
/// own rows in the same ranges.
///
/// - `rows`: all rows after the previous part, up to `endKey`.
/// - `endKey`: the last routing key that was read; empty at the end of the shard.
///
/// Merkle, "A Digital Signature Based on a Conventional Encryption Function" (1987); DeCandia et
/// al., "Dynamo" (2007), section 4.7.
public record MerkleTree(Partitioning partitioning, List<VersionedRow> rows, Bytes endKey) {
    /// The most rows in one part.
    public static final int PART_ROWS = 1024;

    /// The most rows in one leaf.
    public static final int LEAF_ROWS = 32;

    /// The digest of all rows after the previous range, up to the routing key `endKey` (empty: to
    /// the end of the shard).
    public record Range(Bytes endKey, long digest) {
        public boolean covers(Bytes routingKey) {
            return endKey.isEmpty() || routingKey.compareTo(endKey) <= 0;
        }
    }

    public MerkleTree {
        rows = List.copyOf(rows);
    }

    public Range root() {
        return new Range(endKey, digest(rows));
    }

    public List<Range> leaves() {
        List<Range> leaves = new ArrayList<>();
        for (int from = 0; from == 0 || from < rows.size(); from += LEAF_ROWS) {
            int to = Math.min(from + LEAF_ROWS, rows.size());
            Bytes until =
                    to == rows.size() ? endKey : partitioning.routingKey(rows.get(to - 1).key());
            leaves.add(new Range(until, digest(rows.subList(from, to))));
        }
        return leaves;
    }

    public static long digest(List<VersionedRow> rows) {
        return new ReadPage(rows, Bytes.EMPTY).digest();
    }
}
