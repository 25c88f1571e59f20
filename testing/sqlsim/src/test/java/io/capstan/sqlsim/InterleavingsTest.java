package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.checker.io.PostgresServer;
import io.capstan.core.random.Randomness;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs generated [SessionScripts] in a random order on three nodes, and has [PostgresReplay] judge
/// the answers. `capstan.rounds` multiplies their number, `capstan.interleavings.seed` names the
/// first, and `capstan.interleavings.show` prints those with a verdict.
@Tag("slow")
class InterleavingsTest extends SimulatedSqlCases {
    private static final long FIRST_SEED = Long.getLong("capstan.interleavings.seed", 1);
    private static final int COUNT = 20 * Integer.getInteger("capstan.rounds", 1);
    private static final String SHOWN = System.getProperty("capstan.interleavings.show", "");

    /// A statement without an answer by then counts as waiting.
    private static final long ROUND_NANOS = SECOND_NANOS;

    private static final int MAX_ROUNDS = 60;

    private record Open(String sql, int sent, SentStatement statement) {}

    private List<SqlConnection> connections = List.of();
    private boolean needsSchema = true;

    @Test
    void postgresCouldHaveGivenEveryResult() throws Exception {
        assumeTrue(
                PostgresServer.isInstalled() || System.getenv("CI") != null,
                "PostgreSQL is not installed");
        connections = List.of(connect(1), connect(2), connect(3));
        Map<String, Integer> verdicts = new TreeMap<>();
        List<String> impossible = new ArrayList<>();
        // It finds no deadlock by itself, so that the replay can choose the victim.
        try (var postgres =
                new PostgresServer("--deadlock_timeout=1h", "--statement_timeout=60s")) {
            var replay = new PostgresReplay(postgres);
            for (long seed = FIRST_SEED; seed < FIRST_SEED + COUNT; seed++) {
                Interleaving run = interleave(new Randomness(seed));
                PostgresReplay.Verdict verdict = replay.judge(run);
                String kind = run.scripts().isolation() + " " + verdict;
                verdicts.merge(kind, 1, Integer::sum);
                String story =
                        "seed "
                                + seed
                                + ", "
                                + verdict
                                + ", "
                                + run
                                + "\n  PostgreSQL: "
                                + replay.difference();
                if (verdict == PostgresReplay.Verdict.IMPOSSIBLE) impossible.add(story);
                if (kind.matches(SHOWN)) System.out.println(story);
            }
        }
        if (!SHOWN.isEmpty()) System.out.println(verdicts);
        assertThat(impossible).isEmpty();
    }

    private Interleaving interleave(Randomness random) {
        SessionScripts scripts = SessionScripts.draw(random);
        reset(scripts);
        List<ArrayDeque<String>> unsent = scripts.sessions().stream().map(ArrayDeque::new).toList();
        Map<Integer, Open> open = new TreeMap<>();
        List<Interleaving.Step> steps = new ArrayList<>();
        for (int round = 0;
                !open.isEmpty() || !unsent.stream().allMatch(ArrayDeque::isEmpty);
                round++) {
            assertThat(round).as("%s wait for ever after %s", open, steps).isLessThan(MAX_ROUNDS);
            List<Integer> ready =
                    IntStream.range(0, unsent.size())
                            .filter(session ->
                                    !open.containsKey(session) && !unsent.get(session).isEmpty())
                            .boxed()
                            .toList();
            if (!ready.isEmpty()) {
                int session = random.pick(ready);
                String sql = unsent.get(session).remove();
                open.put(
                        session,
                        new Open(sql, round, new SentStatement(connections.get(session), sql)));
            }
            for (Interleaving.Step step : answers(open, round)) {
                steps.add(step);
                if (step.isConflict()) unsent.get(step.session()).clear();
            }
        }
        return new Interleaving(
                scripts,
                steps,
                SessionScripts.AUDIT.stream()
                        .map(sql ->
                                on(
                                        connections.getFirst().process(),
                                        () -> connections.getFirst().execute(sql).toString()))
                        .toList());
    }

    private List<Interleaving.Step> answers(Map<Integer, Open> open, int round) {
        List<Interleaving.Step> steps = new ArrayList<>();
        while (!open.isEmpty()
                && world.runUntil(
                        () ->
                                open.values().stream()
                                        .anyMatch(each -> each.statement().isAnswered()),
                        ROUND_NANOS))
            for (int session : List.copyOf(open.keySet())) {
                Open each = Objects.requireNonNull(open.get(session));
                if (!each.statement().isAnswered()) continue;
                open.remove(session);
                steps.add(
                        new Interleaving.Step(
                                session,
                                each.sql(),
                                each.sent(),
                                round,
                                each.statement().answer()));
                if (steps.getLast().isConflict()) run(connections.get(session), "rollback");
            }
        return steps;
    }

    private void reset(SessionScripts scripts) {
        SqlConnection first = connections.getFirst();
        if (needsSchema) run(first, SessionScripts.SCHEMA.toArray(String[]::new));
        run(first, SessionScripts.ROWS.toArray(String[]::new));
        needsSchema = scripts.changesSchema();
        for (SqlConnection connection : connections)
            run(connection, "set default_transaction_isolation = '" + scripts.isolation() + "'");
    }
}
