package io.capstan.checker.transaction;

import static java.util.Objects.requireNonNull;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.Value;
import io.capstan.checker.transaction.IsolationLevel.Isolation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A multi-version store in memory that runs random transactions at one level and records them.
/// Writers lock their keys and abort instead of waiting. Snapshots are as stale as the level
/// allows.
final class SeededStore {
    private static final int MAX_STALE_COMMITS = 4;

    /// @param keys how many are in use at a time
    /// @param writesPerKey after about this many writes, a new key replaces the oldest
    record Shape(boolean lists, int transactions, int processes, int keys, int writesPerKey) {}

    private static final class Client {
        final List<Step> steps = new ArrayList<>();
        final Map<Value, Value> written = new LinkedHashMap<>();
        long invoked = -1;
        int snapshot;
        int length;
        @Nullable OperationOutcome outcome;
    }

    private final SplittableRandom random;
    private final IsolationLevel level;
    private final Shape shape;
    private final Map<Value, NavigableMap<Integer, Value>> versions = new LinkedHashMap<>();
    private final Map<Value, Value> uncommitted = new LinkedHashMap<>();
    private final List<Transaction> history = new ArrayList<>();
    private int commits;
    private int writes;
    private int begun;
    private long events;

    private SeededStore(long seed, IsolationLevel level, Shape shape) {
        this.random = new SplittableRandom(seed);
        this.level = level;
        this.shape = shape;
    }

    static List<Transaction> run(long seed, IsolationLevel level, Shape shape) {
        SeededStore store = new SeededStore(seed, level, shape);
        List<Client> clients = Stream.generate(Client::new).limit(shape.processes).toList();
        while (store.history.size() < shape.transactions) {
            int process = store.random.nextInt(shape.processes);
            store.advance(process, clients.get(process));
        }
        return store.history;
    }

    /// The value of a key after a write or an append.
    static Value after(Step write, Value before) {
        if (write.kind() == Step.Kind.WRITE) return write.value();
        List<Value> list =
                new ArrayList<>(
                        before instanceof Value.VectorValue(var elements) ? elements : List.of());
        list.add(write.value());
        return new Value.VectorValue(list);
    }

    private void advance(int process, Client client) {
        if (client.invoked < 0) begin(client);
        else if (client.outcome != null) complete(process, client, client.outcome);
        else if (client.steps.size() < client.length) access(client);
        else end(client, random.nextInt(20) > 0 && readsAreCurrent(client));
    }

    private void begin(Client client) {
        if (begun++ >= shape.transactions) return;
        client.invoked = events++;
        client.length = 1 + random.nextInt(4);
        int oldest =
                switch (level.order()) {
                    case NONE -> 0;
                    case PROCESS -> client.snapshot;
                    case REALTIME -> commits;
                };
        client.snapshot = Math.max(oldest, commits - random.nextInt(MAX_STALE_COMMITS));
    }

    private void access(Client client) {
        Value key = Value.of((long) writes / shape.writesPerKey + random.nextInt(shape.keys));
        Value seen = visible(client, key);
        if (random.nextBoolean()) {
            client.steps.add(
                    seen.isNil() && random.nextInt(4) == 0 ? Step.miss(key) : Step.read(key, seen));
            return;
        }
        Value value = Value.of(++writes);
        Step write = shape.lists ? Step.append(key, value) : Step.write(key, value);
        client.steps.add(write);
        boolean locked = uncommitted.containsKey(key) && !client.written.containsKey(key);
        if (locked || (level.isAboveReadCommitted() && versions(key).lastKey() > client.snapshot)) {
            end(client, false);
            return;
        }
        client.written.put(key, after(write, seen));
        uncommitted.putAll(client.written);
    }

    private Value visible(Client client, Value key) {
        Value committed =
                requireNonNull(
                                versions(key)
                                        .floorEntry(
                                                level.isAboveReadCommitted()
                                                        ? client.snapshot
                                                        : commits))
                        .getValue();
        return (level.isolation() == Isolation.READ_UNCOMMITTED ? uncommitted : client.written)
                .getOrDefault(key, committed);
    }

    private boolean readsAreCurrent(Client client) {
        if (client.written.isEmpty() || !level.implies(IsolationLevel.REPEATABLE_READ)) return true;
        return client.steps.stream()
                .filter(step ->
                        step.kind() != Step.Kind.MISS
                                || level.isolation() == Isolation.SERIALIZABLE)
                .allMatch(step -> versions(step.key()).lastKey() <= client.snapshot);
    }

    private void end(Client client, boolean commit) {
        if (commit) {
            client.snapshot = ++commits;
            client.written.forEach((key, value) -> versions(key).put(commits, value));
        }
        client.written.keySet().forEach(uncommitted::remove);
        client.written.clear();
        client.outcome = commit ? OperationOutcome.OK : OperationOutcome.FAIL;
    }

    private void complete(int process, Client client, OperationOutcome outcome) {
        OperationOutcome known = random.nextInt(12) == 0 ? OperationOutcome.INFO : outcome;
        history.add(
                new Transaction(
                        OperationSpan.of(process, known, client.invoked, events++), client.steps));
        client.steps.clear();
        client.invoked = -1;
        client.outcome = null;
    }

    private NavigableMap<Integer, Value> versions(Value key) {
        return versions.computeIfAbsent(key, _ -> new TreeMap<>(Map.of(0, Value.nil())));
    }
}
