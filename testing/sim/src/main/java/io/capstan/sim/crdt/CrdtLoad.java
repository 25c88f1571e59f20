package io.capstan.sim.crdt;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.crdt.CrdtValue;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.version.ConflictRule;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.crdt.KeyHistory.Update;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.WorkloadOptions;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.OperationCounts;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Clients that update counters, sets and maps in bursts, remove what they have read, and check
/// their reads ([KeyHistory]). They often leave their node while an update is on its way, so that
/// two replicas apply it.
public final class CrdtLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final double SWITCH_SHARE = 0.3;
    private static final double ID_SHARE = 0.1;

    /// A row may forget an update after its deadline, and the usual one outlasts most partitions.
    private static final long SHORT_DEADLINE_MILLIS = 300;

    private static final double SHORT_DEADLINE_SHARE = 0.4;

    private enum Shape {
        COUNTER,
        SET,
        MAP
    }

    private static final class Key {
        final TableId table;
        final TablePolicy policy;
        final Shape shape;
        final Bytes name;
        final KeyHistory history = new KeyHistory();
        int pending;

        Key(TableId table, TablePolicy policy, Shape shape, int number) {
            this.table = table;
            this.policy = policy;

            this.shape = shape;
            name = Bytes.utf8(shape + "-" + number);
        }
    }

    private final World world;
    private final WorkloadOptions options;
    private final List<SimClient> clients;
    private final ViolationCollector violations;
    private final OperationCounts counts;
    private final Randomness random;
    private final List<Key> allKeys = new ArrayList<>();

    /// A key whose counter has used all its digits gives its place here to a new one.
    private final List<Key> keys = new ArrayList<>();

    private final boolean[] busy;
    private int hotKey;
    private long started;
    private boolean stopped;

    public CrdtLoad(
            World world,
            SimulationConfig config,
            List<SimClient> clients,
            ViolationCollector violations,
            OperationCounts counts) {
        this.world = world;
        this.clients = clients;
        this.violations = violations;
        this.counts = counts;
        options = config.workload();
        random = new Randomness(config.seed()).stream("crdts");
        busy = new boolean[clients.size()];
    }

    /// Whether all tables of the run have `conflict=crdt`.
    public static boolean isWanted(SimulationConfig config) {
        return !config.tables().isEmpty()
                && config.tables().stream()
                        .map(TableSpec::policy)
                        .map(TablePolicy::quorum)
                        .allMatch(quorum ->
                                quorum.filter(its -> its.conflict() == ConflictRule.CRDT)
                                        .isPresent());
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        for (Shape shape : Shape.values()) keys.add(newKey(id, table.policy(), shape));
    }

    private Key newKey(TableId table, TablePolicy policy, Shape shape) {
        allKeys.add(new Key(table, policy, shape, allKeys.size()));
        return allKeys.getLast();
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(this::isBusy);
        scheduleBursts(world.now(), forNanos);
    }

    /// A burst is left out if faults have already used up the operations planned for its time.
    private void scheduleBursts(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= options.operations() * (world.now() - startNanos) / forNanos) burst();
        long gap = options.burstGapMillis() * MILLI;
        world.scheduler()
                .at(
                        world.now() + gap / 4 + random.below(gap),
                        () -> scheduleBursts(startNanos, forNanos));
    }

    @Override
    public void burst() {
        if (isOver() || keys.isEmpty()) return;
        hotKey = random.below(keys.size());
        for (int client = 0; client < busy.length; client++)
            if (!busy[client]) next(client, 1 + random.below(options.maxOperationsPerBurst()));
    }

    @Override
    public void rereadHotKeys() {}

    private void next(int client, int remaining) {
        busy[client] = remaining > 0 && !isOver();
        if (!busy[client]) return;
        started++;
        world.scheduler()
                .at(
                        world.now() + random.below(3 * MILLI),
                        () -> operate(client, () -> next(client, remaining - 1)));
    }

    private void operate(int client, Runnable done) {
        Key full = keys.get(hotKey);
        if (full.history.increments == KeyHistory.MAX_INCREMENTS)
            keys.set(hotKey, newKey(full.table, full.policy, full.shape));
        Key key = keys.get(hotKey);
        double draw = random.nextDouble();
        if (draw < 0.55) add(client, key, done);
        else if (draw < (key.shape == Shape.COUNTER ? 0.95 : 0.75))
            read(client, key, (_, _) -> done.run());
        else read(client, key, (shown, context) -> remove(client, key, shown, context, done));
    }

    private void add(int client, Key key, Runnable done) {
        int kind =
                switch (key.shape) {
                    case COUNTER -> 0;
                    case SET -> 1;
                    case MAP -> random.below(3);
                };
        int number = kind == 0 ? key.history.increments++ : key.history.updates.size();
        String prefix =
                List.of(KeyHistory.INCREMENT, KeyHistory.ELEMENT, KeyHistory.TEXT).get(kind);
        String token = prefix + number;
        CrdtUpdate update =
                switch (kind) {
                    case 0 -> CrdtUpdate.increment(KeyHistory.amountOf(number));
                    case 1 -> CrdtUpdate.add(token);
                    default -> CrdtUpdate.assign(token);
                };
        Update recorded = new Update(client, List.of(token), List.of());
        CrdtUpdate placed = inField(key, update, prefix);
        key.history.updates.add(recorded);
        if (random.chance(ID_SHARE)) sendTwice(key, placed.withId(token), recorded, done);
        else send(key, placed, recorded, done);
    }

    /// Repeats the update as a new request through the next node, as after an unknown outcome.
    private void sendTwice(Key key, CrdtUpdate update, Update recorded, Runnable done) {
        long until = world.now() + key.policy.versionAge().toNanos() / 2;
        Update first = new Update(recorded.client, List.of(), List.of());
        send(
                key,
                update,
                first,
                () -> {
                    if (world.now() > until) {
                        recorded.outcome = first.outcome;
                        done.run();
                        return;
                    }
                    clients.get(recorded.client).switchNode();
                    send(
                            key,
                            update,
                            recorded,
                            () -> {
                                if (!recorded.isAcknowledged() && !first.isRefused())
                                    recorded.outcome = first.outcome;
                                done.run();
                            });
                });
    }

    private static CrdtUpdate inField(Key key, CrdtUpdate update, String field) {
        return key.shape == Shape.MAP ? update.in(field) : update;
    }

    /// Removes an element that was read, the field of a token, or the whole key.
    private void remove(int client, Key key, List<String> shown, Bytes context, Runnable done) {
        if (shown.isEmpty()) {
            done.run();
            return;
        }
        String token = random.chance(0.5) ? newest(key, shown) : random.pick(shown);
        String field = token.substring(0, token.indexOf('-') + 1);
        CrdtUpdate update = CrdtUpdate.delete();
        List<String> removed = shown;
        if (field.equals(KeyHistory.ELEMENT) && random.chance(0.6)) {
            update = inField(key, CrdtUpdate.remove(token), field);
            removed = List.of(token);
        } else if (key.shape == Shape.MAP && random.chance(0.7)) {
            update = update.in(field);
            removed = shown.stream().filter(each -> each.startsWith(field)).toList();
        }
        Update recorded = new Update(client, List.of(), removed);
        key.history.updates.add(recorded);
        send(key, update.withContext(context), recorded, done);
    }

    /// A second copy of that update may still be on its way.
    private static String newest(Key key, List<String> shown) {
        return key.history.updates.reversed().stream()
                .flatMap(each -> each.added.stream())
                .filter(shown::contains)
                .findFirst()
                .orElse(shown.getLast());
    }

    private void send(Key key, CrdtUpdate update, Update recorded, Runnable done) {
        Operation put = Requests.operation(List.of(), List.of(update.toPut(key.name)));
        submit(
                recorded.client,
                key,
                Consistency.EVENTUAL,
                ReplicaCount.AS_TABLE,
                put,
                outcome -> {
                    recorded.outcome = outcome;
                    done.run();
                });
        if (random.chance(SWITCH_SHARE))
            world.scheduler()
                    .at(
                            world.now() + random.below(2 * MILLI),
                            clients.get(recorded.client)::switchNode);
    }

    private void read(int client, Key key, BiConsumer<List<String>, Bytes> done) {
        boolean ownWrites = random.nextBoolean();
        List<Update> visible =
                key.history.updates.stream()
                        .filter(each -> ownWrites && each.client == client && each.isAcknowledged())
                        .toList();
        Consistency level = ownWrites ? Consistency.READ_YOUR_WRITES : Consistency.EVENTUAL;
        submit(
                client,
                key,
                level,
                ReplicaCount.AS_TABLE,
                Requests.get(key.name),
                outcome -> {
                    if (outcome instanceof Outcome.Done answer
                            && answer.result() instanceof Result.Rows found)
                        done.accept(
                                check(key, found.rows(), visible, ViolationCollector.LEVELS),
                                found.rows().isEmpty()
                                        ? Bytes.EMPTY
                                        : found.rows().getFirst().context());
                    else done.accept(List.of(), Bytes.EMPTY);
                });
    }

    /// Returns the tokens that were read.
    private List<String> check(Key key, List<Row> rows, List<Update> visible, String law) {
        Optional<CrdtValue> value =
                rows.stream().findFirst().map(row -> CrdtValue.fromJson(row.value().utf8()));
        SortedMap<String, Long> shown = KeyHistory.tokens(value);
        key.history
                .violation(shown, visible)
                .ifPresent(why ->
                        violations.report(
                                law,
                                "key " + key.name + " of " + key.table + " shows " + shown + "\n"
                                        + why));
        return List.copyOf(shown.keySet());
    }

    private void submit(
            int client,
            Key key,
            Consistency level,
            ReplicaCount replicas,
            Operation operation,
            Consumer<NodeOutcome> done) {
        boolean overlaps = key.pending++ > 0;
        boolean isRead = operation instanceof Query;
        boolean isShort = !isRead && random.chance(SHORT_DEADLINE_SHARE);
        Duration deadline =
                Duration.ofMillis(isShort ? SHORT_DEADLINE_MILLIS : options.deadlineMillis());
        clients.get(client)
                .submit(
                        new ClientRequest(
                                key.table,
                                ShardId.NONE,
                                List.of(level),
                                replicas,
                                operation,
                                TraceContext.NONE,
                                deadline),
                        outcome -> {
                            key.pending--;
                            counts.transactionEnded(isRead, resultOf(outcome), overlaps);
                            done.accept(outcome);
                        });
    }

    private static ClientOperation.Result resultOf(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done _ -> ClientOperation.Result.OK;
            case Outcome.Unknown _ -> ClientOperation.Result.UNKNOWN;
            case Refusal _, Outcome.Redirected _ -> ClientOperation.Result.REFUSED;
        };
    }

    @Override
    public void stop() {
        stopped = true;
    }

    private boolean isOver() {
        return stopped || started >= options.operations();
    }

    private boolean isBusy() {
        for (boolean each : busy) if (each) return true;
        return false;
    }

    @Override
    public boolean isDone() {
        return isOver() && !isBusy();
    }

    @Override
    public void readAllKeys(Runnable done) {
        readFrom(0, done);
    }

    /// The replicas have converged, so these reads must see every acknowledged update.
    private void readFrom(int index, Runnable done) {
        if (index == allKeys.size()) {
            done.run();
            return;
        }
        Key key = allKeys.get(index);
        submit(
                0,
                key,
                Consistency.EVENTUAL,
                key.policy.has(Trait.REQUEST_QUORUMS) ? ReplicaCount.ALL : ReplicaCount.AS_TABLE,
                Requests.get(key.name),
                outcome -> {
                    if (outcome instanceof Outcome.Done answer
                            && answer.result() instanceof Result.Rows found) {
                        check(
                                key,
                                found.rows(),
                                key.history.updates.stream()
                                        .filter(Update::isAcknowledged)
                                        .toList(),
                                ViolationCollector.LOST_WRITE);
                        readFrom(index + 1, done);
                    } else
                        world.scheduler()
                                .at(world.now() + 500 * MILLI, () -> readFrom(index, done));
                });
    }
}
