package io.capstan.saga.engine;

import io.capstan.client.net.CapstanException;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.engine.rules.AttemptOutcome;
import io.capstan.saga.engine.rules.Progress;
import io.capstan.saga.store.SagaPlan;
import io.capstan.saga.store.SagaRecord;
import io.capstan.saga.store.StoredForms;
import io.capstan.saga.store.StoredSaga;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One saga under one lease. It works in turns, one at a time: decide, store the decision, start
/// the attempts. Between turns it holds no thread.
final class RunningSaga {
    /// The pause after a record could not be stored is between one and two times this.
    private static final int STORE_PAUSE_MILLIS = 250;

    /// It looks at the clock at least this often, because that can be set.
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    /// Plans and results are trees of small objects, several times the size of their encoding.
    private static final long HEAP_PER_STORED_BYTE = 4;

    private final Runner runner;
    private final SagaPlan plan;
    private final int planBytes;
    private volatile SagaRecord stored;

    /// A decision whose outcome in the store is not known. No other is made until it is.
    private Progress.@Nullable Next unsaved;

    // Guarded by this.
    private SortedMap<Integer, AttemptOutcome> ended = new TreeMap<>();
    private Runnable cancelTimer = () -> {};
    private final MemoryAccount memory;
    private boolean hasTurn;
    private boolean needsTurn;
    private boolean isStopped;

    RunningSaga(Runner runner, StoredSaga saga, MemoryAccount memory) {
        this.memory = memory;
        this.runner = runner;
        plan = saga.plan();
        planBytes = plan.bytes();
        stored = saga.record();
    }

    SagaRecord record() {
        return stored;
    }

    int planBytes() {
        return planBytes;
    }

    synchronized void wake() {
        needsTurn = true;
        if (hasTurn || isStopped) return;
        hasTurn = true;
        cancelTimer.run();
        runner.turns().run(this::takeTurn);
    }

    synchronized void stop() {
        isStopped = true;
        memory.close();
        cancelTimer.run();
    }

    private synchronized void attemptEnded(int step, AttemptOutcome outcome) {
        ended.put(step, outcome);
        wake();
    }

    private void takeTurn() {
        Optional<Duration> pause = Optional.of(LONGEST_PAUSE);
        try {
            pause = decideAndStore();
        } catch (CapstanException _) {
            long jitter = Math.floorMod(runner.runtime().randomLong(), STORE_PAUSE_MILLIS);
            pause = Optional.of(Duration.ofMillis(STORE_PAUSE_MILLIS + jitter));
        } finally {
            endTurn(pause);
        }
    }

    private Optional<Duration> decideAndStore() {
        boolean repeats = unsaved != null;
        if (unsaved == null)
            unsaved = runner.progress(new StoredSaga(plan, stored)).after(takeEnded());
        Progress.Next next = unsaved;
        if (!next.record().equals(stored)
                && !runner.store().save(stored, new StoredSaga(plan, next.record()))) {
            runner.release(this, next.record());
            return Optional.empty();
        }
        unsaved = null;
        stored = next.record();
        for (Attempt attempt : next.attempts())
            runner.steps().start(attempt, outcome -> attemptEnded(attempt.step(), outcome));
        return repeats ? Optional.of(Duration.ZERO) : next.pause();
    }

    private synchronized SortedMap<Integer, AttemptOutcome> takeEnded() {
        needsTurn = false;
        SortedMap<Integer, AttemptOutcome> taken = ended;
        ended = new TreeMap<>();
        return taken;
    }

    /// A saga that has begun must go on, so the budget cannot refuse this.
    private void countMemory() {
        long storedBytes = (long) planBytes + StoredForms.RECORD.encode(stored).length();
        memory.take(HEAP_PER_STORED_BYTE * storedBytes - memory.heldBytes());
    }

    private synchronized void endTurn(Optional<Duration> pause) {
        hasTurn = false;
        if (isStopped) return;
        countMemory();
        if (needsTurn && unsaved == null) wake();
        else if (pause.isPresent())
            cancelTimer =
                    runner.schedule(
                            Collections.min(List.of(pause.get(), LONGEST_PAUSE)), this::wake);
    }
}
