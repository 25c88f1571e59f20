package io.capstan.verify.live;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.live.wire.Frontend;
import io.capstan.verify.live.wire.SqlSession;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.LinkFault;
import io.capstan.verify.plan.PartitionShape;
import io.capstan.verify.plan.RunSettings;
import io.capstan.verify.record.FaultInterval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks `EXPLAIN (AVAILABILITY)` on tables with unique keys, foreign keys and a bounded counter.
///
/// 1. On both sides of a partition, each generated statement that it calls available succeeds at
///    the first attempt. So does each whose conditions the generator has made true.
/// 2. Both sides try to break each constraint. After healing, all hold at every node.
final class ExplainCheck {
    private static final int NODES = 3;
    private static final int ROUNDS = 4;
    private static final int SCARCE_PIECES = 9;
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    /// For elections and the detection of the cut.
    private static final Duration SETTLING = Duration.ofSeconds(8);

    private static final String CONDITIONAL = "conditionally available: ";
    private static final String ALWAYS_TRUE =
            "within this side's share|if this side knows the parent|while the node has reserved values|for up to (\\d+ rows|1h of a cut)";

    private static final String SCHEMA =
            """
            CREATE TABLE makers (id int PRIMARY KEY, name text)
            CREATE TABLE rates (id int PRIMARY KEY, rate int) WITH (consistency = 'bounded(1h)')
            CREATE TABLE goods (id int PRIMARY KEY, maker int REFERENCES makers, code text UNIQUE, note text, pieces int NOT NULL CHECK (pieces >= 0)) WITH (replication = 'multi_primary', shards = 2, counters = 'pieces')
            CREATE TABLE carts (id int PRIMARY KEY, note text) WITH (replication = 'multi_primary', shards = 2)
            CREATE TABLE items (id bigserial PRIMARY KEY, cart int REFERENCES carts ON DELETE CASCADE, maker int REFERENCES makers ON DELETE CASCADE, note text) WITH (replication = 'multi_primary', shards = 2)
            CREATE VIEW stock AS SELECT id, note, pieces FROM goods
            INSERT INTO makers SELECT generate_series(0, 5)
            INSERT INTO rates SELECT i, i FROM generate_series(1, 5) i
            INSERT INTO carts SELECT generate_series(0, 5)
            INSERT INTO goods SELECT i, i, 'c' || i, '', 9000 FROM generate_series(1, 5) i
            """;

    /// `{a|b}` is a choice, `#` the key of a row that all nodes have and none deletes, and `@` a
    /// new number.
    private static final String TEMPLATES =
            """
            SELECT count(*) FROM {goods|stock|items|rates|makers} a JOIN {carts|goods|rates} b USING (id)
            SELECT {|/*+ consistency(eventual) */} id FROM {goods|rates|makers} WHERE id = # {||FOR UPDATE}
            UPDATE {goods|stock} SET pieces = {pieces - #|pieces + #|pieces - 1|9000} WHERE id {=|<>} # AND id > 0
            UPDATE goods SET {note = 'n@'|maker = #|code = code|code = 'new@'}{|, pieces = pieces - 1} WHERE {id = #|code = 'c#'}
            UPDATE {carts|items|goods|makers} SET id = id WHERE id = #
            UPDATE {carts|items|stock} SET note = (SELECT max(id) FROM {rates|makers|goods}) WHERE id = #
            INSERT INTO items (cart, maker) {VALUES (#, #)|VALUES (#, NULL), (NULL, #)|SELECT id, id FROM rates|SELECT #, # FROM makers}
            INSERT INTO carts VALUES ({@|#}, 'n@') ON CONFLICT (id) DO {NOTHING|UPDATE SET note = excluded.note}
            INSERT INTO {goods (id, pieces)|rates|carts} VALUES (@, 1)
            WITH sold AS (UPDATE goods SET pieces = pieces - 1 WHERE id = # RETURNING maker) INSERT INTO items (cart, maker) SELECT #, maker FROM sold
            MERGE INTO carts USING (VALUES (#), (@)) v (id) ON carts.id = v.id WHEN MATCHED THEN UPDATE SET note = 'n@' WHEN NOT MATCHED THEN INSERT VALUES (v.id)
            DELETE FROM {items WHERE cart = #|carts WHERE id > 5|goods WHERE id = #|makers WHERE id = #}
            """;

