package io.capstan.etcd;

import static io.capstan.etcd.SimulatedEtcd.prefix;
import static io.capstan.etcd.SimulatedEtcd.putOf;
import static io.capstan.etcd.SimulatedEtcd.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.format.Feature;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.space.SpaceLimits;
import io.capstan.kernel.program.WorkLimits;
import io.capstan.node.version.ProgramVersions;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.HttpCall;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Automatic compaction, the quota, and keyspaces with many deleted keys.
class HistoryLimitsTest {
    @Test
    void historyIsCompactedOnceItIsOlderThanItsRetention() {
        var etcd = new SimulatedEtcd(1, new SpaceLimits(Duration.ofSeconds(10), 0, 0), _ -> {});
        long replaced = etcd.put("k", 1);
        long kept = etcd.put("k", 2);
        etcd.pass(9);
        etcd.put("k", 3);
        assertThat(etcd.range("k", replaced)).hasSize(1);
        etcd.pass(4);
        assertThat(etcd.error("KV/Range", rangeOf("k", replaced))).endsWith("compacted");
        assertThat(etcd.range("k", kept)).hasSize(1);
    }

    @Test
    void theLastRevisionsAreKept() {
        var etcd = new SimulatedEtcd(1, new SpaceLimits(Duration.ZERO, 5, 0), _ -> {});
        for (int round = 0; round < 19; round++) etcd.put("k", 1);
        etcd.pass(3);
        assertThat(etcd.error("KV/Range", rangeOf("k", 14))).endsWith("compacted");
        assertThat(etcd.range("k", 15)).hasSize(1);
    }

    @Test
    void theQuotaStopsPutsUntilSpaceIsFreedAndTheAlarmDisarmed() {
        var etcd = new SimulatedEtcd(1, new SpaceLimits(Duration.ZERO, 0, 10_000), _ -> {});
        for (int round = 0; round < 3; round++) etcd.put("k", 3000);
        assertThat(etcd.error("KV/Put", putOf("k", 3000))).endsWith("database space exceeded");
        etcd.call("KV/Compact", new Kv.CompactionRequest(etcd.delete("k"), true));
        etcd.call("Maintenance/Defragment", new Header.Empty());
        assertThat(etcd.error("KV/Put", putOf("k", 1))).endsWith("database space exceeded");
        etcd.call(
                "Maintenance/Alarm",
                new Cluster.AlarmRequest(
                        Cluster.AlarmAction.DEACTIVATE,
                        etcd.node().view().self().value(),
                        Cluster.AlarmType.NOSPACE));
        etcd.put("k", 9000);
    }

    @Test
    @Tag("slow")
    void aKeyspaceThatADeletionHasStoppedTakesWritesAfterTheUpgrade() {
        var etcd = new SimulatedEtcd(1, SpaceLimits.NONE, HistoryLimitsTest::smallAndOld);
        for (int key = 0; key < 260; key++) {
            etcd.put("jobs/queue/" + (1000 + key), 1);
            etcd.delete("jobs/queue/" + (1000 + key));
        }
        for (int key = 0; key < 3; key++) etcd.put("jobs/failed/" + key, 1);
        assertThat(etcd.error("KV/DeleteRange", Kv.DeleteRangeRequest.of(prefix("jobs/"))))
                .endsWith("timed out");
        assertThat(etcd.error("KV/Put", putOf("other", 1))).contains("too many keys");

        etcd.administer(new AdminOperation.RaiseVersion(Feature.BOUNDED_STEPS.since()));
        long revision = etcd.put("other", 1);
        assertThat(etcd.range("jobs/", 0)).isEmpty();
        assertThat(etcd.delete("jobs/"))
                .as("a deletion of nothing takes no revision")
                .isEqualTo(revision);
    }

    @Test
    void anOnlineCopyKeepsTheRevisionTheHistoryAndTheWatches() {
        var etcd = new SimulatedEtcd(1);
        long first = etcd.put("k", 1);
        HttpCall watch = etcd.watch("k");
        etcd.put("k", 2);
        Supplier<TableId> table = () -> etcd.node().view().table(Keyspace.TABLE).orElseThrow().id();
        TableId source = table.get();
        etcd.administer(
                new AdminOperation.CopyTable(
                        source, Keyspace.TABLE, new TreeMap<>(Map.of("replication", "paxos"))));
        etcd.cluster.runUntil(() -> !table.get().equals(source));
        assertThat(etcd.put("k", 3)).isEqualTo(first + 2);
        assertThat(etcd.range("k", first)).hasSize(1);
        etcd.cluster.runUntil(() -> watch.messages().size() == 3);
    }

    @Test
    @Tag("slow")
    void deletedKeysDoNotStopATransaction() {
        var etcd =
                new SimulatedEtcd(
                        1,
                        SpaceLimits.NONE,
                        world ->
                                world.runShardProgramsWith(
                                        world.shardPrograms().limitedTo(new WorkLimits(1024))));
        for (int key = 0; key < 300; key++) etcd.put("lock/" + key, 1);
        long deleted = etcd.delete("lock/");
        var lock =
                List.of(Kv.RequestOp.of(putOf("lock/7", 1)), Kv.RequestOp.of(rangeOf("lock/", 0)));
        assertThat(etcd.call("KV/Txn", new Kv.TxnRequest(List.of(), lock, List.of())))
                .isEqualTo(deleted + 1);
        assertThat(etcd.range("lock/", 0)).hasSize(1);
        assertThat(etcd.range("lock/", deleted - 1)).hasSize(300);
    }

    private static void smallAndOld(World world) {
        world.runShardProgramsWith(world.shardPrograms().limitedTo(new WorkLimits(1024)));
        world.scheduler()
                .at(
                        world.now(),
                        () -> {
                            world.node(1)
                                    .install(
                                            new ProgramVersions(
                                                    SupportedVersions.OF_THIS_PROGRAM, 13));
                            world.node(1).crash(FaultKind.CRASH, 0, 1);
                        });
    }
}
