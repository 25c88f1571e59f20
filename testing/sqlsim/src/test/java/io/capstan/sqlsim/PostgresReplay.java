package io.capstan.sqlsim;

import io.capstan.checker.io.PostgresServer;
import io.capstan.sqlsim.Interleaving.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// Finds out whether PostgreSQL can give the answers of an [Interleaving].
///
/// A statement that has waited may reach PostgreSQL in any round up to that of its answer, and must
/// be answered by then. One that has ended in a conflict is cancelled there.
final class PostgresReplay {
    /// The first of these that holds.
    enum Verdict {
        /// The same answers in the same rounds, and a deadlock wherever Capstan has found one.
        SAME,
        /// The same answers if some statements arrive later.
        LONGER_WAIT,
        /// The same for the transactions without a conflict.
        OWN_CONFLICT,
        /// The same in another order of the sessions. Only where Capstan may move a snapshot, or
        /// does not wait: to skip an updated duplicate, to change a unique column to which no child
        /// refers, or for an open schema change outside a block.
        OTHER_ORDER,
        IMPOSSIBLE
    }

    private static final int MAX_TIMINGS = 300;
    private static final String WRITES_CHILD = "(insert into child|update child|select adopt).*";

    private final ReferenceSession observer;
    private final List<ReferenceSession> sessions;
    private final Map<Integer, CompletableFuture<String>> running = new TreeMap<>();
    private boolean needsSchema = true;
    private boolean hasOwnConflict;

    /// The statements for which only PostgreSQL has waited.
    private final Set<Step> waits = new HashSet<>();

    private String difference = "";

    PostgresReplay(PostgresServer postgres) throws IOException {
        observer = new ReferenceSession(postgres);
        sessions =
                List.of(
                        new ReferenceSession(postgres),
                        new ReferenceSession(postgres),
                        new ReferenceSession(postgres));
    }

    /// Where the last interleaving has first differed.
    String difference() {
        return difference;
    }

    Verdict judge(Interleaving run) {
        difference = "";
        waits.clear();
        List<Map<Step, Integer>> timings = timings(run);
        if (replays(run, timings.getFirst(), false) && !hasOwnConflict) return Verdict.SAME;
        if (run.steps().stream().anyMatch(step -> isUnlistedConflict(run, step)))
            return Verdict.IMPOSSIBLE;
        for (Map<Step, Integer> timing : timings)
            if (replays(run, timing, true))
                return hasOwnConflict ? Verdict.OWN_CONFLICT : Verdict.LONGER_WAIT;
        boolean mayReorder =
                !run.isReadCommitted()
                        || waits.stream().anyMatch(step -> isWaitOnlyThere(run, step));
        return mayReorder && completes(run, List.of(), new HashSet<>())
                ? Verdict.OTHER_ORDER
                : Verdict.IMPOSSIBLE;
    }

    private static boolean isWaitOnlyThere(Interleaving run, Step step) {
        return (step.sql().endsWith("do nothing")
                        && step.answer().equals("0")
                        && isOpenBeside(run, step, "update t set [nu] .*|.* do update .*"))
                || (step.sql().contains("set u =") && isOpenBeside(run, step, WRITES_CHILD))
                || (step.sql().matches(WRITES_CHILD) && isOpenBeside(run, step, ".*set u =.*"))
                || (!run.isInBlock(step) && isOpenBeside(run, step, "alter .* add c\\d.*"));
    }

    /// Whether another transaction that was open during the step had sent such a statement.
    private static boolean isOpenBeside(Interleaving run, Step step, String pattern) {
        return run.steps().stream()
                .anyMatch(other ->
                        other.session() != step.session()
                                && other.sql().matches(pattern)
                                && other.sent() <= step.answered()
                                && run.endOf(other).answered() >= step.sent());
    }

    /// Under READ COMMITTED, only the kinds that the manual lists may end in 40001.
    private static boolean isUnlistedConflict(Interleaving run, Step step) {
        if (!run.isReadCommitted() || !step.answer().equals("40001")) return false;
        boolean hasRolledBack =
                run.of(step.session()).stream()
                        .anyMatch(own -> own.sql().startsWith("rollback to"));
        boolean sharesTable =
                run.steps().stream()
                        .anyMatch(other ->
                                other.session() != step.session()
                                        && other.sql().startsWith("lock t in share"));
        return !step.sql().equals("commit") || !(hasRolledBack || sharesTable);
    }

    /// The round in which each statement arrives, the fewest delays first. A conflict may never
    /// arrive.
    private static List<Map<Step, Integer>> timings(Interleaving run) {
        List<Map<Step, Integer>> all = new ArrayList<>(List.of(Map.of()));
        for (Step step : run.steps())
            for (Map<Step, Integer> earlier : List.copyOf(all))
                for (int round = step.answered() + (step.isConflict() ? 1 : 0);
                        round > step.sent();
                        round--) {
                    all.add(new HashMap<>(earlier));
                    all.getLast().put(step, round);
                }
        return all.stream()
                .sorted(
                        Comparator.comparingInt(timing ->
                                timing.entrySet().stream()
                                        .mapToInt(delay ->
                                                delay.getValue() < delay.getKey().answered()
                                                        ? 4
                                                        : 1)
                                        .sum()))
                .limit(MAX_TIMINGS)
                .toList();
    }

