package io.capstan.etcd;

import static io.capstan.etcd.SimulatedEtcd.rangeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.AdminOperation;
import io.capstan.etcd.message.Cluster;
import io.capstan.etcd.message.Concurrency;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.HttpCall;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Trouble that passes must not end what etcd's clients would not begin again.
class PassingTroubleTest {
    private static void limitRate(SimulatedEtcd etcd) {
        etcd.administer(
                new AdminOperation.ChangeSettings(new TreeMap<>(Map.of("limit/etcd.keys/", "1"))));
        for (int call = 0; call < 100; call++) etcd.open("KV/Range", rangeOf("k", 0)).endRequest();
        etcd.cluster.runFor(Duration.ofMillis(50));
    }

    private static HttpCall lock(SimulatedEtcd etcd, long lease) {
        etcd.error("Lease/LeaseGrant", new Lease.GrantRequest(600, lease));
        HttpCall call =
                etcd.open(
                                "/v3lockpb.Lock/Lock",
                                new Concurrency.LockRequest(Bytes.utf8("lock"), lease))
                        .endRequest();
        etcd.pass(1);
        return call;
    }

    @Test
    void aRefusedReadDoesNotHideTheLeader() {
        var etcd = new SimulatedEtcd(1);
        etcd.put("k", 100_000);
        HttpCall watch = etcd.watch("k");
        var reads = Collections.nCopies(60, Kv.RequestOp.of(rangeOf("k", 0)));
        assertThat(etcd.error("KV/Txn", new Kv.TxnRequest(List.of(), reads, List.of())))
                .contains("too many keys");
        assertThat(
                        etcd.cluster
                                .await(etcd.cluster.gateways().http(1, "GET", "/health", List.of()))
                                .status())
                .isEqualTo(200);
        assertThat(
                        etcd.call(
                                        "Maintenance/Status",
                                        new Header.Empty(),
                                        Cluster.StatusResponse.class)
                                .errors())
                .isEmpty();
        etcd.pass(5);
        assertThat(watch.isOver()).isFalse();
    }

    @Test
    void aWatchOutlastsARateLimit() {
        var etcd = new SimulatedEtcd(1);
        etcd.put("k", 1);
        limitRate(etcd);
        assertThat(etcd.watch("k").isOver()).isFalse();
    }

    @Test
    void renewalsAreNotShed() {
        var etcd = new SimulatedEtcd(1);
        etcd.call("Lease/LeaseGrant", new Lease.GrantRequest(5, 7));
        limitRate(etcd);
        long begunNanos = etcd.cluster.world().now();
        for (int round = 0; round < 5; round++) etcd.call("Lease/LeaseKeepAlive", new Lease.Id(7));
        assertThat(etcd.cluster.world().now() - begunNanos).isLessThan(500_000_000);
    }

    @Test
    void withoutALeaderWatchesEndAndWaitersStayOrLeaveLater() {
        var etcd = new SimulatedEtcd(3);
        lock(etcd, 1);
        HttpCall leaving = lock(etcd, 2);
        HttpCall staying = lock(etcd, 3);
        HttpCall watch = etcd.watch("k");
        for (int place = 2; place <= 3; place++)
            etcd.cluster
                    .world()
                    .node(place)
                    .crash(FaultKind.CRASH, 0, Duration.ofSeconds(18).toNanos());
        etcd.pass(8);
        assertThat(watch.field("grpc-message")).contains("etcdserver: no leader");
        leaving.cancel();
        etcd.pass(15);
        etcd.delete("lock/1");
        assertThat(etcd.cluster.await(staying).field("grpc-status")).contains("0");
    }

    @Test
    void aStoppingGatewayRemovesItsWaiters() {
        var etcd = new SimulatedEtcd(1);
        lock(etcd, 1);
        lock(etcd, 2);
        etcd.cluster.gateways().gateway(1).orElseThrow().stop();
        etcd.pass(1);
        assertThat(etcd.range("lock/", 0)).hasSize(1);
    }

    @Test
    void aLateRemovalSparesTheKeyOfALaterCall() {
        var etcd = new SimulatedEtcd(1);
        lock(etcd, 1);
        HttpCall first = lock(etcd, 2);
        HttpCall second = lock(etcd, 2);
        first.cancel();
        etcd.pass(1);
        assertThat(etcd.range("lock/", 0)).hasSize(2);
        second.cancel();
        etcd.pass(1);
        assertThat(etcd.range("lock/", 0)).hasSize(1);
    }
}