    private static final Pattern VARIABLE = Pattern.compile("\\{([^}]*)}|[#@]");

    private final WireTable table;
    private final LiveWorkload.RunContext run;
    private final Random random;
    private final List<SqlSession> sessions = new ArrayList<>();
    private final List<String> broken = new ArrayList<>();
    private int lastNumber = 100;
    private int served;
    private int sold;
    private int perhapsSold;

    ExplainCheck(WireTable table, LiveWorkload.RunContext run) {
        this.table = table;
        this.run = run;
        random = new Random(run.seed());
    }

    /// With three nodes, each has a replica of everything.
    static boolean suits(WireTable table, LiveWorkload.RunContext run, RunSettings settings) {
        return table.frontend() == Frontend.SQL
                && writesAlone(table.card().table().policy())
                && run.cluster().size() == NODES
                && settings.faults().contains(FaultKind.PARTITION);
    }

    private static boolean writesAlone(TablePolicy policy) {
        return !policy.has(Trait.ONE_ORDER)
                && new QuorumSizes(policy).writeQuorum(ReplicaCount.AS_TABLE) == 1;
    }

    RunVerdict check(Consumer<FaultInterval> faults) throws InterruptedException {
        try {
            for (int node : run.cluster().numbers())
                sessions.add((SqlSession) table.open(node, AccessMode.DEFAULT, PATIENCE));
            SCHEMA.lines().forEach(sessions.getFirst()::execute);
            sessions.getFirst()
                    .execute("INSERT INTO goods (id, pieces) VALUES (0, " + SCARCE_PIECES + ")");
            awaitConstraints();
            play(1 + random.nextInt(NODES), faults);
            awaitConstraints();
        } catch (WireFailure failure) {
            broken.add("without faults, a statement has failed: " + failure.reason());
        } finally {
            sessions.forEach(SqlSession::close);
        }
        if (!broken.isEmpty())
            return new RunVerdict.Violated(
                    "availability with constraints", broken, Optional.empty());
        return served < NODES * ROUNDS
                ? new RunVerdict.Unknown("EXPLAIN called too few statements available")
                : new RunVerdict.Valid(
                        "all %s statements that EXPLAIN called available succeeded in a partition, %s of %s scarce pieces were sold, and the constraints hold"
                                .formatted(served, sold, SCARCE_PIECES));
    }

    private void play(int alone, Consumer<FaultInterval> faults) throws InterruptedException {
        List<List<String>> promised =
                sessions.stream()
                        .map(session ->
                                TEMPLATES
                                        .repeat(ROUNDS)
                                        .lines()
                                        .map(this::expand)
                                        .filter(sql -> isPromised(session, sql))
                                        .toList())
                        .toList();
        List<Integer> others =
                run.cluster().numbers().stream().filter(node -> node != alone).toList();
        // A child needs a replica of its parent that is newer than its own table.
        Thread.sleep(Duration.ofSeconds(2));
        long startNanos = run.recorder().now();
        run.cluster()
                .proxies()
                .set(PartitionShape.apart(List.of(alone), others), new LinkFault.Stall());
        try {
            Thread.sleep(SETTLING);
            for (int node : run.cluster().numbers())
                for (String sql : promised.get(node - 1))
                    if (broken.isEmpty())
                        attempt(node, sql)
                                .ifPresentOrElse(
                                        failure ->
                                                broken.add(
                                                        "with n%s cut off, n%s did not serve %s: %s"
                                                                .formatted(
                                                                        alone,
                                                                        node,
                                                                        sql,
                                                                        failure.reason())),
                                        () -> served++);
            compete(alone, others.getFirst());
        } finally {
            run.cluster().proxies().healAll();
        }
        faults.accept(
                new FaultInterval(
                        FaultKind.PARTITION,
                        "n" + alone + " cut off",
                        List.of(alone),
                        startNanos,
                        run.recorder().now(),
                        served + " explained statements served"));
    }

