import com.datastax.oss.driver.api.core.*;
import com.datastax.oss.driver.api.core.config.*;
import com.datastax.oss.driver.api.core.cql.*;
import com.datastax.oss.driver.api.core.data.*;
import com.datastax.oss.driver.api.core.metadata.*;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Uses Cassandra's Java driver as an application would. The arguments are the addresses of three
/// nodes. It prints `kill` and `start` when the third is to be killed and started.
public class JavaDriver {
    public static void main(String[] addresses) throws Exception {
        var settings =
                DriverConfigLoader.programmaticBuilder()
                        .withString(DefaultDriverOption.PROTOCOL_COMPRESSION, "lz4")
                        .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "LOCAL_QUORUM")
                        .withBoolean(DefaultDriverOption.REPREPARE_ENABLED, false)
                        .withBoolean(DefaultDriverOption.PREPARE_ON_ALL_NODES, false)
                        .withBoolean(DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, true)
                        .withDuration(
                                DefaultDriverOption.RECONNECTION_MAX_DELAY, Duration.ofSeconds(2))
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(60));
        try (CqlSession session =
                CqlSession.builder()
                        .addContactPoint(address(addresses[0]))
                        .withLocalDatacenter("datacenter1")
                        .withConfigLoader(settings.build())
                        .build()) {
            check(session.getContext().getProtocolVersion().getCode() == 4, "version 4");
            check(session.getMetadata().getNodes().size() == 3, "three nodes");
            schemaAndTypes(session);
            whileANodeIsAway(session, address(addresses[2]));
        }
    }

    static void schemaAndTypes(CqlSession session) {
        session.execute(
                "CREATE KEYSPACE fleet WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
        session.execute("CREATE TYPE fleet.berth (quay text, number int)");
        ResultSet created =
                session.execute(
                        "CREATE TABLE fleet.calls (line text, ship int, day int, berth frozen<berth>,"
                                + " stay duration, cargo map<text, int>, course vector<float, 2>, PRIMARY KEY ((line, ship), day))");
        check(created.getExecutionInfo().isSchemaInAgreement(), "schema agreement");
        var keyspace = session.getMetadata().getKeyspace("fleet").orElseThrow();
        check(
                keyspace.describeWithChildren(false)
                        .contains("PRIMARY KEY ((\"line\", \"ship\"), \"day\")"),
                "metadata");

        UdtValue berth = keyspace.getUserDefinedType("berth").orElseThrow().newValue("east", 4);
        var insert =
                session.prepare(
                        "INSERT INTO fleet.calls (line, ship, day, berth, stay, cargo, course) VALUES (?, ?, ?, ?, ?, ?, ?)");
        BoundStatement one =
                insert.bind(
                        "north",
                        1,
                        1,
                        berth,
                        CqlDuration.from("1d2h"),
                        Map.of("salt".repeat(500), 3),
                        CqlVector.newInstance(1f, 2f));
        session.execute(
                BatchStatement.newInstance(BatchType.LOGGED, one, insert.bind("north", 2, 1)));
        Row row =
                session.execute(
                                SimpleStatement.newInstance(
                                        "SELECT token(line, ship), berth, stay, cargo, course FROM fleet.calls WHERE line = :line AND ship = :ship",
                                        Map.of("ship", 1, "line", "north")))
                        .one();
        for (String column : List.of("berth", "stay", "cargo", "course"))
            check(row.getObject(column).equals(one.getObject(column)), column);
        TokenMap ring = session.getMetadata().getTokenMap().orElseThrow();
        check(ring.newToken(one.getRoutingKey()).equals(row.getToken(0)), "the token");
        check(ring.getReplicas("fleet", one.getRoutingKey()).size() == 3, "replicas");
        var range =
                session.prepare(
                        "SELECT count(*) FROM fleet.calls WHERE token(line, ship) > ? AND token(line, ship) <= ?");
        long rows =
                ring.getTokenRanges().stream()
                        .flatMap(each -> each.unwrap().stream())
                        .mapToLong(each ->
                                session.execute(
                                                range.bind()
                                                        .setToken(0, each.getStart())
                                                        .setToken(1, each.getEnd()))
                                        .one()
                                        .getLong(0))
                        .sum();
        check(rows == 2, "the ranges of the ring have each row once");
        check(
                !session.execute(
                                "DELETE FROM fleet.calls WHERE line = 'north' AND ship = 1 AND day = 1 IF stay = 1d")
                        .wasApplied(),
                "IF");
    }

    static void whileANodeIsAway(CqlSession session, InetSocketAddress away) throws Exception {
        Node third = session.getMetadata().findNode(away).orElseThrow();
        var insert =
                session.prepare("INSERT INTO fleet.calls (line, ship, day) VALUES ('south', ?, ?)");
        var select =
                session.prepare(
                        "SELECT day FROM fleet.calls WHERE line = 'south' AND ship = ? ORDER BY day DESC");
        for (int round = 0; round < 20; round++) {
            if (round == 5) System.out.println("kill");
            if (round == 15) await(() -> third.getState() == NodeState.DOWN, "the node is down");
            var writes = new CompletableFuture<?>[200];
            for (int i = 0; i < writes.length; i++)
                writes[i] =
                        session.executeAsync(insert.bind(i % 2, 200 * round + i))
                                .toCompletableFuture();
            CompletableFuture.allOf(writes).join();
        }
        session.execute("ALTER TABLE fleet.calls ADD agent text");
        System.out.println("start");
        await(
                () -> third.getState() == NodeState.UP && third.getOpenConnections() > 0,
                "the node is up");
        // That node has forgotten the prepared statement, and has missed the new column.
        int next = 3999;
        for (Row row : session.execute(select.bind(1).setPageSize(300).setNode(third))) {
            check(row.getInt(0) == next, "day " + next);
            next -= 2;
        }
        check(next == -1, "all rows");
        session.execute(
                SimpleStatement.newInstance("SELECT agent FROM fleet.calls LIMIT 1")
                        .setNode(third));
    }

    static InetSocketAddress address(String text) {
        return new InetSocketAddress(text.split(":")[0], Integer.parseInt(text.split(":")[1]));
    }

    static void await(BooleanSupplier condition, String what) throws InterruptedException {
        for (int i = 0; i < 1200 && !condition.getAsBoolean(); i++) Thread.sleep(100);
        check(condition.getAsBoolean(), what);
    }

    static void check(boolean holds, String what) {
        if (!holds) throw new AssertionError(what);
    }
}
