package io.capstan.sim.workload;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.OperationObserver;
import io.capstan.recording.operation.ReadContexts;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Runs single operations of the clients: sends them, records their results, and reports them to
/// the observers.
///
/// After an operation of unknown outcome its client continues as a new process, because the
/// operation may still take effect. Every written value is unique: it consists of the client and a
/// counter. A compare-and-set expects the latest known value of its key.
public final class OperationRunner {
    private final World world;
    private final List<SimClient> clients;
    private final List<OperationObserver> observers;
    private final Duration deadline;
    private final String padding;
    private final ReadContexts contexts;
    private final Map<String, Optional<String>> lastKnownValues = new TreeMap<>();
    private final Map<String, List<ClientOperation>> pending = new TreeMap<>();
    private final long[] processes;
    private long lastProcess;
    private long values;

    /// `valueBytes`: the length of the padding after the unique prefix of a value.
    OperationRunner(
            World world,
            List<SimClient> clients,
            List<OperationObserver> observers,
            Duration deadline,
            int valueBytes,
            Randomness random) {
        this.world = world;
        this.clients = clients;
        this.observers = List.copyOf(observers);
        this.deadline = deadline;
        this.padding = " " + "x".repeat(valueBytes);
        this.contexts = new ReadContexts(random.stream("contexts"));
        this.processes = new long[clients.size()];
        for (int i = 0; i < processes.length; i++) processes[i] = ++lastProcess;
    }

    /// Every key that was used, with its table, ascending.
    Collection<String> keys() {
        return lastKnownValues.keySet();
    }

    void tableAdded(String table, Guarantees guarantees) {
        observers.forEach(watch -> watch.tableAdded(table, guarantees));
    }

    void replicasConverged() {
        observers.forEach(OperationObserver::replicasConverged);
    }

    /// Sends an operation; `done` runs once it has an outcome.
    void submit(
            int client,
            ClientOperation.Kind kind,
            String table,
            TableId id,
            String key,
            Consistency level,
            ReplicaCount replies,
            Runnable done) {
        boolean writes = kind == ClientOperation.Kind.PUT || kind == ClientOperation.Kind.CAS;
        ClientOperation operation =
                new ClientOperation(
                        client,
                        processes[client],
                        kind,
                        table,
                        key,
                        kind == ClientOperation.Kind.CAS
                                ? lastKnownValue(table, key)
                                : Optional.empty(),
                        writes ? Optional.of("v" + client + "." + ++values) : Optional.empty(),
                        level,
                        replies,
                        world.now());
        ReadContexts.ReadContext seen =
                operation.isRead() ? ReadContexts.ReadContext.NONE : contexts.contextFor(operation);
        operation.replacedValues(seen.values());
        markOverlaps(operation);
        observers.forEach(w -> w.invoked(operation));
        clients.get(client)
                .submit(
                        new ClientRequest(
                                id,
                                ShardId.NONE,
                                List.of(level),
                                replies,
                                requestOf(operation, seen.context()),
                                TraceContext.NONE,
                                deadline),
                        outcome -> completed(operation, outcome, done));
    }

    /// Two writes of one row that a client submits at once. It carries them out one after the
    /// other, so observers are shown the second one when the first is over: were the first to take
    /// effect last, a read would find a value that had been replaced.
    void submitTwoWrites(
            int client,
            String table,
            TableId id,
            String key,
            Consistency level,
            ReplicaCount replies,
            Runnable done) {
        String value = "v" + client + "." + ++values;
        FollowingWrite second = new FollowingWrite(client, table, key, value, level, replies, done);
        submit(
                client,
                ClientOperation.Kind.PUT,
                table,
                id,
                key,
                level,
                replies,
                second::firstIsOver);
        clients.get(client)
                .submit(
                        new ClientRequest(
                                id,
                                ShardId.NONE,
                                List.of(level),
                                replies,
                                Requests.put(Bytes.utf8(key), padded(value)),
                                TraceContext.NONE,
                                deadline),
                        second::answered);
    }

    /// The second of two writes: begun for observers once the first is over.
    private final class FollowingWrite {
        private final int client;
        private final String table;
        private final String key;
        private final String value;
        private final Consistency level;
        private final ReplicaCount replies;
        private final Runnable done;
        private Optional<ClientOperation> operation = Optional.empty();
        private Optional<NodeOutcome> early = Optional.empty();

        FollowingWrite(
                int client,
                String table,
                String key,
                String value,
                Consistency level,
                ReplicaCount replies,
                Runnable done) {
            this.client = client;
            this.table = table;
            this.key = key;
            this.value = value;
            this.level = level;
            this.replies = replies;
            this.done = done;
        }

