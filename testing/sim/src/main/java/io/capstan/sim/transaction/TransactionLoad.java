package io.capstan.sim.transaction;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.TransactionPlan;
import io.capstan.sim.swarm.TransactionPlan.Program;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.OperationCounts;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Bursts of transactions: in each, some clients run the same program on the same few keys.
public final class TransactionLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final int TABLES = 2;

    /// How many of a run's operations one transaction counts for; it sends about so many requests.
    public static final int OPERATIONS_PER_TRANSACTION = 4;

    private static final double RUNS_WITH_COMMIT_WAIT = 0.1;
    private static final int TRANSACTIONS_PER_GROUP = 15;
    private static final double READS = 0.35;
    private static final double PLAIN_REQUESTS = 0.15;

    private final World world;
    private final TransactionPlan plan;
    private final OperationCounts counts;
    private final Randomness random;
    private final TransactionOptions options;
    private final int planned;
    private final List<TransactionClient> clients = new ArrayList<>();
    private final Map<TransactionClient, KeyGroup> busy = new LinkedHashMap<>();
    private final List<TableEntry> tables = new ArrayList<>();
    private final List<KeyGroup> groups = new ArrayList<>();
    private int started;
    private boolean stopped;

    public TransactionLoad(
            World world,
            SimulationConfig config,
            TransactionPlan plan,
            List<SimClient> sessions,
            IsolationCheck check,
            OperationCounts counts,
            Consumer<String> trace) {
        this.world = world;
        this.plan = plan;
        this.counts = counts;
        random = new Randomness(config.seed()).stream("transactions");
        planned = Math.ceilDiv(config.workload().operations(), OPERATIONS_PER_TRANSACTION);
        Duration deadline = Duration.ofMillis(config.workload().deadlineMillis());
        TransactionOptions usual =
                TransactionOptions.DEFAULT
                        .withIsolation(plan.isolation())
                        .withDeadline(deadline.multipliedBy(2));
        options = random.chance(RUNS_WITH_COMMIT_WAIT) ? usual.withCommitWait() : usual;
        TransactionRecorder recorder =
                new TransactionRecorder(world, plan.isolation(), check, trace);
        for (SimClient session : sessions)
            clients.add(
                    new TransactionClient(
                            new SimulatedPort(world, session, deadline, () -> false),
                            recorder,
                            random,
                            plan.commits()));
    }

    /// Tables that faults create later are not used.
    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        if (tables.size() < TABLES) tables.add(new TableEntry(id, table.name(), table.policy()));
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> !busy.isEmpty());
        scheduledBurst(world.now(), forNanos);
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (world.now() - startNanos) / forNanos) burst();
        world.scheduler()
                .at(
                        world.now() + random.below(400 * MILLI),
                        () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        if (isOver()) return;
        if (started >= groups.size() * TRANSACTIONS_PER_GROUP)
            groups.add(
                    KeyGroup.of(
                            plan.programs().get(groups.size() % plan.programs().size()),
                            groups.size(),
                            plan.commits() == TransactionPlan.Commits.BY_VOTES
                                    ? List.of(
                                            Collections.max(
                                                    tables,
                                                    Comparator.comparingInt(
                                                            table -> table.policy().shards())))
                                    : tables));
        for (int i = 0; i < 4; i++) startIfIdle(random.pick(clients), random.chance(READS));
    }

    @Override
    public Optional<HotKey> hotKey(Randomness choice) {
        if (groups.isEmpty()) return Optional.empty();
        KeyGroup.TableKey key = choice.pick(groups.getLast().keys());
        return Optional.of(new HotKey(key.table().id(), key.key()));
    }

    @Override
    public void rereadHotKeys() {
        if (!groups.isEmpty()) startIfIdle(random.pick(clients), true);
    }

    private void startIfIdle(TransactionClient client, boolean onlyReads) {
        if (isOver() || busy.containsKey(client)) return;
        KeyGroup group = groups.getLast();
        boolean overlaps = busy.containsValue(group);
        busy.put(client, group);
        started++;
        world.scheduler()
                .at(
                        world.now() + random.below(30 * MILLI),
                        () ->
                                run(
                                        client,
                                        group,
                                        onlyReads,
                                        outcome -> {
                                            busy.remove(client);
                                            counts.transactionEnded(
                                                    onlyReads, resultOf(outcome), overlaps);
                                            if (random.chance(0.4))
                                                startIfIdle(
                                                        random.pick(clients), random.chance(READS));
                                        }));
    }

    private void run(
            TransactionClient client,
            KeyGroup group,
            boolean onlyReads,
            Consumer<OperationOutcome> then) {
        boolean allowsPlain = group.program() != Program.BANK && !options.commitWait();
        if (!onlyReads && allowsPlain && random.chance(PLAIN_REQUESTS))
            client.plain.readAndWrite(group, random.pick(group.keys()), then);
        else client.transact(group, onlyReads ? readOptions(group) : options, onlyReads, then);
    }

    private TransactionOptions readOptions(KeyGroup group) {
        if (group.program() == Program.LOCKED_APPEND || options.commitWait()) return options;
        return switch (random.below(5)) {
            case 0 -> options.asLinearizable();
            case 1 -> options.withStaleness(Duration.ofMillis(random.between(1, 1_500)));
            default -> options.asReadOnly();
        };
    }

    public static ClientOperation.Result resultOf(OperationOutcome outcome) {
        if (outcome == OperationOutcome.OK) return ClientOperation.Result.OK;
        return outcome == OperationOutcome.INFO
                ? ClientOperation.Result.UNKNOWN
                : ClientOperation.Result.REFUSED;
    }

    private boolean isOver() {
        return stopped || started >= planned;
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return isOver() && busy.isEmpty();
    }

    /// Each group is written once more and then read, until both succeed: nothing stays locked.
    @Override
    public void readAllKeys(Runnable done) {
        if (groups.isEmpty()) done.run();
        List<KeyGroup> open = new ArrayList<>(groups);
        for (KeyGroup group : groups) {
            TransactionClient client = random.pick(clients).anotherProcess();
            untilCommitted(
                    client,
                    group,
                    false,
                    () ->
                            untilCommitted(
                                    client,
                                    group,
                                    true,
                                    () -> {
                                        open.remove(group);
                                        if (open.isEmpty()) done.run();
                                    }));
        }
    }

    private void untilCommitted(
            TransactionClient client, KeyGroup group, boolean onlyReads, Runnable then) {
        client.transact(
                group,
                options.asLinearizable(),
                onlyReads,
                outcome -> {
                    if (outcome == OperationOutcome.OK) then.run();
                    else untilCommitted(client, group, onlyReads, then);
                });
    }
}
