package io.capstan.console.lab;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.console.table.RowRequests;
import io.capstan.core.Bytes;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.WorkloadRequests;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A session that uses one table through one node. It writes its own key and reads the keys of all
/// clients in turn, one operation at a time, at the table's default level.
final class LabClient {
    private static final long INTERVAL_MILLIS = 500;
    private static final int OPERATIONS_PER_WRITE = 3;

    /// Far longer than a round of [RunningVerdicts], whose keys must not expire while it uses them.
    private static final Duration ROW_TTL = Duration.ofMinutes(20);

    private final int index;
    private final List<String> nodes;
    private final RunningVerdicts history;
    private final RecentAnswers lane;
    private long process;
    private long operations;
    private long reads;

    /// `index`: the place of its node in `nodes`.
    LabClient(int index, List<String> nodes, RunningVerdicts history) {
        this.index = index;
        this.nodes = nodes;
        this.history = history;
        lane = new RecentAnswers(nodes.get(index));
        process = index + 1L;
        // The clients write in turns, so that a read soon follows each write.
        operations = index;
    }

    RecentAnswers lane() {
        return lane;
    }

    /// Works until `stop` opens, and closes the session.
    void run(CapstanClient session, String tableName, CountDownLatch stop) {
        try (session) {
            Optional<Table> table = Optional.empty();
            long pauseMillis = INTERVAL_MILLIS * index / nodes.size();
            for (; !stop.await(pauseMillis, TimeUnit.MILLISECONDS); pauseMillis = INTERVAL_MILLIS) {
                table = table.or(() -> open(session, tableName));
                table.ifPresent(found -> performNext(session, found));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<Table> open(CapstanClient session, String name) {
        try {
            return Optional.of(RowRequests.open(session, name).withTtl(ROW_TTL));
        } catch (CapstanException failure) {
            lane.couldNotStart(String.valueOf(failure.getMessage()));
            return Optional.empty();
        }
    }

    private void performNext(CapstanClient session, Table table) {
        boolean writes = operations++ % OPERATIONS_PER_WRITE == 0;
        String owner = nodes.get(writes ? index : Math.floorMod(reads++, nodes.size()));
        RunningVerdicts.Started started =
                history.begin(
                        index,
                        process,
                        writes ? ClientOperation.Kind.PUT : ClientOperation.Kind.GET,
                        owner);
        ClientOperation operation = started.operation();
        NodeOutcome outcome =
                writes
                        ? put(table, operation)
                        : session.send(
                                        table.id(),
                                        operation.level(),
                                        WorkloadRequests.toRequest(operation))
                                .toCompletableFuture()
                                .join()
                                .outcome();
        lane.add(operation, owner, history.end(started, outcome), outcome);
        // The operation may still take effect, so its process has not finished it.
        if (operation.result() == ClientOperation.Result.UNKNOWN || operation.wasToldOfLoss())
            process += nodes.size();
    }

    private static NodeOutcome put(Table table, ClientOperation operation) {
        try {
            return table.withReceipts()
                    .put(Bytes.utf8(operation.key()), Bytes.utf8(operation.value().orElseThrow()))
                    .value();
        } catch (CapstanException failure) {
            String message = String.valueOf(failure.getMessage());
            return failure.code()
                    .<NodeOutcome>map(code -> new Refusal(code, message))
                    .orElseGet(() -> new Outcome.Unknown(message));
        }
    }
}