        void firstIsOver() {
            ClientOperation begun =
                    new ClientOperation(
                            client,
                            processes[client],
                            ClientOperation.Kind.PUT,
                            table,
                            key,
                            Optional.empty(),
                            Optional.of(value),
                            level,
                            replies,
                            world.now());
            operation = Optional.of(begun);
            markOverlaps(begun);
            observers.forEach(w -> w.invoked(begun));
            early.ifPresent(outcome -> completed(begun, outcome, done));
        }

        void answered(NodeOutcome outcome) {
            if (operation.isPresent()) completed(operation.get(), outcome, done);
            else early = Optional.of(outcome);
        }
    }

    private Optional<String> lastKnownValue(String table, String key) {
        return lastKnownValues.computeIfAbsent(table + "/" + key, k -> Optional.empty());
    }

    private void markOverlaps(ClientOperation operation) {
        List<ClientOperation> others =
                pending.computeIfAbsent(operation.tableAndKey(), k -> new ArrayList<>());
        for (ClientOperation other : others) {
            other.markOverlapped();
            operation.markOverlapped();
        }
        others.add(operation);
        lastKnownValue(operation.table(), operation.key());
    }

    private Operation requestOf(ClientOperation operation, Bytes context) {
        Bytes key = Bytes.utf8(operation.key());
        return switch (operation.kind()) {
            case GET -> Requests.get(key);
            case PUT -> Requests.put(key, paddedValue(operation), context);
            case DELETE -> Requests.delete(key, context);
            case CAS ->
                    Requests.compareAndSet(
                            key, operation.expected().map(this::padded), paddedValue(operation));
        };
    }

    private Bytes paddedValue(ClientOperation operation) {
        return padded(operation.value().orElseThrow());
    }

    private Bytes padded(String word) {
        return Bytes.utf8(word + padding);
    }

    /// The unique prefix of a value.
    public static String word(Bytes value) {
        String text = value.utf8();
        int blank = text.indexOf(' ');
        return blank < 0 ? text : text.substring(0, blank);
    }

    private void completed(ClientOperation operation, NodeOutcome outcome, Runnable done) {
        if (outcome instanceof Refusal refused) operation.refusedWith(refused.code());
        switch (outcome) {
            case Outcome.Done answer -> {
                operation.answeredBy(answer.shard(), answer.evidence().answered());
                recordResult(operation, answer.result(), answer.stamp());
            }
            case Refusal _, Outcome.Redirected _ ->
                    operation.complete(ClientOperation.Result.REFUSED, world.now());
            case Outcome.Unknown _ -> {
                operation.complete(ClientOperation.Result.UNKNOWN, world.now());
                processes[operation.client()] = ++lastProcess;
            }
        }
        pending.getOrDefault(operation.tableAndKey(), new ArrayList<>()).remove(operation);
        observers.forEach(w -> w.completed(operation));
        done.run();
    }

    private void recordResult(ClientOperation operation, Result result, HybridTime stamp) {
        long now = world.now();
        switch (result) {
            case Result.Written _ -> {
                operation.complete(ClientOperation.Result.OK, Optional.empty(), stamp, now);
                lastKnownValues.put(operation.tableAndKey(), operation.value());
            }
            case TransactionResult other ->
                    throw Invariant.violation("%s answers a plain request", other);
            case Result.ConditionFailed(var key, List<Row> actual) -> {
                Optional<String> found = first(actual).map(row -> word(row.value()));
                operation.complete(ClientOperation.Result.MISMATCH, found, HybridTime.ZERO, now);
                lastKnownValues.put(operation.tableAndKey(), found);
            }
            case Result.Rows(List<Row> rows, var more, var passed) -> {
                Optional<String> found = first(rows).map(row -> word(row.value()));
                HybridTime version = first(rows).map(Row::version).orElse(stamp);
                operation.complete(ClientOperation.Result.OK, found, version, now);
                operation.readValues(rows.stream().map(row -> word(row.value())).toList());
                contexts.recordRead(operation, rows);
                if (operation.isLinearizable()) lastKnownValues.put(operation.tableAndKey(), found);
            }
            case Result.WrittenByRetry _,
                    Result.NewestTimestamp _,
                    FeedPage _,
                    Result.RowsDigest _,
                    Result.ProgramOutput _,
                    Result.OutputLost _,
                    Result.AdminCompleted _ ->
                    operation.complete(ClientOperation.Result.REFUSED, now);
        }
    }

    private static Optional<Row> first(List<Row> rows) {
        return rows.isEmpty() ? Optional.empty() : Optional.of(rows.getFirst());
    }
}
