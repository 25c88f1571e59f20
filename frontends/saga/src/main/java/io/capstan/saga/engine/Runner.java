package io.capstan.saga.engine;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.saga.SagaState;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.saga.engine.port.SagaPorts;
import io.capstan.saga.engine.rules.Progress;
import io.capstan.saga.engine.rules.Takeover;
import io.capstan.saga.engine.step.Lanes;
import io.capstan.saga.engine.step.StepRunner;
import io.capstan.saga.store.Lease;
import io.capstan.saga.store.SagaId;
import io.capstan.saga.store.SagaPlan;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.SagaStore;
import io.capstan.saga.store.SagaTable;
import io.capstan.saga.store.StepRecord;
import io.capstan.saga.store.StoredSaga;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/// The sagas whose leases this run of a node has, and what they share.
final class Runner {
    /// At either limit, or with its memory budget used up, the node refuses new sagas, and leaves
    /// those of dead nodes to others.
    private static final int MAX_SAGAS = 10_000;

    private static final int MAX_PLAN_BYTES = 64 << 20;

    /// A database that has less than this part of both limits may still add sagas, so that no other
    /// can crowd it out.
    private static final int OWN_SHARE_DIVISOR = 10;

    /// Further sagas wait to store their records.
    private static final int MAX_TURNS = 32;

    private final long id;
    private final String node;
    private final ClientRuntime runtime;
    private final SagaStore store;
    private final StepRunner steps;
    private final Lanes turns;
    private final NodeMemory memory;

    // Guarded by this.
    private final Map<String, RunningSaga> sagas = new TreeMap<>();
    private final Map<SagaState, Long> ended = new EnumMap<>(SagaState.class);
    private long planBytes;
    private volatile boolean closed;

    Runner(CapstanClient client, SagaTable table, SagaPorts ports) {
        runtime = client.runtime();
        id = runtime.randomLong();
        node = ports.node();
        memory = ports.memory();
        store = new SagaStore(table, ports.keys());
        steps = new StepRunner(client, table, ports);
        turns = new Lanes(ports.threads(), MAX_TURNS);
    }

    long id() {
        return id;
    }

    ClientRuntime runtime() {
        return runtime;
    }

    SagaStore store() {
        return store;
    }

    StepRunner steps() {
        return steps;
    }

    Lanes turns() {
        return turns;
    }

    SagaRecord firstRecord(SagaPlan plan, long holder) {
        return SagaRecord.of(plan, new Lease(holder, plan.instance()), node, now());
    }

    Progress progress(StoredSaga saga) {
        return new Progress(saga, node, now(), runtime::randomLong, steps::mayRetry);
    }

    Takeover takeover(StoredSaga saga) {
        return new Takeover(saga, id, node, now());
    }

    private Instant now() {
        return Instant.ofEpochMilli(runtime.wallMillis());
    }

    /// Runs a task that does not wait, unless the runner has been closed. The result cancels it.
    Runnable schedule(Duration delay, Runnable task) {
        try {
            if (!closed) return runtime.schedule(delay, task);
        } catch (RejectedExecutionException _) {
            // The node is shutting down.
        }
        return () -> {};
    }

    /// Runs a saga whose lease the caller has just stored. Of two leases for one saga the later one
    /// is kept; if that is the wrong one, the [RunnerWatch] finds the saga again.
    void adopt(StoredSaga saga) {
        var running = new RunningSaga(this, saga, memory.openAccount());
        RunningSaga former;
        synchronized (this) {
            former = sagas.get(saga.plan().id());
            if (closed || (former != null && isNewer(former.record(), saga.record()))) return;
            sagas.put(saga.plan().id(), running);
            planBytes += running.planBytes() - (former == null ? 0 : former.planBytes());
        }
        if (former != null) former.stop();
        running.wake();
    }

    private static boolean isNewer(SagaRecord one, SagaRecord other) {
        return one.started().equals(other.started())
                && one.lease().generation() - other.lease().generation() >= 0;
    }

    /// The saga has ended, is paused, or has another runner. `last` is what it tried to store.
    void release(RunningSaga saga, SagaRecord last) {
        saga.stop();
        synchronized (this) {
            if (sagas.remove(last.id(), saga)) planBytes -= saga.planBytes();
            if (!last.needsRunner()) ended.merge(last.status().state(), 1L, Long::sum);
        }
    }

    synchronized boolean has(String saga) {
        return sagas.containsKey(saga);
    }

    synchronized boolean isIdle() {
        return sagas.isEmpty();
    }

    /// Tests by its full id whether the node can take a saga now.
    synchronized Predicate<String> room() {
        if (memory.freeBytes() == 0) return _ -> false;
        if (sagas.size() < MAX_SAGAS && planBytes < MAX_PLAN_BYTES) return _ -> true;
        Map<String, LongSummaryStatistics> byDatabase = new TreeMap<>();
        sagas.forEach((saga, running) ->
                byDatabase
                        .computeIfAbsent(
                                SagaId.parse(saga).database(), _ -> new LongSummaryStatistics())
                        .accept(running.planBytes()));
        byDatabase
                .values()
                .removeIf(plans ->
                        plans.getCount() < MAX_SAGAS / OWN_SHARE_DIVISOR
                                && plans.getSum() < MAX_PLAN_BYTES / OWN_SHARE_DIVISOR);
        return saga -> !byDatabase.containsKey(SagaId.parse(saga).database());
    }

    synchronized SagaCounts counts() {
        long stuck =
                sagas.values().stream()
                        .filter(it ->
                                it.record().steps().stream().anyMatch(StepRecord::needsDecision))
                        .count();
        return new SagaCounts(sagas.size(), (int) stuck, new EnumMap<>(ended));
    }

    /// Forgets all sagas. Their leases stay until another node takes them.
    void stopAll() {
        List<RunningSaga> all;
        synchronized (this) {
            all = List.copyOf(sagas.values());
            sagas.clear();
            planBytes = 0;
        }
        all.forEach(RunningSaga::stop);
    }

    void close() {
        closed = true;
        turns.close();
        steps.close();
        stopAll();
    }
}
