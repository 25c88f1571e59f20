package io.capstan.sim.simulation;

import io.capstan.client.ClientOptions;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.node.Protocols;
import io.capstan.sim.byzantine.Liars;
import io.capstan.sim.crdt.CrdtLoad;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.AllowedAnomalies;
import io.capstan.sim.invariant.ConsistencyLevelCheck;
import io.capstan.sim.invariant.LinearizabilityCheck;
import io.capstan.sim.invariant.ReadOriginCheck;
import io.capstan.sim.invariant.ReplicaInvariantCheck;
import io.capstan.sim.invariant.SiblingsCheck;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.swarm.FaultScheduleGenerator;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.TransactionPlan;
import io.capstan.sim.swarm.WorkloadPlan;
import io.capstan.sim.trace.TraceFormatter;
import io.capstan.sim.trace.TraceHash;
import io.capstan.sim.transaction.IsolationCheck;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.OperationCounts;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.workload.Workload;
import io.capstan.sim.world.Scheduler;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sim.world.WorldOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run: bootstrap, workload with faults, recovery, and the final checks.
///
/// It ends at the first violation. Invariants that clients can observe are always checked, the
/// internal ones only if the plan says so.
public final class Simulation {
    /// Nodes have several loops under the operator, and otherwise in one of so many seeds.
    private static final int SEEDS_PER_RUN_WITH_LOOPS = 4;

    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;

    /// How long a new cluster may take until all tables exist.
    private static final long BOOTSTRAP_TIMEOUT_NANOS = 60 * SECOND;

    /// How long clients may continue after the last fault before all faults are ended.
    private static final long DRAIN_NANOS = 20 * SECOND;

    /// How long the cluster may take after the faults to answer pending requests, and to replace
    /// what it lost.
    private static final long RECOVERY_TIMEOUT_NANOS = 90 * SECOND;

    /// An operator has shorter limits for each of its steps.
    private static final long OPERATOR_TIMEOUT_NANOS = 900 * SECOND;

    /// The clients beside those of the workload: the one that administers the cluster.
    private static final int EXTRA_CLIENTS = 1;

    private final SimulationPlan plan;
    private final SimulationConfig config;
    private final ViolationCollector violations;
    private final RunCounters counters = new RunCounters();
    private final TraceHash hash;
    private final RunObserver observer;
    private final World world;
    private final ClusterAdmin admin;
    private final ClientLoad workload;
    private final IsolationCheck isolation;
    private final Liars liars;
    private final FaultInjector faults;
    private final TableAlterations alterations;
    private final Optional<Resharding> resharding;
    private final OperationCounts operationCounts = new OperationCounts();
    private final LinearizabilityCheck linearizability;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<SimClient> readers = new ArrayList<>();
    private final List<SimClient> batchClients = new ArrayList<>();
    private final Optional<Operator> operator;
    private int tablesMade;
    private long faultDelayNanos;
    private boolean isOperatorBusy;

