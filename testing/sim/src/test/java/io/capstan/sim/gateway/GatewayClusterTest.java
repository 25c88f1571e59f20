package io.capstan.sim.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.http.GrpcCall;
import io.capstan.serving.http.GrpcStatus;
import io.capstan.sim.fault.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GatewayClusterTest {
    private static final Bytes KEY = Bytes.utf8("k");

    /// Echoes the messages of a gRPC call.
    private static Gateway echo(GatewayNode node) {
        return (Gateway.OverHttp)
                exchange -> {
                    GrpcCall call = new GrpcCall(exchange, 8);
                    call.read(
                            new GrpcCall.Listener() {
                                @Override
                                public void message(Bytes message) {
                                    call.send(message);
                                }

                                @Override
                                public void halfClose() {
                                    call.close(GrpcStatus.OK, "");
                                }
                            });
                };
    }

    private final GatewayCluster cluster =
            new GatewayCluster(3, GatewayKind.ETCD, GatewayClusterTest::echo, _ -> {});

    private TableEntry table(int place) {
        return cluster.await(
                requests(place)
                        .ensureTable("etcd.t", Map.of("shards", "1", "partitioning", "prefix")));
    }

    private Cluster requests(int place) {
        return cluster.gateways().node(place).cluster();
    }

    @Test
    void messagesArriveWholeHoweverTheyAreCutAndALargeOneEndsTheCall() {
        HttpCall call = cluster.gateways().grpc(1, "/echo", List.of());
        for (byte each : new byte[] {0, 0, 0, 0, 2, 'a', 'b', 0, 0, 0, 0, 0})
            call.send(Bytes.wrap(new byte[] {each}));
        cluster.await(call.sendMessage(Bytes.utf8("123456789")));
        assertThat(call.messages()).containsExactly(Bytes.utf8("ab"), Bytes.EMPTY);
        assertThat(call.field("grpc-status")).contains("8");
    }

    @Test
    void aCallBreaksWithItsNode() {
        HttpCall call = cluster.gateways().grpc(2, "/echo", List.of());
        cluster.world().node(2).crash(FaultKind.CRASH, 0, 1_000_000_000);
        assertThat(cluster.await(call).isComplete()).isFalse();
        cluster.runUntil(() -> cluster.gateways().serving().contains(2));
    }

    @Test
    @Tag("slow")
    void moreRequestsThanOneSessionHoldsAreInFlightOnOneRow() {
        TableEntry table = table(1);
        assertThat(table(2)).isEqualTo(table);
        List<Boolean> outcomes = new ArrayList<>();
        for (int i = 0; i < 600; i++)
            requests(1)
                    .write(table.id(), List.of(), List.of(new Mutation.Put(KEY, KEY)))
                    .whenDone(outcomes::add);
        cluster.runUntil(() -> outcomes.size() == 600);
        assertThat(outcomes).containsOnly(true);
    }

    @Test
    void aGatewayNeitherAdoptsNorDropsAnotherTableOfItsName() {
        var creation = new AdminOperation.CreateTable("etcd.old", TablePolicy.DEFAULT);
        cluster.await(RequestFailure.outcomeOf(requests(1).administer(creation)));
        NodeOutcome adoption =
                cluster.<NodeOutcome>await(then ->
                        requests(1)
                                .ensureTable("etcd.old", Map.of("partitioning", "prefix"))
                                .whenDone(
                                        _ -> {},
                                        RequestFailure.class,
                                        why -> then.accept(why.outcome())));
        assertThat(adoption.toString()).contains("which a key-value table has");
        assertThat(cluster.gateways().node(1).view().tables("etcd")).isEmpty();
        TableEntry old =
                cluster.world()
                        .node(1)
                        .host()
                        .knowledge()
                        .catalog()
                        .table("etcd.old")
                        .orElseThrow();
        assertThat(cluster.await(RequestFailure.outcomeOf(requests(1).dropTable(old))))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void conflictingTransactionsRunAgain() {
        TableEntry table = table(1);
        List<Object> counts = new ArrayList<>();
        for (int place = 1; place <= 3; place++)
            requests(place)
                    .<Long>transact(
                            TransactionOptions.DEFAULT,
                            transaction ->
                                    transaction
                                            .get(table, List.of(KEY))
                                            .map(rows -> {
                                                long next =
                                                        rows.isEmpty()
                                                                ? 1
                                                                : rows.values()
                                                                                .iterator()
                                                                                .next()
                                                                                .value()
                                                                                .longAt(0)
                                                                        + 1;
                                                transaction.write(
                                                        table,
                                                        new Mutation.Put(KEY, Bytes.ofLong(next)));
                                                return next;
                                            }))
                    .whenDone(counts::add, counts::add);
        cluster.runUntil(() -> counts.size() == 3);
        assertThat(counts).containsExactlyInAnyOrder(1L, 2L, 3L);
    }
}
