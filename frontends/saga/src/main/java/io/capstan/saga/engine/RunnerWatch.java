package io.capstan.saga.engine;

import io.capstan.client.net.CapstanException;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.time.HybridTime;
import io.capstan.saga.engine.step.Lanes;
import io.capstan.saga.store.RunnerRows;
import io.capstan.saga.store.SagaTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/// Shows the others that this runner lives, and takes over the sagas of those that do not.
///
/// A runner counts as dead when its row has not changed for [#SILENCE] on this node's own clock. So
/// clocks need not agree. If the runner was only slow, it has lost its leases and can commit
/// nothing more.
final class RunnerWatch {
    private static final Duration BEAT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration SILENCE = Duration.ofSeconds(4);

    /// How often a node looks while runners are listed, and while none is.
    private static final Duration BUSY_INTERVAL = Duration.ofSeconds(1);

    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);

    /// How often it compares its leases with the sagas that it runs. They differ after a commit
    /// whose outcome was unknown.
    private static final Duration COMPARISON_INTERVAL = Duration.ofSeconds(5);

    private static final int SAGAS_PER_TRANSACTION = 16;

    /// `sinceNanos` is when this node first saw that version.
    private record Sign(HybridTime version, long sinceNanos) {}

    private final Runner runner;
    private final SagaTable table;
    private final RunnerRows rows;
    private final Lanes thread;
    private final Map<Long, Sign> signs = new TreeMap<>();
    private long comparedNanos;

    RunnerWatch(Runner runner, SagaTable table, Executor threads) {
        this.runner = runner;
        this.table = table;
        rows = new RunnerRows(table);
        thread = new Lanes(threads, 1);
    }

    void start() {
        comparedNanos = nowNanos();
        runner.schedule(BEAT_INTERVAL, this::beat);
        lookAfter(BUSY_INTERVAL);
    }

    void close() {
        thread.close();
    }

    /// It needs no thread, so that busy steps cannot make the runner seem dead.
    private void beat() {
        if (!runner.isIdle()) rows.beat(runner.id(), BEAT_INTERVAL);
        runner.schedule(BEAT_INTERVAL, this::beat);
    }

    /// The jitter lets one node find a dead runner before the others.
    private void lookAfter(Duration pause) {
        long jitter = Math.floorMod(runner.runtime().randomLong(), pause.toMillis() / 2);
        runner.schedule(pause.minusMillis(jitter), () -> thread.run(this::look));
    }

    private void look() {
        try {
            if (table.seemsToExist()) lookAtRunners();
            else if (!runner.isIdle() && !table.exists()) runner.stopAll();
        } catch (CapstanException _) {
            // While the table does not answer, nobody can write a sign of life.
            signs.clear();
        } finally {
            lookAfter(signs.isEmpty() && runner.isIdle() ? IDLE_INTERVAL : BUSY_INTERVAL);
        }
    }

    /// Any replica can say that there is nothing to do, so an idle table is not woken.
    private void lookAtRunners() {
        boolean seemsIdle = signs.isEmpty() && rows.read(Consistency.EVENTUAL).isEmpty();
        SortedMap<Long, HybridTime> listed =
                seemsIdle ? new TreeMap<>() : rows.read(Consistency.LINEARIZABLE);
        long now = nowNanos();
        signs.keySet().retainAll(listed.keySet());
        listed.forEach((id, version) ->
                signs.merge(
                        id,
                        new Sign(version, now),
                        (known, seen) -> known.version().equals(version) ? known : seen));
        for (Map.Entry<Long, Sign> sign : signs.entrySet()) {
            if (sign.getKey() == runner.id()) compareOwnLeases(now);
            else if (now - sign.getValue().sinceNanos() >= SILENCE.toNanos())
                takeFrom(sign.getKey());
        }
    }

    private void compareOwnLeases(long now) {
        if (runner.isIdle() && rows.removeIfIdle(runner.id())) return;
        if (!runner.isIdle() && now - comparedNanos < COMPARISON_INTERVAL.toNanos()) return;
        comparedNanos = now;
        take(
                runner.id(),
                rows.leasesOf(runner.id()).stream().filter(id -> !runner.has(id)).toList());
    }

    private void takeFrom(long dead) {

        take(dead, rows.leasesOf(dead));
        rows.removeIfIdle(dead);
    }

    /// Each node begins at another place, so that several share the sagas instead of conflicting.
    private void take(long from, List<String> all) {
        List<String> ids = new ArrayList<>(all);
        ids.removeIf(runner.room().negate());
        if (ids.isEmpty()) return;
        Collections.rotate(ids, Math.floorMod(runner.runtime().randomLong(), ids.size()));
        for (int at = 0; at < ids.size(); at += SAGAS_PER_TRANSACTION) {
            List<String> some =
                    ids.subList(at, Math.min(ids.size(), at + SAGAS_PER_TRANSACTION)).stream()
                            .filter(runner.room())
                            .toList();
            if (some.isEmpty()) continue;
            runner.store()
                    .takeOver(from, some, saga -> runner.takeover(saga).fromSilentRunner())
                    .forEach(runner::adopt);
        }
    }

    private long nowNanos() {
        return runner.runtime().monotonicNanos();
    }
}
