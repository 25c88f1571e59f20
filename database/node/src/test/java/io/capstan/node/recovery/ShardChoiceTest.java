package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShardChoiceTest {
    private static final TableEntry TABLE =
            new TableEntry(new TableId(2), "t", TablePolicy.DEFAULT);
    private static final KeyRange LEFT = new KeyRange(Bytes.EMPTY, Bytes.utf8("m"));
    private static final KeyRange RIGHT = new KeyRange(Bytes.utf8("m"), Bytes.EMPTY);
    private static final List<ShardCopy.BoundsEntry> SPLIT_IN_TERM_5 =
            List.of(new ShardCopy.BoundsEntry(new ShardId(2), 5, 1));

    @Test
    void aLaterTermBeatsALongerLog() {
        ShardCopy later = copy(2, 2, KeyRange.ALL, 1, 6, 10, List.of());
        assertThat(sources(copy(1, 2, KeyRange.ALL, 1, 5, 99, List.of()), later))
                .containsExactly(later);
    }

    @Test
    void aSplitCountsUnlessALaterTermLacksIt() {
        ShardCopy left = copy(1, 2, LEFT, 1000, 5, 20, SPLIT_IN_TERM_5);
        ShardCopy right = copy(1, 3, RIGHT, 1000, 5, 20, SPLIT_IN_TERM_5);
        ShardCopy behind = copy(2, 2, KeyRange.ALL, 1, 5, 19, List.of());
        ShardCopy later = copy(2, 2, KeyRange.ALL, 1, 6, 20, List.of());

        assertThat(sources(left, right, behind)).containsExactly(left, right);
        assertThat(sources(left, right, later)).containsExactly(later);
    }

    private static List<ShardCopy> sources(ShardCopy... copies) {
        return new ShardChoice(
                        new Catalog(),
                        List.of(new NodeId(1), new NodeId(2)),
                        new TreeMap<>(),
                        List.of(copies),
                        100)
                .of(TABLE).stream().map(shard -> shard.source().orElseThrow()).toList();
    }

    private static ShardCopy copy(
            long node,
            long shard,
            KeyRange range,
            long epoch,
            long term,
            long index,
            List<ShardCopy.BoundsEntry> changes) {
        Member member = new Member(new ReplicaId(node), new NodeId(node));
        var descriptor =
                new ShardDescriptor(
                        new ShardId(shard),
                        TABLE.id(),
                        Partitioning.HASH,
                        range,
                        epoch,
                        List.of(member),
                        Configuration.ofVoters(List.of(member.replica())));
        return new ShardCopy(
                member, descriptor, term, index, HybridTime.ZERO, true, changes, List.of());
    }
}