    private Simulation(SimulationPlan plan, TraceHash hash, Optional<TraceFormatter> lines) {
        this.plan = plan;
        this.config = plan.config();
        if (Protocols.named(config.protocol()).isEmpty())
            throw new IllegalArgumentException("no protocol " + config.protocol());
        this.hash = hash;
        DeferredTime late = new DeferredTime();
        this.violations = new ViolationCollector(late::nanos);
        this.observer =
                new RunObserver(
                        late::nanos,
                        violations,
                        counters,
                        hash,
                        lines,
                        plan.invariants()
                                ? Optional.of(new ReplicaInvariantCheck(violations))
                                : Optional.empty());
        boolean isOperated = plan.overrides().operator().isPresent();
        this.world = new World(options(), observer, isOperated ? 1 : config.nodes());
        if (isOperated || plan.seed() % SEEDS_PER_RUN_WITH_LOOPS == 0) world.varyLoops();
        late.scheduler = world.scheduler();
        Randomness random = new Randomness(plan.seed()).stream("clients");
        List<NodeId> nodes = world.contacts();
        int settled = 0;
        while (clients.size() < config.workload().clients())
            clients.add(client(settled++, nodes, random));
        this.admin = new ClusterAdmin(world, client(settled++, nodes, random));
        while (readers.size() < config.workload().readers()) {
            NodeId home = nodes.get(readers.size() % nodes.size());
            readers.add(client(settled++, List.of(home), random));
        }
        while (batchClients.size() < batchClientCount())
            batchClients.add(client(settled++, nodes, random));
        Optional<Consistency> claimed = plan.overrides().claimedLevel();
        this.linearizability =
                new LinearizabilityCheck(
                        violations, claimed.filter(Consistency.LINEARIZABLE::equals).isPresent());
        AllowedAnomalies allowedAnomalies =
                new AllowedAnomalies(violations, config.clockErrorMillis());
        this.isolation = new IsolationCheck(violations, plan.overrides().claimedIsolation());
        var run =
                new ExternalWorkload.Run(
                        world,
                        config,
                        violations,
                        isolation,
                        operationCounts,
                        counters::markReached,
                        clients,
                        List.of(observer, operationCounts));
        this.workload =
                switch (plan.overrides().transactions().orElse(null)) {
                    case TransactionPlan transactions ->
                            new TransactionLoad(
                                    world,
                                    config,
                                    transactions,
                                    clients,
                                    isolation,
                                    operationCounts,
                                    what -> observer.eventOccurred(0, what));
                    case ExternalWorkload external -> external.newLoad(run);
                    case HealingPlan _ -> new HealingLoad(run, admin, clients);
                    case RegionsPlan _ -> new RegionsLoad(run, admin);
                    case NodesPlan _ -> new CatalogLoad(run, admin, clients);
                    case null, default ->
                            CrdtLoad.isWanted(config)
                                    ? new CrdtLoad(
                                            world, config, clients, violations, operationCounts)
                                    : new Workload(
                                            world,
                                            config.workload(),
                                            new Randomness(plan.seed()).stream("traffic"),
                                            clients,
                                            readers,
                                            List.of(
                                                    observer,
                                                    operationCounts,
                                                    linearizability,
                                                    new ReadOriginCheck(violations),
                                                    new ConsistencyLevelCheck(
                                                            violations, allowedAnomalies, claimed),
                                                    allowedAnomalies,
                                                    allowedAnomalies.failovers(),
                                                    new SiblingsCheck(
                                                            violations, allowedAnomalies)));
                };
        this.liars = new Liars(world, violations, counters::markReached, List.of(clients, readers));
        this.faults = new FaultInjector(world, plan, admin, workload, counters, liars);
        this.alterations = new TableAlterations(world, admin, plan.overrides().alter());
        this.resharding =
                plan.overrides().reshard()
                        ? Optional.of(
                                new Resharding(run, admin, workload, faults.dataLoss(), counters))
                        : Optional.empty();
        if (plan.overrides().hasDirectories()
                && plan.overrides()
                        .transactions()
                        .filter(WorkloadPlan::createsDirectories)
                        .isEmpty()) admin.createDirectories();
        if (plan.overrides().hasDirectories())
            resharding.orElseThrow().addDirectories(new DirectoryChanges(run, counters));
        this.operator =
                plan.overrides()
                        .operator()
                        .map(chosen ->
                                ((Operator.Plan) chosen).newOperator(run, this::forgetReplicas));
        if ((alterations.areWanted() || isOperated) && workload instanceof Workload plain)
            plain.useOnlyTableQuorums();
        observer.forwardTo(allowedAnomalies);
        if (config.tables().stream().anyMatch(table -> table.has(Trait.LOSSY_FAILOVER)))
            observer.expectLosses(allowedAnomalies.failovers());
        observer.setExpectedFailures(faults.dataLoss()::isExpectedFailure);
        observer.setFaultListeners(faults.triggeredFaults(), faults.membershipPartitions());
    }

    /// The world's time, for objects that are created before the world.
    private static final class DeferredTime {
        private @Nullable Scheduler scheduler;

        long nanos() {
            return scheduler == null ? 0 : scheduler.nanos();
        }
    }

    private int batchClientCount() {
        return plan.overrides().reshard() ? Resharding.CLIENTS : 0;
    }

    private WorldOptions options() {
        return new WorldOptions(
                plan.seed(),
                config.nodes(),
                config.workload().clients()
                        + config.workload().readers()
                        + EXTRA_CLIENTS
                        + batchClientCount()
                        + (plan.overrides().operator().isPresent() ? config.nodes() : 0),
                config.linkProfile(),
                config.replication(),
                config.flushAfterBytes(),
                Duration.ofMillis(1_500),
                config.log(),
                config.clockErrorMillis());
    }

    private SimClient client(int index, List<NodeId> contacts, Randomness random) {
        return new SimClient(
                world,
                config.nodes() + 1 + index,
                index + 1L,
                contacts,
                random.stream("client" + index),
                ClientOptions.DEFAULT,
                plan.overrides().direct());
    }

    /// Runs the plan.
    public static SimulationResult run(SimulationPlan plan) {
        return run(plan, TraceHash.hashOnly(), Optional.empty());
    }

