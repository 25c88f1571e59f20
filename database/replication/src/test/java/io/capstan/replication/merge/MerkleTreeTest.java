package io.capstan.replication.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Merkle trees show where the rows of two replicas differ.
final class MerkleTreeTest {
    private static VersionedRow row(int number, long write) {
        RowVersion version =
                new RowVersion(
                        new Dot(new WriterIncarnation(new ReplicaId(1), 1), write),
                        HybridTime.ofMillis(write),
                        new RequestId(new ClientId(1), write),
                        HybridTime.ofMillis(write),
                        VectorClock.EMPTY,
                        Optional.of(Bytes.utf8("v" + write)),
                        HybridTime.ZERO);
        return new VersionedRow(Bytes.utf8("k%04d".formatted(number)), version);
    }

    private static MerkleTree tree(List<VersionedRow> rows) {
        return new MerkleTree(Partitioning.RANGE, rows, Bytes.EMPTY);
    }

    private static List<VersionedRow> rows(int count) {
        return IntStream.range(0, count).mapToObj(i -> row(i, i + 1)).toList();
    }

    @Test
    void equalRowsHaveEqualTrees() {
        assertThat(tree(rows(100)).root()).isEqualTo(tree(rows(100)).root());
        assertThat(tree(rows(100)).leaves()).isEqualTo(tree(rows(100)).leaves());
    }

    @Test
    void oneOtherVersionChangesTheRootAndOneLeaf() {
        List<VersionedRow> changed = new ArrayList<>(rows(100));
        changed.set(40, row(40, 1_000));
        assertThat(tree(changed).root()).isNotEqualTo(tree(rows(100)).root());
        List<MerkleTree.Range> ours = tree(rows(100)).leaves();
        List<MerkleTree.Range> theirs = tree(changed).leaves();
        assertThat(theirs).hasSameSizeAs(ours);
        for (int i = 0; i < ours.size(); i++)
            assertThat(theirs.get(i).equals(ours.get(i))).isEqualTo(i != 40 / MerkleTree.LEAF_ROWS);
    }

    /// A replica without rows gets all of them.
    @Test
    void theLastLeafCoversEverythingUpToTheEnd() {
        assertThat(tree(rows(100)).leaves().getLast().endKey()).isEqualTo(Bytes.EMPTY);
        assertThat(tree(List.of()).leaves())
                .singleElement()
                .satisfies(leaf -> assertThat(leaf.covers(Bytes.utf8("any"))).isTrue());
    }
}
