package io.capstan.operatorsim.application;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.gatewaysim.redis.RedisConnection;
import io.capstan.gatewaysim.redis.Replies;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.redis.RedisGateway;
import io.capstan.redis.resp.Reply;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A Redis database of its own. Each key is a list that repeats its value, and every third is long
/// enough for several pages.
///
/// Law: a list is whole or absent.
final class RedisKeys implements Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ELEMENTS = 3;
    private static final int LONG_ELEMENT_BYTES = 1_200;
    private static final int KEYS_PER_SCAN = 20;

    private final Cluster cluster;
    private final int database;
    private final String table;
    private final boolean isInMemory;

    /// The workload has the databases 0 and 1.
    RedisKeys(Cluster cluster, String name, boolean isInMemory) {
        this.cluster = cluster;
        this.isInMemory = isInMemory;
        database = name.equals("orders") ? 2 : 3;
        table = "redis." + database;
    }

    /// Its owner creates a memory database, and the first command any other.
    @Override
    public void create() {
        if (isInMemory)
            new KeyValues(
                            cluster,
                            table,
                            "partitioning=prefix,shards=1,durability=memory,max_bytes=4MiB")
                    .create();
        delete(0);
    }

    @Override
    public boolean uses(String name) {
        return name.equals(table);
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        String element = " " + Replies.padded(value, key % 3 == 0 ? LONG_ELEMENT_BYTES : 0);
        call(
                database,
                List.of(
                        "MULTI",
                        "DEL " + key,
                        "RPUSH " + key + element.repeat(ELEMENTS),
                        ttlSeconds == 0 ? "PERSIST " + key : "EXPIRE " + key + " " + ttlSeconds,
                        "EXEC"));
    }

    @Override
    public void delete(int key) {
        call(database, List.of("DEL " + key));
    }

    @Override
    public void drop() {
        call(database, List.of("FLUSHDB"));
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        String cursor = "0";
        do {
            List<Reply> page =
                    Replies.items(
                            call(database, List.of("SCAN " + cursor + " COUNT " + KEYS_PER_SCAN))
                                    .getFirst());
            cursor = Replies.text(page.getFirst());
            read(Replies.items(page.getLast()).stream().map(Replies::text).toList(), rows);
        } while (!cursor.equals("0"));
        return rows;
    }

    private void read(List<String> keys, SortedMap<Integer, Item> rows) {
        List<String> commands = new ArrayList<>();
        for (String key : keys)
            commands.addAll(
                    List.of("MULTI", "LRANGE " + key + " 0 -1", "PEXPIRETIME " + key, "EXEC"));
        List<Reply> results =
                call(database, commands).stream().filter(Reply.Array.class::isInstance).toList();
        for (int i = 0; i < keys.size(); i++) {
            List<Reply> result = Replies.items(results.get(i));
            List<Long> list =
                    Replies.items(result.getFirst()).stream().map(Replies::number).toList();
            if (list.isEmpty()) continue;
            cluster.threads.require(
                    list.equals(Collections.nCopies(ELEMENTS, list.getFirst())),
                    ViolationCollector.LOST_WRITE,
                    () -> "a list is not whole: " + list);
            long expiryMillis = Math.max(Replies.number(result.getLast()), Item.NEVER);
            rows.put(Integer.parseInt(keys.get(i)), new Item(list.getFirst(), expiryMillis));
        }
    }

    @Override
    public List<String> readWorkload() {
        return call(0, List.of("MGET r0 r1 counter", "LRANGE log 0 -1", "XRANGE wakes - +"))
                .stream()
                .map(Reply::toString)
                .toList();
    }

    private List<Reply> call(int number, List<String> commands) {
        GatewayNodes gateways = cluster.gateways(GatewayKind.REDIS, RedisGateway::new);
        int place = cluster.anyOf(gateways.serving());
        List<String> all = new ArrayList<>(commands);
        all.addFirst("SELECT " + number);
        List<Reply> replies =
                cluster.threads.await(then -> {
                    RedisConnection connection = new RedisConnection(gateways.connect(place));
                    cluster.threads.after(TIMEOUT, connection::close);
                    connection.send(
                            all,
                            answered -> {
                                connection.close();
                                then.accept(answered);
                            });
                });
        for (Reply reply : replies) Failure.unless(Replies.isAnswer(reply), reply::toString);
        return replies.subList(1, replies.size());
    }
}