    /// Runs the plan, adds its events to `hash` and writes them to `lines`.
    public static SimulationResult run(
            SimulationPlan plan, TraceHash hash, Optional<TraceFormatter> lines) {
        lines.ifPresent(TraceFormatter::header);
        Simulation simulation = new Simulation(plan, hash, lines);
        try {
            return simulation.run();
        } finally {
            simulation.workload.close();
            simulation.operator.ifPresent(Operator::close);
        }
    }

    private SimulationResult run() {
        Optional<String> unknown = Optional.empty();
        long healed = 0;
        if (bootstrap()) {
            runWorkload();
            healed = world.now();
            if (!violations.hasViolation()) recoverAndCheck();
            unknown = linearizability.checkWholeHistory().or(isolation::checkWholeHistory);
            if (!violations.hasViolation()) {
                beginOperator(Operator.Stage.AFTER_WORKLOAD);
                awaitOperator();
            }
        }
        return new SimulationResult(
                plan,
                violations.firstViolation(),
                unknown,
                operationCounts,
                world.allFaultCounts(),
                counters,
                admin.changesDone(),
                world.now(),
                (world.now() - healed) / MILLI,
                hash.hex(),
                hash.divergence());
    }

    /// Lets time pass until `done` or a violation. Exceeding the time limit is a violation of
    /// liveness.
    private boolean awaitOrReport(long nanos, BooleanSupplier done, Supplier<String> otherwise) {
        boolean reached =
                world.runUntil(() -> violations.hasViolation() || done.getAsBoolean(), nanos);
        if (!reached)
            violations.report(
                    ViolationCollector.LIVENESS,
                    otherwise.get() + "\n" + QuiescenceCheck.describeNodes(world));
        return !violations.hasViolation();
    }

    private void forgetReplicas() {
        observer.forgetReplicas(world.nodes().stream().allMatch(SimNode::isWiped));
    }

    private void beginOperator(Operator.Stage stage) {
        isOperatorBusy = operator.isPresent();
        operator.ifPresent(present -> present.begin(stage, () -> isOperatorBusy = false));
    }

    private boolean awaitOperator() {
        return awaitOrReport(
                OPERATOR_TIMEOUT_NANOS,
                () -> !isOperatorBusy,
                () -> "the operator has not finished");
    }

    private boolean startNodes() {
        if (operator.isEmpty()) {
            for (int place = 1; place <= config.nodes(); place++)
                world.startNode(place, "n" + place);
            return true;
        }
        beginOperator(Operator.Stage.BEFORE_WORKLOAD);
        return awaitOperator();
    }

    private boolean bootstrap() {
        // Clusters of the first and of the newest version must both keep their guarantees.
        if (plan.seed() % 2 == 0
                || config.tables().stream().anyMatch(TableSpec::needsNewVersion)
                || alterations.areWanted()
                || resharding.isPresent()
                || workload instanceof CrdtLoad
                || plan.overrides().direct()
                || plan.overrides().transactions().isPresent()
                || Stream.of(FaultKind.RESTORE, FaultKind.STORE_ROT, FaultKind.SHORT_LOG)
                        .anyMatch(config.faultKinds()::contains)) world.useNewestVersion();
        if (!startNodes()) return false;
        for (TableSpec table : config.tables()) {
            admin.createTable(
                    table,
                    id -> {
                        workload.addTable(
                                table,
                                id,
                                plan.overrides().asClaimed(table, config.protocol()).guarantees());
                        liars.addTable(id, table.policy());
                        tablesMade++;
                    });
        }
        resharding.ifPresent(changes -> changes.createTable(batchClients));
        return awaitOrReport(
                BOOTSTRAP_TIMEOUT_NANOS,
                () ->
                        tablesMade == config.tables().size()
                                && workload.isReady()
                                && resharding.map(Resharding::isReady).orElse(true),
                () -> "after a minute without faults the cluster had not created its tables");
    }

    private void runWorkload() {
        workload.start(config.faultPeriodMillis() * MILLI);
        if (operator.isPresent())
            faultDelayNanos = world.now() - FaultScheduleGenerator.FIRST_MILLIS * MILLI;
        faults.start(faultDelayNanos);
        beginOperator(Operator.Stage.DURING_WORKLOAD);
        String alteredReplicas = plan.overrides().alter().get("replicas");
        if (alteredReplicas != null) liars.tablesAreAlteredTo(Integer.parseInt(alteredReplicas));
        alterations.start(config.tables());
        resharding.ifPresent(Resharding::start);
        long horizon = Math.max(config.faultPeriodMillis() * MILLI, lastFaultNanos() - world.now());
        world.runUntil(
                () ->
                        violations.hasViolation()
                                || (workload.isDone() && world.now() >= lastFaultNanos()),
                horizon + DRAIN_NANOS);
    }

