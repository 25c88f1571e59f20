package io.capstan.sqlsim.saga;

import io.capstan.client.ReadOptions;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.saga.engine.SagaEngine;
import io.capstan.saga.store.SagaKeys;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.World;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Clients that start sagas through any node and look at them, and an operator who resumes and
/// compensates some. Now and then an engine pauses for so long that others take its sagas over.
final class SagaLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final String OWNER = "ann";
    private static final int SAGAS_PER_BURST = 2;
    private static final double BURSTS_WITH_PAUSE = 0.15;
    private static final double SAGAS_WITH_OPERATOR = 0.35;

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final SimulatedService service;
    private final SagaNodes nodes;
    private final SagaLaws laws;
    private final OrderSagas orders;
    private final SortedMap<String, SagaDefinition> sagas = new TreeMap<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private final Map<String, SagaStatus> ended = new TreeMap<>();
    private final Map<String, TableId> tables = new TreeMap<>();
    private final int planned;
    private int busyClients;
    private boolean ready;
    private boolean stopped;

    SagaLoad(ExternalWorkload.Run run, Randomness random) {
        this.run = run;
        this.random = random;
        world = run.world();
        service = new SimulatedService(run, random.stream("service"));
        nodes = new SagaNodes(run, random.stream("nodes"), service);
        laws = new SagaLaws(run);
        orders = new OrderSagas(run, random.stream("orders"));
        // A saga counts as two transactions: its start, and a look at it.
        planned =
                Math.ceilDiv(
                        run.config().workload().operations(),
                        2 * TransactionLoad.OPERATIONS_PER_TRANSACTION);
    }

    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        tables.put(table.name(), id);
        if (tables.size() < run.config().tables().size()) return;
        nodes.watch();
        repeatUntilTrue(node -> query(node, RandomSagas.SCHEMA).isEmpty(), () -> ready = true);
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> busyClients > 0);
        for (int i = 0; i < planned; i += SAGAS_PER_BURST)
            after(random.below(forNanos), this::burst);
    }

    @Override
    public void burst() {
        if (isOver()) return;
        for (int i = 0; i < SAGAS_PER_BURST; i++) startSaga("saga" + sagas.size());
        request(false, orders::place);
        if (random.chance(BURSTS_WITH_PAUSE)) after(random.below(300 * MILLI), this::pauseEngine);
    }

    private void pauseEngine() {
        nodes.any().ifPresent(node -> node.process().pause(random.below(9_000 * MILLI)));
    }

    private void startSaga(String id) {
        sagas.put(id, new RandomSagas(random).next());
        request(false, node -> submit(node, id));
        after(random.below(1_000 * MILLI), () -> request(true, node -> look(node, id)));
        if (!random.chance(SAGAS_WITH_OPERATOR)) return;
        boolean compensates = random.nextBoolean();
        after(
                random.below(600 * MILLI),
                () -> nodes.onAny(node -> intervene(node, id, compensates), _ -> {}));
    }

    private boolean submit(SagaNodes.Node node, String id) {
        SagaDefinition definition = Objects.requireNonNull(sagas.get(id));
        laws.seen(node.engine().run(OWNER, id, definition, SagaValue.Fields.NONE));
        acknowledged.add(id);
        return true;
    }

    private boolean look(SagaNodes.Node node, String id) {
        boolean mustExist = acknowledged.contains(id);
        Optional<SagaStatus> found = node.engine().find(id);
        laws.requireStored(id, found.isPresent() || !mustExist);
        found.ifPresent(laws::seen);
        found.filter(saga -> saga.state().hasEnded()).ifPresent(saga -> ended.put(id, saga));
        if (found.filter(saga -> saga.state() == SagaState.PAUSED).isPresent())
            intervene(node, id, false);
        return true;
    }

    private boolean intervene(SagaNodes.Node node, String id, boolean compensates) {
        SagaEngine engine = node.engine();
        laws.seen(
                compensates
                        ? engine.compensate(id, OWNER, false)
                        : engine.resume(id, OWNER, false));
        return true;
    }

    /// Like an application, it tries once more through any node.
    private void request(boolean onlyReads, Predicate<SagaNodes.Node> work) {
        busyClients++;
        boolean overlaps = sagas.size() - ended.size() > 1;
        Consumer<Boolean> count =
                succeeded -> {
                    busyClients--;
                    var result =
                            succeeded ? ClientOperation.Result.OK : ClientOperation.Result.UNKNOWN;
                    run.counts().transactionEnded(onlyReads, result, overlaps);
                };
        nodes.onAny(
                work,
                succeeded -> {
                    if (succeeded) count.accept(true);
                    else after(200 * MILLI, () -> nodes.onAny(work, count));
                });
    }

    @Override
    public void rereadHotKeys() {}

    @Override
    public Optional<HotKey> hotKey(Randomness chooser) {
        String id = "saga" + chooser.below(planned);
        return Optional.ofNullable(tables.get(SagaRows.TABLE))
                .filter(_ -> chooser.nextBoolean())
                .map(table -> new HotKey(table, SagaKeys.mark(id, chooser.below(3))));
    }

    private boolean isOver() {
        return stopped || sagas.size() >= planned;
    }

    @Override
    public void stop() {
        stopped = true;
        service.heal();
    }

    @Override
    public boolean isDone() {
        return isOver() && busyClients == 0;
    }

    /// Repeats each start that was not acknowledged, and waits until every saga has ended. It
    /// resumes only those that are paused, so the others must end by themselves.
    @Override
    public void readAllKeys(Runnable done) {
        repeatUntilTrue(
                node -> {
                    for (String id : sagas.keySet()) {
                        if (!acknowledged.contains(id)) submit(node, id);
                        if (!ended.containsKey(id)) look(node, id);
                    }
                    return ended.size() == sagas.size() && service.isIdle() && audit(node);
                },
                () -> {
                    close();
                    done.run();
                });
    }

    /// It first waits for former runners that are still stalled.
    private boolean audit(SagaNodes.Node node) {
        node.process().sleep(3_000);
        Map<String, Long> counters = service.counters();
        for (List<String> row : query(node, "SELECT name, n FROM counters"))
            counters.merge(row.getFirst(), Long.parseLong(row.getLast()), Long::sum);
        Bytes ids = Bytes.utf8("saga");
        node.process()
                .client()
                .table(RandomSagas.TABLE)
                .scan(
                        ids,
                        ids.prefixEnd(),
                        ReadOptions.at(Consistency.LINEARIZABLE),
                        row ->
                                counters.merge(
                                        row.key().utf8(),
                                        Long.valueOf(row.value().utf8()),
                                        Long::sum));
        sagas.forEach((id, definition) ->
                laws.judge(definition, Objects.requireNonNull(ended.get(id)), counters));
        return orders.judge(node)
                && node.engine().list(Optional.of(OWNER), true, Bytes.EMPTY, 1).sagas().isEmpty();
    }

    private List<List<String>> query(SagaNodes.Node node, String sql) {
        var connection = new SqlConnection(node.process(), RandomSagas.DATABASE, 0, false, _ -> {});
        try {
            return connection.execute(sql).rows();
        } finally {
            connection.close();
        }
    }

    private void repeatUntilTrue(Predicate<SagaNodes.Node> work, Runnable then) {
        nodes.onAny(
                work, done -> after(500 * MILLI, done ? then : () -> repeatUntilTrue(work, then)));
    }

    private void after(long nanos, Runnable event) {
        world.scheduler().at(world.now() + nanos, event);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
