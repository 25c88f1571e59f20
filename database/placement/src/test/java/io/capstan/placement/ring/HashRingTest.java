package io.capstan.placement.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HashRingTest {
    private static final int SHARDS = 10_000;

    @Test
    void theOrderInWhichNodesAreNamedDoesNotMatter() {
        List<NodeId> nodes = nodes(7);
        HashRing ring = HashRing.of(nodes);
        HashRing reversed = HashRing.of(nodes.reversed());
        for (long shard = 1; shard <= 500; shard++)
            assertThat(reversed.owners(new ShardId(shard), 3))
                    .isEqualTo(ring.owners(new ShardId(shard), 3));
    }

    @Test
    @Tag("slow")
    void ownersAreDistinctAndAsManyAsThereCanBe() {
        for (int size = 0; size <= 6; size++)
            for (int wanted = 1; wanted <= 7; wanted++)
                for (long shard = 1; shard <= 50; shard++) {
                    List<NodeId> owners =
                            HashRing.of(nodes(size)).owners(new ShardId(shard), wanted);
                    assertThat(owners).doesNotHaveDuplicates().hasSize(Math.min(wanted, size));
                }
    }

    @Test
    void everyNodeHoldsItsShare() {
        TreeMap<NodeId, Integer> held = new TreeMap<>();
        HashRing ring = HashRing.of(nodes(6));
        for (long shard = 1; shard <= SHARDS; shard++)
            for (NodeId owner : ring.owners(new ShardId(shard), 3))
                held.merge(owner, 1, Integer::sum);
        assertThat(held).hasSize(6);
        for (int count : held.values())
            assertThat(count).isBetween(SHARDS * 4 / 10, SHARDS * 6 / 10);
    }

    @Test
    void aNewNodeTakesItsShareAndMovesNothingElse() {
        for (int size = 2; size <= 10; size++) {
            HashRing before = HashRing.of(nodes(size));
            NodeId added = new NodeId(size + 1);
            HashRing after = HashRing.of(nodes(size + 1));
            int moved = 0;
            for (long shard = 1; shard <= SHARDS; shard++) {
                NodeId was = before.owners(new ShardId(shard), 1).getFirst();
                NodeId is = after.owners(new ShardId(shard), 1).getFirst();
                if (is.equals(was)) continue;
                assertThat(is).isEqualTo(added);
                moved++;
            }
            int share = SHARDS / (size + 1);
            assertThat(moved).isBetween(share * 7 / 10, share * 13 / 10);
        }
    }

    @Test
    void ofThreeCopiesAtMostOneMovesWhenANodeComesOrGoes() {
        HashRing before = HashRing.of(nodes(5));
        HashRing after = HashRing.of(nodes(6));
        for (long shard = 1; shard <= SHARDS; shard++) {
            List<NodeId> were = new ArrayList<>(before.owners(new ShardId(shard), 3));
            were.removeAll(after.owners(new ShardId(shard), 3));
            assertThat(were).hasSizeLessThanOrEqualTo(1);
        }
    }

    @Test
    void aPointPastTheLastPlaceBelongsToTheFirst() {
        HashRing ring = HashRing.of(nodes(3));
        assertThat(ring.owners(-1L, 1)).isEqualTo(ring.owners(0L, 1));
    }

    private static List<NodeId> nodes(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
    }
}
