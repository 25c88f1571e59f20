package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProtocolRecoveryTest {
    @Test
    void tablesOfAllProtocolsKeepTheirRowsAndGrowAgain() {
        var cluster = new DamagedCluster(4);
        List<TableId> tables =
                List.of(
                        cluster.create("a", "replication=paxos replicas=4 grid_columns=2"),
                        cluster.create("b", "replication=primary_backup replicas=4 min_in_sync=3"),
                        cluster.create("c", "replication=primary_backup replicas=4 ack=semi_sync"),
                        cluster.create("d", "replication=pbft"),
                        cluster.create("e", "replication=multi_primary replicas=4 conflict=lww"));
        for (TableId table : tables) cluster.put(table, "old", "x", "y");
        cluster.killAll();

        PlanSummary plan = cluster.recover("n1");

        assertThat(plan.tables()).allMatch(each -> each.behind() == 1);
        assertThat(plan.tables()).allMatch(each -> each.lastWrite().isEmpty());
        assertThat(plan.tables())
                .extracting(each -> each.protocol() + each.formerOptions())
                .containsExactly(
                        "paxos{}",
                        "primary_backup{min_in_sync=3}",
                        "primary_backup{ack=semi_sync}",
                        "raft{replication=pbft}",
                        "multi_primary{}");
        for (TableId table : tables) cluster.put(table, "new", "y");
        cluster.join("n5", "n6", "n7");
        for (int i = 0; i < 3; i++) alterBack(cluster, plan.tables().get(i));
        cluster.await(
                "four replicas",
                catalog ->
                        catalog.runningPolicyChanges().isEmpty()
                                && catalog.removed().stream()
                                        .allMatch(node -> catalog.shardsOn(node.id()).isEmpty()));
        for (TableId table : tables)
            assertThat(List.of("x", "y"))
                    .map(key -> cluster.client.get(cluster.n1(), table, key, Consistency.EVENTUAL))
                    .containsExactly("old", "new");
    }

    private static void alterBack(DamagedCluster cluster, PlanSummary.Table table) {
        Map<String, String> options = new TreeMap<>(table.formerOptions());
        options.put("replicas", Integer.toString(table.replicas()));
        TablePolicy one = cluster.catalog().table(table.name()).orElseThrow().policy();
        cluster.administer(
                new AdminOperation.AlterTable(
                        table.name(), one, Protocols.REGISTRY.alter(one, options).orElseThrow()));
    }

    @Test
    void aRecoveryIsNeededExactlyIfNoSurvivorIsInSync() {
        var cluster = new DamagedCluster(3);
        TableId table = cluster.create("t", "replication=primary_backup replicas=2 min_in_sync=1");
        cluster.put(table, "old", "a");
        ShardDescriptor shard = cluster.shards(table).getFirst();
        String primary = cluster.world.leaderOf(shard.shard());
        String backup =
                shard.members().stream()
                        .map(member -> cluster.catalog().nameOf(member.node()))
                        .filter(name -> !name.equals(primary))
                        .findFirst()
                        .orElseThrow();
        String third = "n1n2n3".replace(primary, "").replace(backup, "");
        cluster.world.kill(backup);
        cluster.run(5);
        assertThat(cluster.client.put(cluster.world.node(primary), table, "a", "new"))
                .isInstanceOf(Outcome.Done.class);
        cluster.killAll();

        assertThatThrownBy(() -> cluster.plan(primary, third))
                .hasMessageContaining("no majority is lost");
        assertThat(cluster.recover(backup, third).tables().getFirst().behind()).isOne();
        assertThat(cluster.client.get(cluster.world.node(third), table, "a")).isEqualTo("old");
    }
}
