package io.capstan.cli.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableEntry;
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
import io.capstan.core.statistics.ClusterStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests what `shard list` prints about a shard of which no replica has reported a leader.
class ShardFormatterTest {
    private static final TableId TABLE = new TableId(2);
    private static final ReplicaId REPLICA = new ReplicaId(1);
    private static final ShardDescriptor SHARD =
            new ShardDescriptor(
                    new ShardId(2),
                    TABLE,
                    Partitioning.HASH,
                    KeyRange.ALL,
                    1,
                    List.of(new Member(REPLICA, new NodeId(1))),
                    Configuration.ofVoters(List.of(REPLICA)));

    private String content = "";

    private String line(Map<String, String> policy, boolean json) {
        TableEntry table =
                new TableEntry(
                        TABLE, "carts", PolicyOptions.parse(new TreeMap<>(policy)).orElseThrow());
        return new ShardFormatter(List.of(table), List.of())
                .of(List.of(SHARD), _ -> "none", _ -> content, ClusterStatistics.UNKNOWN, json)
                .getLast();
    }

    @Test
    void aQuorumShardNeedsNoLeader() {
        Map<String, String> quorum = Map.of("replication", "quorum", "conflict", "lww");
        assertThat(line(quorum, false)).matches("s2 +carts +\\.\\. +- +1 +n1 +\\? +\\? +\\?");
        assertThat(line(quorum, true)).contains("\"leader\":\"-\"");
    }

    @Test
    void sqlNamesFollowTheColumnsThatScriptsRead() {
        content = "shop/public/a\nb";
        assertThat(line(Map.of(), false)).matches("s2 +carts .*\\? +shop/public/a\\\\nb");
        assertThat(line(Map.of(), true)).contains("\"table\":\"carts\"", "\"sql_content\":\"shop/");
    }

    @Test
    void aRaftShardLacksItsLeader() {
        assertThat(line(Map.of("replication", "raft"), false))
                .matches("s2 +carts +\\.\\. +none +1 +n1 +\\? +\\? +\\?");
    }
}
