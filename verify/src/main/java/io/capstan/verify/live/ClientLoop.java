package io.capstan.verify.live;

import io.capstan.client.ClientOptions;
import io.capstan.client.RequestResult;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.sim.workload.ClientOperation;
import io.capstan.sim.workload.ReadContexts;
import io.capstan.verify.record.OperationGenerator;
import io.capstan.verify.record.WorkloadRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// A client with its own session, which runs one operation at a time. After an operation of unknown
/// outcome it continues as a new process, because the old operation may still take effect.
///
/// A roaming client changes the node for each operation and carries its session token along, like
/// an application behind a load balancer.
final class ClientLoop implements AutoCloseable {
    /// Deadline of an operation. After it a read has failed, and a write has an unknown outcome.
    private static final Duration DEADLINE = Duration.ofSeconds(3);

    /// Retries early, so that lost replies test whether retries are harmless.
    private static final ClientOptions OPTIONS =
            new ClientOptions(
                    1,
                    16,
                    Duration.ofMillis(200),
                    Duration.ofMillis(1_200),
                    Duration.ofMillis(5),
                    Duration.ofMillis(200));

    /// The longest pause between two operations.
    private static final long PAUSE_NANOS = 25_000_000;

    private static final long RETRY_MILLIS = 50;

    private final int number;
    private final OperationGenerator script;
    private final OperationRecorder recorder;
    private final TableId table;
    private final CountDownLatch stop;
    private final ReadContexts contexts;
    private final List<CapstanClient> clients = new ArrayList<>();
    private int currentClient;
    private long process;

    /// `stations`: address lists, used in turn for successive operations; within one list the
    /// session chooses the node. `over`: once it is open, no new operation begins.
    ClientLoop(
            int number,
            List<List<Address>> stations,
            OperationGenerator script,
            OperationRecorder recorder,
            TableId table,
            CountDownLatch over) {
        this.number = number;
        this.script = script;
        this.recorder = recorder;
        this.table = table;
        this.stop = over;
        this.contexts = script.contexts();
        for (List<Address> contacts : stations)
            this.clients.add(new CapstanClient(contacts, OPTIONS, DEADLINE));
        this.process = recorder.newProcess();
    }

    int number() {
        return number;
    }

    /// Runs operations until the run ends.
    void work() throws InterruptedException {
        while (stop.getCount() > 0 && !recorder.isFull()) {
            perform(now -> script.next(process, now));
            long pause = script.pauseNanos(PAUSE_NANOS);
            if (pause > 0 && stop.await(pause, TimeUnit.NANOSECONDS)) return;
        }
    }

    /// Whether a write of this client succeeds within this time.
    boolean isServedWithin(Duration time) throws InterruptedException {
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

    /// Reads these keys one after the other at the strongest level. Returns the first key that
    /// cannot be read within this time, if any.
    Optional<String> findUnreadableKey(List<String> keys, Duration time)
            throws InterruptedException {
        for (String key : keys)
            if (!succeedsWithin(time, now -> script.finalRead(process, key, now)))
                return Optional.of(key);
        return Optional.empty();
    }

    private ClientOperation.Result perform(Function<Long, ClientOperation> make) {
        if (clients.size() > 1) switchNode();
        OperationRecorder.StartedOperation begun = recorder.begin(make);
        ClientOperation operation = begun.operation();
        RequestResult finished =
                clients.get(currentClient)
                        .submit(table, operation.level(), ask(operation))
                        .toCompletableFuture()
                        .join();
        recorder.end(begun, finished.outcome(), finished.attempts());
        if (finished.outcome() instanceof Outcome.Done done
                && done.result() instanceof Result.Rows found)
            contexts.recordRead(operation, found.rows());
        script.observe(operation);
        if (operation.result() == ClientOperation.Result.UNKNOWN) process = recorder.newProcess();
        return operation.result();
    }

    private Operation ask(ClientOperation operation) {
        if (operation.isRead()) return WorkloadRequests.toRequest(operation);
        ReadContexts.ReadContext seen = contexts.contextFor(operation);
        operation.replacedValues(seen.values());
        return WorkloadRequests.toRequest(operation, seen.context());
    }

    /// Switches to the next node, unless that cannot import the session; then nothing changes.
    private void switchNode() {
        int next = (currentClient + 1) % clients.size();
        try {
            clients.get(next).importSession(clients.get(currentClient).exportSession());
            currentClient = next;
        } catch (CapstanException e) {
            // The node is down or cut off; the next operation tries again.
        }
    }

    @Override
    public void close() {
        clients.forEach(CapstanClient::close);
    }
}
