package io.capstan.verify.tour;

import io.capstan.core.policy.AccessMode;
import io.capstan.verify.live.LiveCluster;
import io.capstan.verify.live.LiveRunException;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.plan.LinkFault;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// The tour's part in SQL: both sides of a cut redeem one voucher, in each corner of PACELC.
final class Corners {
    private static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final String CONTINUING = "forge";
    private static final String NOBODY = "nobody";

    /// @param hint goes into its queries
    private record Corner(
            String name, String setting, String database, String options, String hint) {
        String table() {
            return name.toLowerCase(Locale.ROOT).replace('/', '_');
        }
    }

    private static final List<Corner> CORNERS =
            List.of(
                    new Corner("PC/EC", "the default", "capstan", "", ""),
                    new Corner(
                            "PC/EL",
                            "eventual reads",
                            "capstan",
                            "",
                            "/*+ consistency(eventual) */"),
                    new Corner("PA/EC", "on_partition", CONTINUING, "", ""),
                    new Corner(
                            "PA/EL",
                            "multi_primary",
                            "capstan",
                            "WITH (replication = 'multi_primary', shards = 1)",
                            ""));

    private final LiveCluster cluster;
    private final PartitionSides sides;
    private final Consumer<String> out;

    Corners(LiveCluster cluster, PartitionSides sides, Consumer<String> out) {
        this.cluster = cluster;
        this.sides = sides;
        this.out = out;
    }

    void run() throws InterruptedException {
        out.accept("");
        out.accept("SQL has all four corners of PACELC: consistent (PC) or available (PA) in a");
        out.accept("partition, and else consistent (EC) or quick (EL). Each gets one voucher.");
        try {
            create();
            cluster.proxies().set(sides.cuts(), new LinkFault.Stall());
            out.accept(
                    sides.isolatedName()
                            + " is cut off again. With on_partition = 'continue' it goes on after 10 s.");
            await(sides.isolated(), "SELECT capstan_is_tentative()", "t");
            redeemOnBothSides();
            cluster.proxies().healAll();
            await(sides.isolated(), "SELECT count(*) FROM capstan_tentative", "1");
            showOutcome();
        } catch (WireFailure failure) {
            throw new LiveRunException("a SQL statement has failed: " + failure.reason(), failure);
        }
    }

    private void create() throws InterruptedException {
        int node = sides.majorityNode();
        execute(node, "capstan", "CREATE DATABASE " + CONTINUING);
        execute(
                node,
                CONTINUING,
                "ALTER DATABASE " + CONTINUING + " SET capstan.on_partition = 'continue'");
        for (Corner corner : CORNERS) {
            execute(
                    node,
                    corner.database,
                    "CREATE TABLE "
                            + corner.table()
                            + " (id int PRIMARY KEY, owner text) "
                            + corner.options);
            execute(
                    node,
                    corner.database,
                    "INSERT INTO " + corner.table() + " VALUES (1, '" + NOBODY + "')");
        }
        // A side's snapshot can lack the last commits.
        Thread.sleep(Duration.ofSeconds(2));
        for (Corner corner : CORNERS) read(sides.isolated(), corner);
    }

    private void redeemOnBothSides() {
        line("", "", "ann, majority", "bob, alone", "bob then reads");
        for (Corner corner : CORNERS)
            line(
                    corner.name,
                    corner.setting,
                    redeem(sides.majorityNode(), corner, "ann"),
                    redeem(sides.isolated(), corner, "bob"),
                    read(sides.isolated(), corner));
    }

    private void showOutcome() {
        out.accept(sides.isolatedName() + " is back. The voucher belongs to:");
        for (Corner corner : CORNERS)
            line(
                    corner.name,
                    read(sides.majorityNode(), corner),
                    corner.database.equals(CONTINUING)
                            ? "bob's transaction is held, until a person decides"
                            : "",
                    "",
                    "");
    }

    private String redeem(int node, Corner corner, String name) {
        try (SqlSession session = connect(node, corner.database)) {
            int rows =
                    session.update(
                            "UPDATE "
                                    + corner.table()
                                    + " SET owner = ? WHERE id = 1 AND owner = ?",
                            name,
                            NOBODY);
            return rows == 1 ? "redeems it" : "too late";
        } catch (WireFailure _) {
            return "refused";
        }
    }

    private String read(int node, Corner corner) {
        return ask(
                node,
                corner.database,
                "SELECT " + corner.hint + " owner FROM " + corner.table() + " WHERE id = 1");
    }

    private String ask(int node, String database, String query) {
        try (SqlSession session = connect(node, database)) {
            return session.firstValue(query);
        } catch (WireFailure _) {
            return "refused";
        }
    }

    private void await(int node, String query, String answer) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!ask(node, CONTINUING, query).equals(answer)) {
            if (System.nanoTime() > end)
                throw new LiveRunException(query + " does not answer " + answer);
            Thread.sleep(200);
        }
    }

    private void execute(int node, String database, String sql) {
        try (SqlSession session = connect(node, database)) {
            session.execute(sql);
        }
    }

    private SqlSession connect(int node, String database) {
        return new SqlSession(cluster.sqlAddress(node), database, AccessMode.DEFAULT, PATIENCE);
    }

    private void line(String... columns) {
        out.accept(
                String.format(Locale.ROOT, "  %-7s%-16s%-16s%-14s%s", (Object[]) columns)
                        .stripTrailing());
    }
}
