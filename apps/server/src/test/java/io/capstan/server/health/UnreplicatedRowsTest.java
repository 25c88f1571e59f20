package io.capstan.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UnreplicatedRowsTest {
    private static final NodeId MEMBER = new NodeId(1);

    private static boolean mayBeAlone(String written, NodeId node) {
        Map<String, String> options =
                Map.of("replication", "quorum", "write_quorum", written, "conflict", "lww");
        TablePolicy policy = PolicyOptions.parse(new TreeMap<>(options)).orElseThrow();
        return UnreplicatedRows.mayHoldOnlyCopy(policy, shard(), node);
    }

    private static ShardDescriptor shard() {
        List<Member> members =
                LongStream.rangeClosed(1, 3)
                        .mapToObj(each -> new Member(new ReplicaId(each), new NodeId(each)))
                        .toList();
        return new ShardDescriptor(
                new ShardId(2),
                new TableId(2),
                Partitioning.HASH,
                KeyRange.ALL,
                1,
                members,
                Configuration.ofVoters(members.stream().map(Member::replica).toList()));
    }

    @Test
    void onlySingleReplicaWritesLeaveUnreplicatedRows() {
        assertThat(mayBeAlone("one", MEMBER)).isTrue();
        assertThat(mayBeAlone("majority", MEMBER)).isFalse();
        assertThat(mayBeAlone("one", new NodeId(4))).isFalse();
    }
}
