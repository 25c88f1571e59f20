package io.capstan.verify.live;

import io.capstan.client.FinishedRequest;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.ReadContexts;
import io.capstan.recording.operation.WorkloadRequests;
import io.capstan.verify.record.OperationGenerator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A client with its own session, which runs one operation at a time. After an operation of unknown
/// outcome it continues as a new process, because the old operation may still take effect.
final class ClientLoop implements WorkloadClient {
    /// The longest pause between two operations.
    private static final long PAUSE_NANOS = 25_000_000;

    private static final long RETRY_MILLIS = 50;

    private final ClientSessions sessions;
    private final OperationGenerator script;
    private final OperationRecorder recorder;
    private final TableId table;
    private final CountDownLatch stop;
    private final ReadContexts contexts;
    private long process;

    /// `over`: once it is open, no new operation begins.
    ClientLoop(
            ClientSessions sessions,
            OperationGenerator script,
            OperationRecorder recorder,
            TableId table,
            CountDownLatch over) {
        this.sessions = sessions;
        this.script = script;
        this.recorder = recorder;
        this.table = table;
        this.stop = over;
        this.contexts = script.contexts();
        this.process = recorder.newProcess();
    }

    @Override
    public void work() throws InterruptedException {
        while (stop.getCount() > 0 && !recorder.isFull()) {
            perform(now -> script.next(process, now));
            long pause = script.pauseNanos(PAUSE_NANOS);
            if (pause > 0 && stop.await(pause, TimeUnit.NANOSECONDS)) return;
        }
    }

    @Override
    public boolean isServedWithin(Duration time) throws InterruptedException {
        return succeedsWithin(time, now -> script.livenessProbe(process, now));
    }

    private boolean succeedsWithin(Duration time, Function<Long, ClientOperation> make)
            throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        long until = recorder.now() + time.toNanos();
        while (recorder.now() < until) {
            if (perform(make) == ClientOperation.Result.OK) return true;
            if (never.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) return false;
        }
        return false;
    }

    @Override
    public Optional<String> findUnreadableKey(List<String> keys, Duration time)
            throws InterruptedException {
        for (String key : keys)
            if (!succeedsWithin(time, now -> script.finalRead(process, key, now)))
                return Optional.of(key);
        return Optional.empty();
    }

    private ClientOperation.Result perform(Function<Long, ClientOperation> make) {
        CapstanClient client = sessions.next();
        OperationRecorder.StartedOperation begun = recorder.begin(make);
        ClientOperation operation = begun.operation();
        FinishedRequest finished =
                client.send(table, operation.level(), ask(operation)).toCompletableFuture().join();
        recorder.end(begun, finished.outcome(), finished.attempts());
        if (finished.outcome() instanceof Outcome.Done done
                && done.result() instanceof Result.Rows found)
            contexts.recordRead(operation, found.rows());
        script.observe(operation);
        if (script.endsSession(operation)) sessions.startAnew();
        if (script.endsSession(operation) || operation.result() == ClientOperation.Result.UNKNOWN)
            process = recorder.newProcess();
        return operation.result();
    }

    private Operation ask(ClientOperation operation) {
        if (operation.isRead()) return WorkloadRequests.toRequest(operation);
        ReadContexts.ReadContext seen = contexts.contextFor(operation);
        operation.replacedValues(seen.values());
        return WorkloadRequests.toRequest(operation, seen.context());
    }

    @Override
    public void close() {
        sessions.close();
    }
}
