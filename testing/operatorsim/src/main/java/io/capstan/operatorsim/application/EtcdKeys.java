package io.capstan.operatorsim.application;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.etcd.EtcdGateway;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.gateway.HttpCall;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// The keys with one prefix in etcd's keyspace; leases make them expire.
///
/// Law: a put gets a higher revision than all that were acknowledged before it, so fencing tokens
/// never repeat.
final class EtcdKeys implements Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int BATCHES = 9;
    private static final int KEYS_PER_BATCH = 32;

    private final Cluster cluster;
    private final String prefix;
    private final Keys keys;
    private long highestRevision;

    EtcdKeys(Cluster cluster, String name) {
        this.cluster = cluster;
        prefix = "/" + name + "/";
        keys = Keys.withPrefix(Bytes.utf8(prefix));
    }

    @Override
    public void create() {
        delete(0);
    }

    @Override
    public boolean uses(String table) {
        return table.equals(Keyspace.TABLE);
    }

    /// The workload's laws must know every lease.
    @Override
    public boolean hasExpiry() {
        return cluster.world.generation() > 0 && !cluster.isShared();
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        long lease =
                ttlSeconds == 0
                        ? 0
                        : call(
                                        "Lease/LeaseGrant",
                                        new Lease.GrantRequest(ttlSeconds, 0),
                                        Lease.Granted.class)
                                .id();
        long before = highestRevision;
        long revision =
                Header.revisionOf(
                        call(
                                        "KV/Put",
                                        Kv.PutRequest.of(
                                                Bytes.utf8(prefix + key),
                                                KeyValues.bytes(value),
                                                lease),
                                        Kv.PutResponse.class)
                                .header());
        cluster.threads.require(
                revision > before,
                ViolationCollector.SEQUENCE,
                () -> "a put got the revision " + revision + " after another had got " + before);
        highestRevision = Math.max(highestRevision, revision);
    }

    @Override
    public void delete(int key) {
        delete(Keys.only(Bytes.utf8(prefix + key)));
    }

    private void delete(Keys range) {
        call("KV/DeleteRange", Kv.DeleteRangeRequest.of(range), Kv.DeleteRangeResponse.class);
    }

    /// Leaves many deleted keys after the live ones.
    @Override
    public void makeCostlyToDrop() {
        for (int batch = 0; batch < BATCHES; batch++) {
            String start = prefix + "99" + batch;
            List<Kv.RequestOp> puts =
                    IntStream.range(0, KEYS_PER_BATCH)
                            .mapToObj(key ->
                                    Kv.RequestOp.of(
                                            Kv.PutRequest.of(
                                                    Bytes.utf8(start + key),
                                                    KeyValues.bytes(key),
                                                    0)))
                            .toList();
            call("KV/Txn", new Kv.TxnRequest(List.of(), puts, List.of()), Kv.TxnResponse.class);
            delete(Keys.withPrefix(Bytes.utf8(start)));
        }
    }

    @Override
    public void drop() {
        delete(keys);
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        for (KeyValue found : range(keys).kvs())
            rows.put(
                    keyOf(found),
                    new Item(
                            KeyValues.number(found.value()),
                            found.lease() == 0 ? Item.NEVER : Item.SOME_TIME));
        return rows;
    }

    @Override
    public List<String> readWorkload() {
        return range(Keys.withPrefix(Bytes.utf8("k"))).kvs().stream()
                .map(KeyValue::toString)
                .toList();
    }

    private Kv.RangeResponse range(Keys range) {
        return call("KV/Range", Kv.RangeRequest.of(range, 0, 0), Kv.RangeResponse.class);
    }

    private int keyOf(KeyValue found) {
        return Integer.parseInt(found.key().utf8().substring(prefix.length()));
    }

    @Override
    public Optional<ChangeReader> follower() {
        return Optional.of(new Watcher());
    }

    /// Reads the keys, and then watches them from the revision after the last that it has seen.
    private final class Watcher implements ChangeReader {
        private long seen;

        @Override
        public Optional<String> advance(SortedMap<Integer, Long> mirror) {
            if (seen == 0) {
                Kv.RangeResponse all = range(keys);
                all.kvs().forEach(found -> apply(found, mirror));
                seen = Header.revisionOf(all.header());
            }
            var request =
                    new Watch.WatchRequest(Watch.CreateRequest.of(keys, seen + 1), null, null);
            for (Bytes message :
                    exchange(
                                    "Watch/Watch",
                                    request,
                                    call -> call.within(cluster.world, KeyValueFollower.WAIT))
                            .messages()) {
                Watch.WatchResponse response = Protobuf.decode(Watch.WatchResponse.class, message);
                if (response.canceled())
                    return Optional.of("compacted at " + response.compactRevision());
                response.events()
                        .forEach(event -> apply(Objects.requireNonNull(event.kv()), mirror));
            }
            return Optional.empty();
        }

        private void apply(KeyValue change, SortedMap<Integer, Long> mirror) {
            if (change.exists()) mirror.put(keyOf(change), (long) KeyValues.number(change.value()));
            else mirror.remove(keyOf(change));
            seen = change.modRevision();
        }
    }

    private <R extends Record> R call(String method, Record request, Class<R> type) {
        HttpCall call =
                exchange(method, request, open -> open.endRequest().within(cluster.world, TIMEOUT));
        Failure.unless(
                call.isComplete() && call.field("grpc-status").equals(Optional.of("0")),
                () -> method + ": " + call.field("grpc-message").orElse("no answer"));
        return Protobuf.decode(type, call.messages().getFirst());
    }

    private HttpCall exchange(String method, Record request, UnaryOperator<HttpCall> ending) {
        GatewayNodes gateways =
                cluster.gateways(GatewayKind.ETCD, node -> new EtcdGateway(node, () -> 0));
        int place = cluster.anyOf(gateways.serving());
        return cluster.threads.await(then ->
                ending.apply(
                                gateways.grpc(place, "/etcdserverpb." + method, List.of())
                                        .sendMessage(Protobuf.encode(request)))
                        .onOver(then));
    }
}
