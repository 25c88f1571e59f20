package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.etcd.space.SpaceLimits;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.HttpCall;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// A client in gRPC of the gateway on the first node of a simulated cluster.
final class SimulatedEtcd {
    final GatewayCluster cluster;

    SimulatedEtcd(int nodes) {
        this(nodes, SpaceLimits.NONE, _ -> {});
    }

    SimulatedEtcd(int nodes, SpaceLimits limits, Consumer<World> prepare) {
        this(nodes, node -> new EtcdGateway(node, () -> 0, limits), prepare);
    }

    SimulatedEtcd(int nodes, Function<GatewayNode, Gateway> gateway, Consumer<World> prepare) {
        cluster =
                new GatewayCluster(
                        nodes,
                        GatewayKind.ETCD,
                        gateway,
                        world -> {
                            world.runShardProgramsWith(
                                    KeyspaceProgram.register(ShardPrograms.BUILT_IN));
                            prepare.accept(world);
                        });
    }

    GatewayNode node() {
        return cluster.gateways().node(1);
    }

    /// Every call requires a leader, as those of Kubernetes and `etcdctl` do.
    HttpCall open(String method, Record request) {
        return cluster.gateways()
                .grpc(
                        1,
                        method.startsWith("/") ? method : "/etcdserverpb." + method,
                        List.of(new io.capstan.serving.http.Header("hasleader", "true")))
                .sendMessage(Protobuf.encode(request));
    }

    <R extends Record> R call(String method, Record request, Class<R> type) {
        HttpCall call = cluster.await(open(method, request).endRequest());
        assertThat(call.field("grpc-message")).isEmpty();
        return Protobuf.decode(type, call.messages().getFirst());
    }

    /// Returns the revision.
    long call(String method, Record request) {
        return Header.revisionOf(call(method, request, Header.Only.class).header());
    }

    /// Empty for none.
    String error(String method, Record request) {
        return cluster.await(open(method, request).endRequest()).field("grpc-message").orElse("");
    }

    static Keys prefix(String text) {
        return Keys.withPrefix(Bytes.utf8(text));
    }

    static Kv.PutRequest putOf(String key, int valueBytes) {
        return Kv.PutRequest.of(Bytes.utf8(key), Bytes.wrap(new byte[valueBytes]), 0);
    }

    static Kv.RangeRequest rangeOf(String prefix, long revision) {
        return Kv.RangeRequest.of(prefix(prefix), 0, revision);
    }

    long put(String key, int valueBytes) {
        return call("KV/Put", putOf(key, valueBytes));
    }

    long delete(String prefix) {
        return call("KV/DeleteRange", Kv.DeleteRangeRequest.of(prefix(prefix)));
    }

    List<KeyValue> range(String prefix, long revision) {
        return call("KV/Range", rangeOf(prefix, revision), Kv.RangeResponse.class).kvs();
    }

    HttpCall watch(String prefix) {
        return watch(Watch.CreateRequest.of(prefix(prefix), 0));
    }

    HttpCall watch(Watch.CreateRequest request) {
        HttpCall call = open("Watch/Watch", new Watch.WatchRequest(request, null, null));
        cluster.runUntil(() -> call.isOver() || !call.messages().isEmpty());
        return call;
    }

    HttpCall post(String path, String json) {
        return cluster.await(
                cluster.gateways().post(1, "/v3/" + path, List.of(), Bytes.utf8(json)));
    }

    void administer(AdminOperation.ClusterAdminOperation operation) {
        assertThat(cluster.await(RequestFailure.outcomeOf(node().cluster().administer(operation))))
                .isInstanceOf(Outcome.Done.class);
        pass(1);
    }

    void pass(int seconds) {
        cluster.runFor(Duration.ofSeconds(seconds));
    }
}