    private String expand(String template) {
        return VARIABLE.matcher(template)
                .replaceAll(found -> {
                    if (found.group(1) == null)
                        return Integer.toString(
                                found.group().equals("#") ? 1 + random.nextInt(5) : ++lastNumber);
                    String[] choices = found.group(1).split("\\|", -1);
                    return expand(choices[random.nextInt(choices.length)]);
                });
    }

    private static boolean isPromised(SqlSession session, String sql) {
        String verdict = session.firstValue("EXPLAIN (AVAILABILITY) " + sql);
        return verdict.equals("available")
                || (verdict.startsWith(CONDITIONAL)
                        && Stream.of(verdict.substring(CONDITIONAL.length()).split("; "))
                                .allMatch(condition ->
                                        condition.matches(ALWAYS_TRUE)
                                                || (condition.startsWith("unless it changes ")
                                                        && !sql.contains("code = 'new"))));
    }

    /// Any of these statements may fail.
    private void compete(int one, int other) {
        attempt(one, "INSERT INTO items (cart) VALUES (0)");
        attempt(one, "INSERT INTO items (maker) VALUES (0)");
        attempt(other, "DELETE FROM carts WHERE id = 0");
        attempt(other, "DELETE FROM makers WHERE id = 0");
        for (int node : List.of(one, other)) {
            attempt(node, "UPDATE goods SET code = 'contested' WHERE id = " + node);
            Optional<WireFailure> failure = Optional.empty();
            while (failure.isEmpty() && sold <= SCARCE_PIECES) {
                failure = attempt(node, "UPDATE goods SET pieces = pieces - 1 WHERE id = 0");
                if (failure.isEmpty()) sold++;
                else if (failure.get().isUnknown()) perhapsSold++;
            }
        }
    }

    private Optional<WireFailure> attempt(int node, String sql) {
        try {
            sessions.get(node - 1).execute(sql);
            return Optional.empty();
        } catch (WireFailure failure) {
            return Optional.of(failure);
        }
    }

    /// VACUUM removes the orphans of available parents, but would also hide those of consistent
    /// ones.
    private void awaitConstraints() throws InterruptedException {
        awaitEverywhere(
                "SELECT count(*) = 1 FROM goods WHERE id = 0 AND pieces >= 0 AND %s - pieces BETWEEN %s AND %s"
                        .formatted(SCARCE_PIECES, sold, sold + perhapsSold));
        awaitEverywhere("SELECT count(code) = 5 AND count(DISTINCT code) = 5 FROM goods");
        awaitEverywhere(
                "SELECT count(*) = 0 FROM items WHERE maker NOT IN (SELECT id FROM makers)");
        CardClient.lastFailure(PATIENCE, () -> attempt(1, "VACUUM items").map(WireFailure::reason))
                .ifPresent(broken::add);
        awaitEverywhere("SELECT count(*) = 0 FROM items WHERE cart NOT IN (SELECT id FROM carts)");
    }

    private void awaitEverywhere(String query) throws InterruptedException {
        for (int node : run.cluster().numbers())
            if (broken.isEmpty())
                CardClient.lastFailure(
                                PATIENCE,
                                () -> {
                                    try {
                                        return Optional.of(sessions.get(node - 1).firstValue(query))
                                                .filter(value -> !value.equals("t"));
                                    } catch (WireFailure failure) {
                                        return Optional.of(failure.reason());
                                    }
                                })
                        .ifPresent(answer ->
                                broken.add("at n" + node + ", " + query + " gives " + answer));
    }
}
