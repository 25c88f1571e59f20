package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.Value;
import io.capstan.checker.session.SessionGuarantee;
import io.capstan.checker.streaming.GuaranteeViolation;
import io.capstan.checker.streaming.StreamingCausalChecker;
import io.capstan.checker.streaming.StreamingSessionChecker;
import io.capstan.checker.streaming.StreamingStalenessChecker;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Users whose requests go through any node, each with the session token of the one before. Each
/// adds rising numbers to tables of several kinds, and reads the highest number of any user.
///
/// Law: each read has the level that `capstan_last_read()` names, which is one that it asked for,
/// and no more than its staleness.
public final class TravellingUsers implements Program {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        READ_WITH_TOKEN,
        READ_AT_FALLBACK,
        READ_OLD_ROW
    }

    private static final int USERS = 5;

    private static final int REQUESTS_PER_VISIT = 5;
    private static final String MULTI_PRIMARY = "everywhere";
    private static final List<String> TABLES = List.of("plain", "relaxed", "spread", MULTI_PRIMARY);
    private static final List<String> OPTIONS =
            List.of(
                    "",
                    "WITH (consistency = 'eventual')",
                    "WITH (shards = 2)",
                    "WITH (replication = 'multi_primary', shards = 2)");
    private static final List<String> CHOICES =
            List.of(
                    "eventual",
                    "bounded(3s)",
                    "bounded(700ms) else eventual",
                    "read_your_writes",
                    "read_your_writes else eventual",
                    "monotonic_reads",
                    "causal else read_your_writes",
                    "linearizable else bounded(2s) else eventual",
                    "linearizable else causal else monotonic_reads");

    private final StreamingSessionChecker sessions = new StreamingSessionChecker();
    private final StreamingCausalChecker causal = new StreamingCausalChecker();
    private final StreamingStalenessChecker staleness = new StreamingStalenessChecker(0);
    private final Map<Long, String> tokens = new TreeMap<>();
    private final Map<Long, String> lastWritten = new TreeMap<>();
    private final Set<Long> busy = new TreeSet<>();
    private final Consumer<Consumer<SqlAttempt>> elsewhere;

    public TravellingUsers(Consumer<Consumer<SqlAttempt>> elsewhere) {
        this.elsewhere = elsewhere;
    }

    @Override
    public List<String> schema() {
        return Stream.concat(
                        IntStream.range(0, TABLES.size())
                                .mapToObj(i ->
                                        "CREATE TABLE "
                                                + TABLES.get(i)
                                                + " (id bigint PRIMARY KEY, author bigint) "
                                                + OPTIONS.get(i)),
                        Stream.of("CREATE INDEX ON relaxed (author)"))
                .toList();
    }

    @Override
    public void run(SqlAttempt attempt) {
        request(attempt, attempt.run.random().below(USERS), REQUESTS_PER_VISIT);
    }

    /// It begins with a read of what the request before it has just written.
    private void request(SqlAttempt attempt, long user, int left) {
        if (!busy.add(user)) return;
        attempt.onOutcome(outcome -> {
            busy.remove(user);
            if (left > 1 && outcome != OperationOutcome.INFO)
                elsewhere.accept(next -> request(next, user, left - 1));
        });
        Randomness random = attempt.run.random();
        read(attempt, user, lastWritten.getOrDefault(user, MULTI_PRIMARY), user);
        read(attempt, user, random.pick(TABLES), random.below(USERS));
        if (random.chance(0.7)) write(attempt, user, random.pick(TABLES));
    }

    private void begin(SqlAttempt attempt, long user) {
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        attempt.execute(
                "SET LOCAL capstan.session_token = '" + tokens.getOrDefault(user, "") + "'");
    }

    private void commit(SqlAttempt attempt, long user) {
        attempt.execute("COMMIT");
        begin(attempt, user);
        tokens.put(
                user, attempt.execute("SHOW capstan.session_token").rows().getFirst().getFirst());
        attempt.execute("COMMIT");
    }

    private void write(SqlAttempt attempt, long user, String table) {
        begin(attempt, user);
        long number = attempt.run.nextNumber();
        Value key = Value.of(table + user);
        var before = sessions.knownVersions(user, key);
        boolean isCausal = attempt.run.random().nextBoolean();
        if (isCausal) attempt.execute("SET LOCAL capstan.consistency = causal");
        // At a weaker level, a multi-primary row depends only on what its node has seen.
        if (isCausal || !table.equals(MULTI_PRIMARY))
            causal.writeInvoked(user, key, Value.of(number));
        attempt.execute("INSERT INTO " + table + " VALUES ($1, $2)", number, user);
        commit(attempt, user);
        lastWritten.put(user, table);
        causal.writeAcknowledged(user, key, number);
        staleness.writeAcknowledged(key, number, attempt.run.nowNanos());
        var _ =
                sessions.writeAcknowledged(
                        user, key, number, before, EnumSet.noneOf(SessionGuarantee.class));
    }

    private void read(SqlAttempt attempt, long user, String table, long author) {
        begin(attempt, user);
        SqlRun run = attempt.run;
        String choice = run.random().pick(CHOICES);
        boolean hasHint = run.random().nextBoolean();
        if (run.random().nextBoolean()) attempt.execute("SET TRANSACTION READ ONLY");
        if (!hasHint && !(table.equals("relaxed") && choice.equals("eventual")))
            attempt.execute("SET LOCAL capstan.consistency = '" + choice + "'");
        long startNanos = run.nowNanos();
        long number =
                attempt.execute(
                                "SELECT "
                                        + (hasHint ? "/*+ consistency(" + choice + ") */" : "")
                                        + " coalesce(max(id), 0) FROM "
                                        + table
                                        + " WHERE author = $1",
                                author)
                        .numbers()
                        .getFirst();
        List<String> receipt =
                attempt.execute(
                                "SELECT level, ceil(extract(epoch FROM coalesce(staleness, '1 day')) * 1e9)::bigint FROM capstan_last_read()")
                        .rows()
                        .getFirst();
        if (tokens.containsKey(user)) run.mark(Mark.READ_WITH_TOKEN);
        commit(attempt, user);
        Consistency level =
                ((ParseResult.Value<Consistency>) LevelChoice.parseLevel(receipt.getFirst()))
                        .value();
        Value key = Value.of(table + author);
        String story =
                "user "
                        + user
                        + " has read "
                        + number
                        + " of "
                        + key
                        + " at "
                        + choice
                        + " with the receipt "
                        + receipt;
        if (!choice.startsWith(level.toString())) run.mark(Mark.READ_AT_FALLBACK);
        if (!choice.contains(level.toString()) && !level.equals(Consistency.LINEARIZABLE))
            run.report(ViolationCollector.LEVELS, story);
        if (staleness.read(user, key, number, startNanos, 0).isPresent())
            run.mark(Mark.READ_OLD_ROW);
        checkSession(user, key, number, level)
                .or(() ->
                        staleness.read(
                                user,
                                key,
                                number,
                                startNanos,
                                Math.min(boundNanos(level), Long.parseLong(receipt.getLast()))))
                .ifPresent(violation ->
                        run.report(ViolationCollector.LEVELS, story + ": " + violation));
    }

    private static long boundNanos(Consistency level) {
        if (level instanceof Consistency.Bounded(Duration bound)) return bound.toNanos();
        return level instanceof Consistency.Linearizable ? 0 : Long.MAX_VALUE;
    }

    private Optional<GuaranteeViolation> checkSession(
            long user, Value key, long number, Consistency level) {
        EnumSet<SessionGuarantee> held = EnumSet.noneOf(SessionGuarantee.class);
        if (level.isAtLeast(Consistency.READ_YOUR_WRITES))
            held.add(SessionGuarantee.READ_YOUR_WRITES);
        if (level.isAtLeast(Consistency.MONOTONIC_READS))
            held.add(SessionGuarantee.MONOTONIC_READS);
        long required =
                level.isAtLeast(Consistency.CAUSAL)
                        ? causal.requiredVersion(user, key)
                        : StreamingSessionChecker.NO_VERSION;
        return sessions.read(user, key, number, sessions.knownVersions(user, key), held)
                .or(() -> causal.read(user, key, Value.of(number), number, required));
    }

    @Override
    public void audit(SqlAudit audit) {}
}
