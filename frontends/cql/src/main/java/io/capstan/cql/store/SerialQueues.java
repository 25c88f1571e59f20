package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/// Runs this gateway's serial operations on one partition one after another, so that only gateways
/// compete for its register.
final class SerialQueues {
    /// The most operations that wait, on all partitions together; more are refused as overload.
    private static final int MAX_WAITING = 16_384;

    /// A register is cleared after so long without an operation, which would replace it anyway.
    private static final Duration CLEAR_AFTER = Duration.ofMillis(250);

    /// The operations on one partition.
    static final class Queue {
        private final ArrayDeque<SerialOperation> operations = new ArrayDeque<>();
        private long runs;

        /// A state of the register whose write a majority has.
        Register completed = Register.NONE;
    }

    private final TableRequests requests;
    private final Map<Bytes, Queue> queues = new LinkedHashMap<>();
    private int waiting;

    SerialQueues(TableRequests requests) {
        this.requests = requests;
    }

    Promise<Nothing> add(SerialOperation operation) {
        if (waiting >= MAX_WAITING)
            return StoreFailure.of(
                    new StoreOutcome.Overloaded(
                            waiting
                                    + " conditional statements are waiting at this node; retry later"));
        waiting++;
        Bytes name = Bytes.ofLong(operation.registers.id().value()).concat(operation.key);
        Queue queue = queues.computeIfAbsent(name, _ -> new Queue());
        queue.operations.add(operation);
        if (queue.operations.size() == 1) runFirst(name, queue, false);
        return operation.done;
    }

    private void runFirst(Bytes name, Queue queue, boolean followsAtOnce) {
        queue.runs++;
        SerialOperation operation = queue.operations.element();
        operation.done.always(() -> requests.node().loop().execute(() -> ended(name, queue)));
        operation.start(queue, followsAtOnce);
    }

    private void ended(Bytes name, Queue queue) {
        waiting--;
        SerialOperation operation = queue.operations.remove();
        if (!queue.operations.isEmpty()) runFirst(name, queue, true);
        else if (queue.completed.pending().isEmpty()) queues.remove(name);
        else clearLater(name, queue, operation.registers, operation.key);
    }

    private void clearLater(Bytes name, Queue queue, TableEntry registers, Bytes key) {
        long runs = queue.runs;
        requests.after(
                CLEAR_AFTER,
                () -> {
                    if (queue.runs != runs) return;
                    queues.remove(name);
                    queue.completed.clear(requests, registers, key);
                });
    }
}
