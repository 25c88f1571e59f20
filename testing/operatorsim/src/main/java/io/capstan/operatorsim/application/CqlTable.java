package io.capstan.operatorsim.application;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.catalog.TableEntry;
import io.capstan.cql.CqlGateway;
import io.capstan.cql.store.Level;
import io.capstan.gatewaysim.cql.Answer;
import io.capstan.gatewaysim.cql.CqlCall;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Machines;
import io.capstan.sim.gateway.GatewayNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A CQL table with an index, in a keyspace of its own. A third of its keys is written with
/// conditions, and a third in logged batches.
///
/// @param regions empty for `SimpleStrategy`; `eu` for all replicas there; `eu,us` for one of them
///   in `us`
record CqlTable(Cluster cluster, String name, String regions) implements Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final long QUICK_READ_MILLIS = 500;

    /// The indexed column has so many values.
    private static final int GROUPS = 2;

    @Override
    public void create() {
        execute("CREATE KEYSPACE IF NOT EXISTS #" + replication(3));
        execute("CREATE TABLE IF NOT EXISTS #.t (k int PRIMARY KEY, v bigint, g int)");
        execute("CREATE INDEX IF NOT EXISTS ON #.t (g)");
    }

    String replication(int total) {
        StringBuilder text =
                new StringBuilder(
                        regions.isEmpty()
                                ? "'SimpleStrategy', 'replication_factor': " + total
                                : "'NetworkTopologyStrategy'");
        new TreeMap<>(replicasByRegion(total))
                .forEach((region, count) -> text.append(", '" + region + "': " + count));
        return " WITH replication = {'class': " + text + "}";
    }

    @Override
    public Map<String, Integer> replicasByRegion(int total) {
        if (regions.isEmpty()) return Map.of();
        return regions.equals("eu") || cluster.machines.all().size() < Machines.PLACE_IN_US
                ? Map.of("eu", total)
                : Map.of("eu", total - 1, "us", 1);
    }

    @Override
    public boolean declareReplicas(int total) {
        execute("ALTER KEYSPACE #" + replication(total));
        return true;
    }

    @Override
    public void regionAdded() {
        if (regions.contains("us")) declareReplicas(3);
    }

    @Override
    public boolean uses(String table) {
        return table.startsWith("cql." + name + ".");
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        write(
                key,
                "UPDATE #.t USING TTL "
                        + ttlSeconds
                        + " SET v = "
                        + value
                        + ", g = "
                        + value % GROUPS
                        + " WHERE k = "
                        + key);
    }

    @Override
    public void delete(int key) {
        write(key, "DELETE FROM #.t WHERE k = " + key);
    }

    /// A condition or a logged batch would have to store a record first.
    @Override
    public void deleteToFreeSpace(int key) {
        execute("DELETE FROM #.t WHERE k = " + key);
    }

    private void write(int key, String statement) {
        execute(
                switch (key % 3) {
                    case 0 -> statement + " IF v != -1";
                    case 1 ->
                            "BEGIN BATCH "
                                    + statement
                                    + "; DELETE FROM #.t WHERE k = -1; APPLY BATCH";
                    default -> statement;
                });
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        long begun = cluster.threads.nowMillis();
        for (List<@Nullable Long> row :
                execute("SELECT k, v, TTL(v), toUnixTimestamp(now()) FROM #.t"))
            rows.put(
                    (int) at(row, 0),
                    new Item(
                            at(row, 1),
                            row.get(2) == null ? Item.NEVER : at(row, 3) + 1_000 * at(row, 2)));
        // `TTL` counts from the start of the statement, and `now` may be its end.
        if (cluster.threads.nowMillis() - begun > QUICK_READ_MILLIS)
            rows.replaceAll((_, item) ->
                    item.expiryMillis() == Item.NEVER
                            ? item
                            : new Item(item.value(), Item.SOME_TIME));
        return rows;
    }

    @Override
    public List<SortedMap<Integer, Long>> readIndexes() {
        SortedMap<Integer, Long> values = new TreeMap<>();
        for (int group = 0; group < GROUPS; group++)
            for (List<@Nullable Long> row : execute("SELECT k, v FROM #.t WHERE g = " + group))
                values.put((int) at(row, 0), at(row, 1));
        return List.of(values);
    }

    static long at(List<? extends @Nullable Long> row, int column) {
        return Objects.requireNonNull(row.get(column));
    }

    @Override
    public List<String> readWorkload() {
        return Cluster.tablesIn(cluster.catalog()).stream()
                .map(TableEntry::name)
                .filter(table -> table.startsWith("cql.k."))
                .map(table -> table.split("\\.", -1)[2])
                .distinct()
                .sorted()
                .map(table -> table + " " + execute("SELECT JSON * FROM k." + table))
                .toList();
    }

    @Override
    public void drop() {
        execute("DROP KEYSPACE IF EXISTS #");
    }

    /// `#` stands for the keyspace.
    List<List<@Nullable Long>> execute(String statement) {
        GatewayNodes gateways =
                cluster.gateways(
                        GatewayKind.CQL,
                        node ->
                                new CqlGateway(
                                        node,
                                        cluster.world.options().replication().maxCellRowBytes()
                                                / 2));
        int place = cluster.anyOf(gateways.serving());
        String text = statement.replace("#", name);
        Answer answer =
                cluster.threads.await(then -> {
                    CqlCall call = new CqlCall(gateways.connect(place), Level.QUORUM, text, then);
                    cluster.threads.after(TIMEOUT, call::abandon);
                    call.start();
                });
        if (answer instanceof Answer.Rows found) return found.rows();
        throw new Failure(text + ": " + answer);
    }
}