    private long lastFaultNanos() {
        return plan.schedule().faults().isEmpty()
                ? 0
                : plan.schedule().faults().getLast().atNanos() + faultDelayNanos;
    }

    private void recoverAndCheck() {
        faults.stop();
        alterations.stop();
        resharding.ifPresent(Resharding::stop);
        workload.stop();
        world.heal();
        operationCounts.stopCountingAt(world.now());
        counters.stopCountingAt(world.now());
        QuiescenceCheck rest = new QuiescenceCheck(world, admin);
        boolean answered =
                awaitOrReport(
                                RECOVERY_TIMEOUT_NANOS,
                                workload::isDone,
                                () -> "requests were still pending long after all faults had ended")
                        && awaitOperator()
                        && awaitReplacements()
                        && awaitAlterations()
                        && awaitResharding();
        if (answered && (workload.replacesTables() || operator.isPresent()))
            answered = learnTablesOfWorkload();
        if (answered && mustConvergeBeforeLastReads()) answered = awaitQuiescence(rest);
        if (answered) answered = readAllKeys() && learnTablesOfWorkload();
        if (answered) {
            faults.dataLoss().replaceLateReplicas();
            answered = awaitReplacements();
        }
        if (answered) awaitQuiescence(rest);
    }

    /// Without a leader, the last reads would repair differences that should be gone without them.
    /// Without linearizable reads, they would prove nothing while replicas lag behind.
    private boolean mustConvergeBeforeLastReads() {
        return workload instanceof RegionsLoad
                || workload.replacesTables()
                || config.tables().stream()
                        .filter(table -> table.policy().replication().equals(config.protocol()))
                        .anyMatch(table -> !table.has(Trait.LEADER) || !table.isLinearizable());
    }

    /// Waits until all replicas have the same state.
    private boolean awaitQuiescence(QuiescenceCheck rest) {
        boolean reached =
                awaitOrReport(
                        RECOVERY_TIMEOUT_NANOS,
                        rest::isReached,
                        () ->
                                "the cluster did not become quiescent after all faults had ended: "
                                        + rest.missing());
        if (reached)
            rest.findDivergence()
                    .ifPresent(why -> violations.report(ViolationCollector.CONVERGENCE, why));
        return !violations.hasViolation();
    }

    /// If the seed throttles snapshots, one can take half of the usual time, and a new replica can
    /// wait behind those of several learners.
    private boolean awaitReplacements() {
        boolean isThrottled =
                config.replication().snapshotBytesPerSecond()
                        < ReplicationOptions.DEFAULT.snapshotBytesPerSecond();
        return awaitOrReport(
                (isThrottled ? 3 : 1) * RECOVERY_TIMEOUT_NANOS,
                () -> !faults.dataLoss().isRepairing(),
                () ->
                        "lost replicas were not replaced after all faults had ended: "
                                + admin.catalog().shards());
    }

    private boolean awaitAlterations() {
        return !alterations.areWanted()
                || awaitOrReport(
                        RECOVERY_TIMEOUT_NANOS,
                        alterations::areDone,
                        () ->
                                "tables were still being altered after all faults had ended: "
                                        + alterations);
    }

    private boolean awaitResharding() {
        return resharding.isEmpty()
                || awaitOrReport(
                        RECOVERY_TIMEOUT_NANOS,
                        resharding.get()::isDone,
                        () ->
                                "splits, merges or jobs had not ended long after all faults had: "
                                        + resharding.get());
    }

    /// An external workload creates and drops tables that the administrator has not heard of.
    private boolean learnTablesOfWorkload() {
        if (operator.isEmpty()
                && !(plan.overrides().transactions().orElse(null) instanceof ExternalWorkload))
            return true;
        boolean[] read = new boolean[1];
        admin.readCatalog(succeeded -> read[0] = succeeded);
        return awaitOrReport(
                RECOVERY_TIMEOUT_NANOS,
                () -> read[0],
                () -> "the catalog could not be read after all faults had ended");
    }

    private boolean readAllKeys() {
        boolean[] read = new boolean[1];
        workload.readAllKeys(() -> read[0] = true);
        return awaitOrReport(
                workload.lastRounds() * RECOVERY_TIMEOUT_NANOS,
                () -> read[0],
                () -> "reads were not answered after all faults had ended");
    }
}