    private boolean replays(Interleaving run, Map<Step, Integer> delays, boolean cancels) {
        reset(run);
        for (int round = 0; round <= run.steps().getLast().answered(); round++) {
            for (Step step : run.steps())
                if (step.sent() == round && !delays.containsKey(step)) send(step);
            for (Step step : run.steps())
                if (step.answered() == round && step.isConflict() && !abort(run, step, cancels))
                    return false;
            for (Step step : run.steps())
                if (delays.getOrDefault(step, -1) == round
                        && round <= step.answered()
                        && !(step.isConflict() && round == step.answered())) send(step);
            for (Step step : run.steps())
                if (step.answered() == round && !step.isConflict() && !agrees(step)) return false;
        }
        return hasSameTables(run);
    }

    /// Searches the orders in which no statement waits, or passes a transaction that it must see.
    private boolean completes(Interleaving run, List<Step> start, Set<Set<Step>> tried) {
        reset(run);
        for (Step step : start) {
            if (!step.isConflict()) send(step);
            if (!(step.isConflict() ? abort(run, step, true) : agrees(step))) return false;
        }
        if (start.size() == run.steps().size()) return hasSameTables(run);
        Set<Step> state = new HashSet<>(start);
        // Starts with the same steps differ by which snapshots follow which commits.
        for (int i = 0; i < start.size(); i++)
            if (start.get(i).sql().equals("commit") || !run.isInBlock(start.get(i)))
                for (Step earlier : start.subList(0, i))
                    if (!earlier.sql().equals("begin"))
                        state.add(
                                new Step(earlier.session(), "before", start.get(i).sent(), 0, ""));
        if (!tried.add(state)) return false;
        Set<Integer> seen = new HashSet<>();
        for (Step next : run.steps()) {
            if (start.contains(next) || !seen.add(next.session())) continue;
            if (!start.containsAll(run.endedBefore(next))) continue;
            if (completes(run, Stream.concat(start.stream(), Stream.of(next)).toList(), tried))
                return true;
            if (next.sql().equals("begin")) break;
        }
        return false;
    }

    private void send(Step step) {
        running.put(step.session(), sessions.get(step.session()).send(step.sql()));
        settle();
    }

    private boolean agrees(Step step) {
        String answer = Objects.requireNonNull(running.get(step.session())).getNow("waits");
        if (answer.equals("waits")) waits.add(step);
        if (!answer.equals(step.answer()))
            return differs("statement " + step.sent() + " => " + answer);
        running.remove(step.session());
        return true;
    }

    /// Returns false if the statement has committed.
    private boolean abort(Interleaving run, Step step, boolean mayDiffer) {
        CompletableFuture<String> sent = running.get(step.session());
        String answer = sent == null ? "" : sent.getNow("waits");
        boolean isSame =
                answer.equals("40001")
                        || answer.equals("40P01")
                        || (answer.equals("waits") && isDeadlocked(step.session()));
        hasOwnConflict |= !isSame;
        if (!isSame && !mayDiffer) return differs("statement " + step.sent() + " => " + answer);
        boolean commits = step.sql().equals("commit") || !run.isInBlock(step);
        if (commits && !isSame && sent != null && sent.isDone()) return false;
        cancel(step.session());
        // A conflict ends the whole transaction here, whatever its savepoints.
        sessions.get(step.session()).run("rollback");
        settle();
        return true;
    }

    private boolean isDeadlocked(int session) {
        String id = sessions.get(session).processId;
        return !observer.run(
                        "with recursive w(id) as (select unnest(pg_blocking_pids("
                                + id
                                + ")) union select unnest(pg_blocking_pids(id)) from w) select from w where id = "
                                + id)
                .equals("0");
    }

    private void cancel(int session) {
        CompletableFuture<String> sent = running.remove(session);
        if (sent == null || sent.isDone()) return;
        observer.run("select pg_cancel_backend(" + sessions.get(session).processId + ")");
        sent.join();
        // It takes the signal, if that has come too late.
        sessions.get(session).run("select");
    }

    /// Waits until every statement is answered or blocked.
    private void settle() {
        for (int calm = 0; calm < 2; ) {
            List<String> open =
                    running.keySet().stream()
                            .filter(session ->
                                    !endsSoon(Objects.requireNonNull(running.get(session))))
                            .map(session -> sessions.get(session).processId)
                            .toList();
            if (open.isEmpty()) return;
            calm =
                    observer.run(
                                            "select from unnest(array"
                                                    + open
                                                    + ") id where pg_blocking_pids(id) = '{}'")
                                    .equals("0")
                            ? calm + 1
                            : 0;
        }
    }

    private static boolean endsSoon(CompletableFuture<String> answer) {
        try {
            answer.get(3, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (InterruptedException | ExecutionException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private boolean hasSameTables(Interleaving run) {
        List<String> audit = SessionScripts.AUDIT.stream().map(observer::run).toList();
        return audit.equals(run.audit()) || differs(audit.toString());
    }

    private boolean differs(String how) {
        if (difference.isEmpty()) difference = how;
        return false;
    }

    private void reset(Interleaving run) {
        List.copyOf(running.keySet()).forEach(this::cancel);
        for (ReferenceSession session : sessions)
            session.run(
                    "rollback; set default_transaction_isolation = '"
                            + run.scripts().isolation()
                            + "'");
        if (needsSchema) observer.run(String.join(";", SessionScripts.SCHEMA));
        observer.run(String.join(";", SessionScripts.ROWS));
        needsSchema = run.scripts().changesSchema();
        hasOwnConflict = false;
    }
}
