package io.capstan.verify.tour;

import io.capstan.client.FinishedRequest;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.consistency.Consistency;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.WorkloadRequests;
import io.capstan.verify.live.OperationRecorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A client of one node and one table: it alternately writes and reads a few rows that all clients
/// share. It records all operations, so that they can be checked.
final class TourClient implements AutoCloseable {
    /// The number of shared rows: few, so that clients access the same ones.
    static final int ROWS = 8;

    /// Long enough for every response that will come, short enough for people who watch.
    static final Duration DEADLINE = Duration.ofSeconds(1);

    private static final long PAUSE_MILLIS = 4;

    private final int node;
    private final TourTable table;
    private final CapstanClient session;
    private long process;
    private long values;

    TourClient(int node, Address address, TourTable table) {
        this.node = node;
        this.table = table;
        session =
                CapstanClient.builder()
                        .contacts(List.of(address))
                        .direct(false)
                        .deadline(DEADLINE)
                        .build();
        process = table.recorder().newProcess();
    }

    int node() {
        return node;
    }

    TourTable table() {
        return table;
    }

    /// Runs operations until the load ends.
    void work(CountDownLatch over, LoadSample sample) throws InterruptedException {
        while (!over.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            String row = row(values % ROWS);
            sample.add(put(row, "n" + node + "." + values++));
            sample.add(get(row));
        }
    }

    static String row(long number) {
        return "row" + number;
    }

    ClientResult put(String row, String value) {
        return ask(ClientOperation.Kind.PUT, row, Optional.of(value), Consistency.LINEARIZABLE);
    }

    /// A read at the table's own level.
    ClientResult get(String row) {
        return get(row, table.guarantees().policy().consistency());
    }

    private ClientResult get(String row, Consistency level) {
        return ask(ClientOperation.Kind.GET, row, Optional.empty(), level);
    }

    /// Reads what this node stores, even if it is old. It is not recorded, because the record is
    /// checked against the table's guarantees.
    ClientResult getEventual(String row) {
        long begun = table.recorder().now();
        ClientOperation operation =
                operation(
                        ClientOperation.Kind.GET,
                        row,
                        Optional.empty(),
                        Consistency.EVENTUAL,
                        begun);
        FinishedRequest finished = send(operation);
        WorkloadRequests.applyOutcome(operation, finished.outcome(), table.recorder().now());
        return new ClientResult(operation, finished.outcome(), finished.elapsedNanos());
    }

    /// After an operation of unknown outcome the client continues as a new process, because the old
    /// operation may still take effect.
    private ClientResult ask(
            ClientOperation.Kind kind, String row, Optional<String> value, Consistency level) {
        OperationRecorder recorder = table.recorder();
        OperationRecorder.StartedOperation begun =
                recorder.begin(now -> operation(kind, row, value, level, now));
        ClientOperation operation = begun.operation();
        FinishedRequest finished = send(operation);
        recorder.end(begun, finished.outcome(), finished.attempts());
        if (operation.result() == ClientOperation.Result.UNKNOWN || operation.wasToldOfLoss())
            process = recorder.newProcess();
        return new ClientResult(operation, finished.outcome(), finished.elapsedNanos());
    }

    private ClientOperation operation(
            ClientOperation.Kind kind,
            String row,
            Optional<String> value,
            Consistency level,
            long nanos) {
        Optional<String> expected = Optional.empty();
        return new ClientOperation(
                node, process, kind, table.name(), row, expected, value, level, nanos);
    }

    private FinishedRequest send(ClientOperation operation) {
        return session.send(table.id(), operation.level(), WorkloadRequests.toRequest(operation))
                .toCompletableFuture()
                .join();
    }

    @Override
    public void close() {
        session.close();
    }
}
