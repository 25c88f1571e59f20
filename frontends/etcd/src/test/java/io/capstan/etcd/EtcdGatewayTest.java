package io.capstan.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.KeyspaceProgram;
import io.capstan.etcd.message.Auth;
import io.capstan.etcd.message.Concurrency;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.etcd.message.Watch.WatchResponse;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.sim.disk.SimDisk;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.HttpCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Calls in gRPC to three simulated nodes. The tests share them, so each has keys of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdGatewayTest {
    private final GatewayCluster cluster =
            new GatewayCluster(
                    3,
                    GatewayKind.ETCD,
                    node -> new EtcdGateway(node, () -> 0),
                    world ->
                            world.runShardProgramsWith(
                                    KeyspaceProgram.register(ShardPrograms.BUILT_IN)));

    private static Bytes text(String text) {
        return Bytes.utf8(text);
    }

    private HttpCall open(int place, String method, Record request) {
        return cluster.gateways()
                .grpc(place, method, List.of())
                .sendMessage(Protobuf.encode(request));
    }

    private <R extends Record> R answer(HttpCall call, Class<R> type) {
        assertThat(cluster.await(call).field("grpc-message")).isEmpty();
        return Protobuf.decode(type, call.messages().getFirst());
    }

    private <R extends Record> R call(String method, Record request, Class<R> type) {
        return answer(open(1, "/etcdserverpb." + method, request).endRequest(), type);
    }

    private long put(String key, int valueBytes, long lease) {
        return Header.revisionOf(
                call(
                                "KV/Put",
                                Kv.PutRequest.of(
                                        text(key), Bytes.wrap(new byte[valueBytes]), lease),
                                Kv.PutResponse.class)
                        .header());
    }

    private long grant(long seconds) {
        return call("Lease/LeaseGrant", new Lease.GrantRequest(seconds, 0), Lease.Granted.class)
                .id();
    }

    private Kv.RangeResponse range(String prefix) {
        return call(
                "KV/Range",
                Kv.RangeRequest.of(Keys.withPrefix(text(prefix)), 0, 0),
                Kv.RangeResponse.class);
    }

    private HttpCall watch(Watch.CreateRequest request) {
        HttpCall call =
                open(2, "/etcdserverpb.Watch/Watch", new Watch.WatchRequest(request, null, null));
        cluster.runUntil(() -> !call.messages().isEmpty());
        return call;
    }

    private HttpCall watch(String prefix) {
        return watch(Watch.CreateRequest.of(Keys.withPrefix(text(prefix)), 0));
    }

    /// All messages up to the answer to a progress request.
    private List<WatchResponse> drain(HttpCall watch) {
        watch.sendMessage(Protobuf.encode(new Watch.WatchRequest(null, null, new Header.Empty())));
        cluster.runUntil(() ->
                Protobuf.decode(WatchResponse.class, watch.messages().getLast()).watchId() == -1);
        watch.cancel();
        return watch.messages().stream()
                .map(each -> Protobuf.decode(WatchResponse.class, each))
                .toList();
    }

    private static List<Long> revisions(List<WatchResponse> messages) {
        return messages.stream()
                .flatMap(each -> each.events().stream())
                .map(event -> Objects.requireNonNull(event.kv()).modRevision())
                .toList();
    }

    @Test
    void progressCoversAWriteThroughAnotherNodeOutsideTheWatch() {
        HttpCall watch = watch("quiet/");
        long revision = put("elsewhere", 1, 0);
        assertThat(Header.revisionOf(drain(watch).getLast().header())).isEqualTo(revision);
    }

    @Test
    void aWatcherThatDoesNotReadDelaysNobodyAndMissesNothing() {
        HttpCall slow = watch("slow/");
        HttpCall quick = watch("slow/");
        slow.setReading(false);
        List<Long> written =
                IntStream.range(0, 12).mapToObj(_ -> put("slow/key", 300_000, 0)).toList();
        assertThat(revisions(drain(quick))).isEqualTo(written);
        slow.setReading(true);
        assertThat(revisions(drain(slow))).isEqualTo(written);
    }

    @Test
    void watchesOfOneStreamCatchUpTogetherEachFromItsOwnRevision() {
        HttpCall stream = watch("group/");
        stream.setReading(false);
        List<Long> written =
                IntStream.range(0, 12).mapToObj(i -> put("group/" + i % 3, 100_000, 0)).toList();
        for (int key = 0; key < 4; key++) {
            var request = Watch.CreateRequest.of(Keys.only(text("group/" + key)), written.get(7));
            stream.sendMessage(Protobuf.encode(new Watch.WatchRequest(request, null, null)));
        }
        stream.setReading(true);
        List<WatchResponse> messages = drain(stream);
        assertThat(
                        IntStream.range(0, 5)
                                .mapToObj(id ->
                                        revisions(
                                                messages.stream()
                                                        .filter(each -> each.watchId() == id)
                                                        .toList())))
                .containsExactly(
                        written,
                        List.of(written.get(9)),
                        List.of(written.get(7), written.get(10)),
                        List.of(written.get(8), written.get(11)),
                        List.of());
    }

    @Test
    void aLongRangeAndItsDeletionArriveWholeOrInFragments() {
        for (int key = 0; key < 5; key++) put("long/" + key, 900_000, 0);
        assertThat(range("long/").kvs()).hasSize(5);
        Keys keys = Keys.withPrefix(text("long/"));
        HttpCall watch =
                watch(
                        new Watch.CreateRequest(
                                keys.key(), keys.end(), 0, false, List.of(), true, 0, true));
        Kv.DeleteRangeResponse deleted =
                call(
                        "KV/DeleteRange",
                        new Kv.DeleteRangeRequest(keys.key(), keys.end(), true),
                        Kv.DeleteRangeResponse.class);
        assertThat(deleted.prevKvs()).hasSize(5);
        List<WatchResponse> messages = drain(watch);
        assertThat(revisions(messages))
                .hasSize(5)
                .containsOnly(Header.revisionOf(deleted.header()));
        assertThat(messages)
                .extracting(WatchResponse::fragment)
                .containsExactly(false, true, true, false, false);
    }

    @Test
    void aLeaseOutlivesATimeWithoutLeaderAndThenExpires() {
        put("leased/key", 1, grant(6));
        for (int place = 2; place <= 3; place++)
            cluster.world().node(place).crash(FaultKind.CRASH, 0, Duration.ofSeconds(10).toNanos());
        cluster.runFor(Duration.ofSeconds(14));
        assertThat(range("leased/").count()).isOne();
        cluster.runFor(Duration.ofSeconds(7));
        assertThat(range("leased/").count()).isZero();
    }

    @Test
    void aLockPassesOverWaitersThatHaveLeftOrExpired() {
        List<HttpCall> calls = new ArrayList<>();
        for (long seconds : List.of(4L, 60L, 2L, 60L)) {
            calls.add(
                    open(
                                    3,
                                    "/v3lockpb.Lock/Lock",
                                    new Concurrency.LockRequest(text("lock"), grant(seconds)))
                            .endRequest());
            cluster.runFor(Duration.ofMillis(100));
        }
        calls.get(1).cancel();
        assertThat(cluster.await(calls.get(2)).field("grpc-message"))
                .contains("mutex: session is expired");
        assertThat(calls.get(3).isOver()).isFalse();
        Bytes winner = answer(calls.get(3), Concurrency.LockResponse.class).key();
        assertThat(range("lock/").kvs()).extracting(KeyValue::key).containsExactly(winner);
    }

    @Test
    void anObserverSeesEachValueOfEachLeader() {
        HttpCall observer =
                open(
                                2,
                                "/v3electionpb.Election/Observe",
                                new Concurrency.LeaderRequest(text("vote")))
                        .endRequest();
        Concurrency.LeaderKey first =
                answer(campaign("a"), Concurrency.CampaignResponse.class).leader();
        HttpCall second = campaign("c");
        answer(
                open(
                                1,
                                "/v3electionpb.Election/Proclaim",
                                new Concurrency.ProclaimRequest(first, text("b")))
                        .endRequest(),
                Header.Only.class);
        answer(
                open(1, "/v3electionpb.Election/Resign", new Concurrency.ResignRequest(first))
                        .endRequest(),
                Header.Only.class);
        cluster.runUntil(() -> second.isOver() && observer.messages().size() == 3);
        assertThat(observer.messages())
                .extracting(each ->
                        Objects.requireNonNull(
                                        Protobuf.decode(Concurrency.LeaderResponse.class, each)
                                                .kv())
                                .value()
                                .utf8())
                .containsExactly("a", "b", "c");
    }

    private HttpCall campaign(String value) {
        return open(
                        1,
                        "/v3electionpb.Election/Campaign",
                        new Concurrency.CampaignRequest(text("vote"), grant(60), text(value)))
                .endRequest();
    }

    @Test
    void callsThatArriveTogetherEachGetTheirOwnAnswer() {
        List<HttpCall> puts =
                LongStream.range(0, 200)
                        .mapToObj(i ->
                                open(
                                                1,
                                                "/etcdserverpb.KV/Put",
                                                Kv.PutRequest.of(
                                                        text("many/" + i),
                                                        Bytes.EMPTY,
                                                        i == 7 ? 404 : 0))
                                        .endRequest())
                        .toList();
        for (HttpCall put : puts) cluster.await(put);
        assertThat(puts.get(7).field("grpc-message"))
                .contains("etcdserver: requested lease not found");
        assertThat(range("many/").kvs())
                .hasSize(199)
                .allMatch(kv ->
                        kv.modRevision()
                                == Header.revisionOf(
                                        answer(
                                                        puts.get(
                                                                Integer.parseInt(
                                                                        kv.key()
                                                                                .utf8()
                                                                                .substring(5))),
                                                        Header.Only.class)
                                                .header()));
    }

    @Test
    void anInsecureClusterKeepsUsersOfItsOwn() {
        call(
                "Auth/UserAdd",
                new Auth.UserAddRequest("ann", "", new Auth.UserOptions(true)),
                Header.Only.class);
        assertThat(call("Auth/UserList", new Header.Empty(), Auth.UsersResponse.class).users())
                .containsExactly("ann");
    }

    @Test
    void badRequestsGetEtcdsErrors() {
        assertThat(errorOfPut(Bytes.wrap(new byte[] {10, 9})))
                .isEqualTo("13 grpc: error unmarshalling request: unexpected EOF");
        assertThat(
                        errorOfPut(
                                Protobuf.encode(
                                        Kv.PutRequest.of(
                                                text("k"), Bytes.wrap(new byte[1_600_000]), 0))))
                .isEqualTo("3 etcdserver: request is too large");
        assertThat(errorOfPut(Bytes.wrap(new byte[2_100_000])))
                .isEqualTo("8 grpc: received message larger than max (2100000 vs. 2097152)");
    }

    private String errorOfPut(Bytes message) {
        HttpCall call =
                cluster.await(
                        cluster.gateways()
                                .grpc(1, "/etcdserverpb.KV/Put", List.of())
                                .sendMessage(message)
                                .endRequest());
        return call.field("grpc-status").orElseThrow()
                + " "
                + call.field("grpc-message").orElseThrow();
    }

    @Test
    void fullDisksRefusePutsButTakeWhatFreesSpace() {
        long kept = grant(3);
        long revoked = grant(60);
        put("full/kept", 1, kept);
        put("full/revoked", 1, revoked);
        put("full/expired", 1, grant(3));
        put("full/deleted", 1, 0);
        long revision = put("full/in a transaction", 100_000, 0);
        setDisksFull(true);
        try {
            Kv.PutRequest put = Kv.PutRequest.of(text("full/new"), text("v"), 0);
            HttpCall refused = open(1, "/etcdserverpb.KV/Txn", txn(txn(put))).endRequest();
            call("KV/Txn", txn(deletion("full/in a transaction")), Header.Only.class);
            assertThat(cluster.await(refused).field("grpc-message").orElseThrow())
                    .endsWith("database space exceeded");
            assertThat(errorOfPut(Protobuf.encode(put))).endsWith("database space exceeded");
            call("KV/DeleteRange", deletion("full/deleted"), Header.Only.class);
            call("Lease/LeaseRevoke", new Lease.Id(revoked), Header.Only.class);
            call("KV/Compact", new Kv.CompactionRequest(revision + 3, false), Header.Only.class);
            for (int second = 0; second < 6; second++) {
                call("Lease/LeaseKeepAlive", new Lease.Id(kept), Lease.Granted.class);
                cluster.runFor(Duration.ofSeconds(1));
            }
            assertThat(range("full/").kvs().stream().map(KeyValue::key))
                    .containsExactly(text("full/kept"));
            call("Lease/LeaseRevoke", new Lease.Id(kept), Header.Only.class);
        } finally {
            setDisksFull(false);
        }
    }

    private void setDisksFull(boolean isFull) {
        for (int place = 1; place <= 3; place++) {
            SimDisk disk = cluster.world().node(place).devices().disk();
            if (isFull) disk.fill();
            else disk.freeSpace();
        }
        cluster.runFor(Duration.ofMillis(isFull ? 300 : 2000));
    }

    private static Kv.DeleteRangeRequest deletion(String key) {
        return Kv.DeleteRangeRequest.of(Keys.only(text(key)));
    }

    private static Kv.TxnRequest txn(Record operation) {
        return new Kv.TxnRequest(List.of(), List.of(Kv.RequestOp.of(operation)), List.of());
    }

    @Test
    void aCallEndsAtItsTimeout() {
        HttpCall call =
                cluster.gateways()
                        .grpc(
                                1,
                                "/etcdserverpb.Watch/Watch",
                                List.of(
                                        new io.capstan.serving.http.Header(
                                                "grpc-timeout", "1500m")));
        cluster.runFor(Duration.ofSeconds(1));
        assertThat(call.isOver()).isFalse();
        cluster.runFor(Duration.ofSeconds(1));
        assertThat(call.field("grpc-status")).contains("4");
    }

    @Test
    void theRefusalOfCompressionNamesWhatIsAccepted() {
        HttpCall call =
                cluster.gateways()
                        .grpc(
                                1,
                                "/etcdserverpb.KV/Range",
                                List.of(
                                        new io.capstan.serving.http.Header(
                                                "grpc-encoding", "gzip")))
                        .send(Bytes.wrap(new byte[] {1, 0, 0, 0, 0}));
        assertThat(cluster.await(call).field("grpc-accept-encoding")).contains("identity");
    }
}
