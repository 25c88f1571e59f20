package io.capstan.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.policy.Survival;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Nodes 1 to 3 are in the region `eu`, 4 and 5 in `us`, 6 in `asia`. A string of digits names the
/// nodes of a shard.
class ProtocolSurvivalTest {
    private static final List<String> REGIONS = List.of("eu", "eu", "eu", "us", "us", "asia");

    private static ShardDescriptor shard(String nodes) {
        List<Member> members =
                nodes.chars()
                        .mapToObj(digit ->
                                new Member(new ReplicaId(digit - '0'), new NodeId(digit - '0')))
                        .toList();
        var voters = Configuration.ofVoters(members.stream().map(Member::replica).toList());
        return new ShardDescriptor(
                new ShardId(2),
                new TableId(2),
                Partitioning.RANGE,
                KeyRange.ALL,
                1,
                members,
                voters);
    }

    private static List<String> fatalRegions(
            Map<String, String> options, String nodes, String systemNodes) {
        SortedMap<NodeId, Locality> all = new TreeMap<>();
        for (String region : REGIONS) all.put(new NodeId(all.size() + 1), new Locality(region, ""));
        Map<String, String> sized = new TreeMap<>(options);
        sized.put("replicas", Integer.toString(nodes.length()));
        var survival =
                new Survival(
                        Protocols.REGISTRY,
                        new Localities(all),
                        Protocols.REGISTRY.parse(sized).orElseThrow(),
                        List.of(shard(nodes)),
                        List.of(shard(systemNodes)));
        return survival.fatalRegions().stream().map(Locality::region).toList();
    }

    @Test
    void aFailoverNeedsTheSystemGroup() {
        var pair = Map.of("replication", "primary_backup", "min_in_sync", "1");

        assertThat(fatalRegions(pair, "14", "146")).isEmpty();
        assertThat(fatalRegions(pair, "14", "123")).containsExactly("eu");
        assertThat(fatalRegions(pair, "46", "123")).isEmpty();
    }

    @Test
    void eachProtocolCountsItsOwnQuorums() {
        assertThat(fatalRegions(Map.of("replication", "paxos"), "12456", "146")).isEmpty();
        assertThat(
                        fatalRegions(
                                Map.of("replication", "paxos", "phase_two_quorum", "2"),
                                "12456",
                                "146"))
                .containsExactly("eu", "us");
        assertThat(fatalRegions(Map.of("replication", "pbft"), "1246", "146"))
                .containsExactly("eu");
    }
}
