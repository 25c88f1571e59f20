package io.capstan.operatorsim.application;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.gateway.ZooKeeperDescription;
import io.capstan.gatewaysim.zookeeper.Reply;
import io.capstan.gatewaysim.zookeeper.Request;
import io.capstan.gatewaysim.zookeeper.ZooKeeperConnection;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.zookeeper.ZooKeeperGateway;
import io.capstan.zookeeper.call.Code;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.WatcherEvent;

/// The children of one node in ZooKeeper's tree. Those that expire are TTL nodes.
///
/// Law: a put gets a higher zxid than all that were acknowledged before it, so fencing tokens never
/// repeat.
final class ZooKeeperNodes implements Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int SESSION_MILLIS = 12_000;

    /// After each restore, new sessions wait for so long.
    private static final int FOLLOWER_SESSION_MILLIS = 20_000;

    /// Every third node has so much data that it needs a second row.
    private static final int PADDING_BYTES = 300;

    private static final List<Code> ANSWERS = List.of(Code.OK, Code.NO_NODE, Code.NODE_EXISTS);

    private final Cluster cluster;
    private final String parent;
    private final SortedMap<Integer, ZooKeeperConnection> connectionByPlace = new TreeMap<>();
    private long highestZxid;

    ZooKeeperNodes(Cluster cluster, String name) {
        this.cluster = cluster;
        parent = "/" + name;
    }

    @Override
    public void create() {
        call(Request.create(parent, "", Request.PERSISTENT));
    }

    @Override
    public boolean uses(String table) {
        return table.equals(ZooKeeperDescription.TABLE);
    }

    private String pathOf(int key) {
        return parent + "/" + key;
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        String data =
                value
                        + " "
                        + (ttlSeconds == 0 ? Item.NEVER : Item.SOME_TIME)
                        + " ".repeat(key % 3 == 0 ? PADDING_BYTES : 0);
        Request creation =
                ttlSeconds == 0
                        ? Request.create(pathOf(key), data, Request.PERSISTENT)
                        : Request.createWithTtl(pathOf(key), data, 1_000L * ttlSeconds);
        long before = highestZxid;
        Reply first = call(creation);
        Reply reply =
                first.code() == Code.NODE_EXISTS
                        ? call(Request.multi(Request.delete(pathOf(key)), creation))
                        : first;
        Failure.unless(reply.isOk(), reply.code()::name);
        cluster.threads.require(
                reply.zxid() > before,
                ViolationCollector.SEQUENCE,
                () -> "a put got the zxid " + reply.zxid() + " after another had got " + before);
        highestZxid = Math.max(highestZxid, reply.zxid());
    }

    @Override
    public void delete(int key) {
        call(Request.delete(pathOf(key)));
    }

    @Override
    public void drop() {
        ZooKeeperConnection connection = connection();
        call(
                connection,
                children(connection, parent).stream()
                        .map(name -> Request.delete(parent + "/" + name))
                        .toList());
    }

    @Override
    public SortedMap<Integer, Item> read() {
        return read(connection());
    }

    private SortedMap<Integer, Item> read(ZooKeeperConnection connection) {
        List<Integer> keys = children(connection, parent).stream().map(Integer::valueOf).toList();
        List<Reply> replies =
                call(
                        connection,
                        keys.stream().map(key -> Request.get(pathOf(key), false)).toList());
        SortedMap<Integer, Item> rows = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!replies.get(i).isOk()) continue;
            String[] words = replies.get(i).data().split(" ", 3);
            rows.put(keys.get(i), new Item(Long.parseLong(words[0]), Long.parseLong(words[1])));
        }
        return rows;
    }

    @Override
    public List<String> readWorkload() {
        return children(connection(), "/workload/log");
    }

    private List<String> children(ZooKeeperConnection connection, String path) {
        Reply reply =
                call(connection, List.of(Request.sync(), Request.children(path, false))).getLast();
        return reply.isOk() ? reply.children() : List.of();
    }

    @Override
    public Optional<ChangeReader> follower() {
        return Optional.of(new Cache());
    }

    /// Resumes its session and sets its watch again. It reads only after an event or an expiry, so
    /// a restore must cause one of them.
    private final class Cache implements ChangeReader, ZooKeeperConnection.Listener {
        private ConnectResponse session = ZooKeeperConnection.newSession(FOLLOWER_SESSION_MILLIS);
        private long seenZxid;
        private boolean isStale = true;

        @Override
        public Optional<String> advance(SortedMap<Integer, Long> mirror) {
            var connection =
                    new ZooKeeperConnection(
                            gateways().connect(cluster.anyOf(gateways().serving())), session, this);
            try {
                seenZxid =
                        call(
                                        connection,
                                        List.of(
                                                Request.setWatches(
                                                        seenZxid,
                                                        List.of(),
                                                        List.of(parent),
                                                        List.of())))
                                .getFirst()
                                .zxid();
                if (!isStale) return Optional.empty();
                mirror.clear();
                read(connection).forEach((key, item) -> mirror.put(key, item.value()));
                isStale = false;
                return Optional.empty();
            } finally {
                connection.close();
            }
        }

        @Override
        public void greeted(ConnectResponse greeting) {
            boolean hasExpired = greeting.getTimeOut() == 0;
            isStale |= hasExpired;
            session =
                    hasExpired ? ZooKeeperConnection.newSession(FOLLOWER_SESSION_MILLIS) : greeting;
        }

        @Override
        public void event(WatcherEvent event) {
            isStale = true;
        }
    }

    private GatewayNodes gateways() {
        return cluster.gateways(GatewayKind.ZOOKEEPER, ZooKeeperGateway::new);
    }

    /// Sessions stay open, so that backups and copies meet them.
    private ZooKeeperConnection connection() {
        connectionByPlace.values().removeIf(ZooKeeperConnection::isClosed);
        return connectionByPlace.computeIfAbsent(
                cluster.anyOf(gateways().serving()),
                place ->
                        new ZooKeeperConnection(
                                gateways().connect(place),
                                ZooKeeperConnection.newSession(SESSION_MILLIS),
                                new ZooKeeperConnection.Listener() {}));
    }

    private Reply call(Request request) {
        return call(connection(), List.of(request)).getFirst();
    }

    private List<Reply> call(ZooKeeperConnection connection, List<Request> requests) {
        if (requests.isEmpty()) return List.of();
        List<Optional<Reply>> replies = new ArrayList<>();
        cluster.threads.<Boolean>await(then -> {
            cluster.threads.after(
                    TIMEOUT,
                    () -> {
                        if (replies.size() < requests.size()) connection.close();
                    });
            for (Request request : requests)
                connection.send(
                        request,
                        reply -> {
                            replies.add(reply);
                            if (replies.size() == requests.size()) then.accept(true);
                        });
        });
        List<Reply> answers = replies.stream().flatMap(Optional::stream).toList();
        Failure.unless(answers.size() == requests.size(), () -> "the connection has broken");
        for (Reply answer : answers)
            Failure.unless(ANSWERS.contains(answer.code()), answer.code()::name);
        return answers;
    }
}
