package io.capstan.sqlsim;

import io.capstan.core.random.Randomness;
import io.capstan.sqlsim.Interleaving.Step;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs [SessionScripts] in a random order, each session on a node of its own.
final class InterleavedSessions extends SimulatedSqlCases implements AutoCloseable {
    /// A statement without an answer by then counts as waiting.
    private static final long ROUND_NANOS = SECOND_NANOS;

    private static final int MAX_IDLE_ROUNDS = 30;

    /// Two of these, outside blocks, may start this close together. Other statements do not: they
    /// act in several steps, between which the replay cannot stop PostgreSQL.
    private static final Pattern WRITES_ONE_ROW =
            Pattern.compile(
                    "(update t set n|delete from t) .*where id = .*|insert into \\w+ (\\(n\\) )?values.*");

    private static final long MAX_HEAD_START_NANOS = 2_000_000;

    /// A sequence that has given fewer commits each value, for which a write leaves the event loop.
    private static final int VALUES_OF_BUSY_SEQUENCE = 140;

    private record Open(String sql, int sent, SentStatement statement) {}

    private final List<SqlConnection> connections = new ArrayList<>();
    private final Map<Integer, Open> open = new TreeMap<>();
    private final List<Step> steps = new ArrayList<>();
    private List<ArrayDeque<String>> unsent = List.of();
    private @Nullable SessionScripts earlier;
    private long writesOnLoop;

    InterleavedSessions() {
        startNodes();
        for (int place = 1; place <= 3; place++) connections.add(connect(place));
        if (Boolean.getBoolean("capstan.continues"))
            run(
                    connections.getFirst(),
                    "alter database capstan set capstan.on_partition = 'continue'");
    }

    /// How many writes outside blocks have run on an event loop, in scripts with triggers.
    long writesOnLoop() {
        return writesOnLoop;
    }

    Interleaving interleave(SessionScripts scripts, Randomness random) {
        reset(scripts);
        for (int round = 0, idle = 0; !open.isEmpty() || !ready().isEmpty(); round++) {
            if (ready().isEmpty()) idle++;
            else {
                int session = random.pick(ready());
                boolean mayOverlap = isShortWrite(session);
                send(session, round);
                List<Integer> rivals = ready().stream().filter(this::isShortWrite).toList();
                if (mayOverlap && !rivals.isEmpty() && random.chance(0.8)) {
                    world.runFor(random.below(MAX_HEAD_START_NANOS));
                    send(random.pick(rivals), ++round);
                }
            }
            collectAnswers(round);
            if (idle > MAX_IDLE_ROUNDS)
                throw new IllegalStateException(
                        open.values().stream().map(Open::sql).toList()
                                + " wait for ever after "
                                + new Interleaving(scripts, steps, List.of()));
        }
        SqlConnection first = connections.getFirst();
        List<String> audit =
                SessionStatements.AUDIT.stream()
                        .map(sql -> on(first.process(), () -> first.execute(sql).toString()))
                        .toList();
        return new Interleaving(scripts, List.copyOf(steps), audit);
    }

    private List<Integer> ready() {
        return IntStream.range(0, unsent.size())
                .filter(session -> !open.containsKey(session) && !unsent.get(session).isEmpty())
                .boxed()
                .toList();
    }

    private boolean isShortWrite(int session) {
        return !connections.get(session).isInBlock()
                && WRITES_ONE_ROW.matcher(unsent.get(session).element()).matches();
    }

    private void send(int session, int round) {
        SqlConnection connection = connections.get(session);
        boolean counts =
                isShortWrite(session) && !Objects.requireNonNull(earlier).triggers().isEmpty();
        String sql = unsent.get(session).remove();
        SentStatement statement =
                new SentStatement(
                        connection.process(),
                        () -> {
                            if (sql.equals(SessionStatements.RECONNECT)) return reconnect(session);
                            long before = connection.completedOnLoop();
                            String answer = connection.execute(sql).toString();
                            if (counts && sql.startsWith("update"))
                                writesOnLoop += connection.completedOnLoop() - before;
                            return answer;
                        });
        open.put(session, new Open(sql, round, statement));
    }

    private String reconnect(int session) {
        SqlProcess process = connections.get(session).process();
        connections.get(session).close();
        var fresh = new SqlConnection(process, "capstan", session, false, _ -> {});
        connections.set(session, fresh.offeringOnLoop());
        return "0";
    }

    private void collectAnswers(int round) {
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
                        new Step(
                                session,
                                each.sql(),
                                each.sent(),
                                round,
                                each.statement().answer()));
                if (steps.getLast().isConflict()) giveUp(session);
            }
    }

    /// The rollback belongs to the conflict. Whatever else the session holds ends in a later round.
    private void giveUp(int session) {
        run(connections.get(session), "rollback");
        ArrayDeque<String> rest = unsent.get(session);
        boolean hasState = rest.stream().anyMatch(Interleaving::endsState);
        rest.clear();
        if (hasState) rest.add("discard all");
    }

    /// The sessions are new, since one that has had a conflict takes locks for a while. They have
    /// compiled the triggers, without which a write leaves the event loop.
    private void reset(SessionScripts scripts) {
        steps.clear();
        unsent = scripts.sessions().stream().map(ArrayDeque::new).toList();
        for (int session : List.of(0, 1, 2))
            on(connections.get(session).process(), () -> reconnect(session));
        runFirst(scripts.schemaAfter(earlier));
        if (earlier == null)
            runFirst(
                    Collections.nCopies(
                            VALUES_OF_BUSY_SEQUENCE,
                            "select nextval('tickets'), nextval('history_id_seq')"));
        earlier = scripts;
        for (SqlConnection connection : connections)
            run(connection, "set default_transaction_isolation = '" + scripts.isolation() + "'");
        if (!scripts.triggers().isEmpty())
            for (SqlConnection connection : connections)
                run(
                        connection,
                        "insert into t values (0, 0, 0)",
                        "update t set n = 0 where id = 0",
                        "delete from t where id = 0");
        runFirst(List.of(SessionStatements.ROWS));
    }

    private void runFirst(List<String> statements) {
        if (!statements.isEmpty()) run(connections.getFirst(), statements.toArray(String[]::new));
    }

    @Override
    public void close() {
        endThreads();
    }
}
