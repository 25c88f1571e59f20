package io.capstan.sqlsim;

import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.node.dispatch.CallMark;
import io.capstan.sim.cache.MemoryPlan;
import io.capstan.sim.cache.NearCachePlan;
import io.capstan.sim.copy.CopyPlan;
import io.capstan.sim.copy.LeaderlessFeedPlan;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.feed.FeedPlan;
import io.capstan.sim.overload.OverloadPlan;
import io.capstan.sim.program.ProgramsPlan;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.simulation.HealingPlan;
import io.capstan.sim.simulation.NodesPlan;
import io.capstan.sim.simulation.RegionsPlan;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.swarm.SimulationConfig;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.TransactionPlan;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.program.BatchedUpdates;
import io.capstan.sqlsim.program.Bookkeeping;
import io.capstan.sqlsim.program.CachedValues;
import io.capstan.sqlsim.program.ClearedBins;
import io.capstan.sqlsim.program.ConstraintProgram;
import io.capstan.sqlsim.program.ConvertedTables;
import io.capstan.sqlsim.program.FreshCounters;
import io.capstan.sqlsim.program.FreshDefinitions;
import io.capstan.sqlsim.program.IndexBuilds;
import io.capstan.sqlsim.program.KeptLocks;
import io.capstan.sqlsim.program.LargeDocuments;
import io.capstan.sqlsim.program.LoneRegion;
import io.capstan.sqlsim.program.ManyRows;
import io.capstan.sqlsim.program.Members;
import io.capstan.sqlsim.program.NearestPoints;
import io.capstan.sqlsim.program.ObjectPrograms;
import io.capstan.sqlsim.program.Rebucketing;
import io.capstan.sqlsim.program.ReplicatedTables;
import io.capstan.sqlsim.program.Restores;
import io.capstan.sqlsim.program.SessionPrograms;
import io.capstan.sqlsim.program.Splits;
import io.capstan.sqlsim.program.SqlMark;
import io.capstan.sqlsim.program.SqlRun;
import io.capstan.sqlsim.program.Tenants;
import io.capstan.sqlsim.program.Trails;
import io.capstan.sqlsim.program.TravellingUsers;
import io.capstan.sqlsim.program.Votes;
import io.capstan.sqlsim.saga.SagaWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Makes the clients of a run use SQL. Without an isolation level, each seed chooses one.
///
/// @param reshards whether the run splits and merges shards; the clients then split them too
/// @param hasDirectories whether it also has a directory table, whose partitions move
/// @param threePhase whether most sessions commit in three phases
/// @param stages whether most sessions stage even a few writes
/// @param hasOperator whether the simulated operator works on the cluster
/// @param programs which programs run beside the bank
public record SqlPlan(
        Optional<Isolation> isolation,
        boolean reshards,
        boolean hasDirectories,
        boolean threePhase,
        boolean stages,
        boolean hasOperator,
        Programs programs)
        implements ExternalWorkload {
    /// The usual programs, the [SessionPrograms], [KeptLocks], [IndexBuilds], [CachedValues],
    /// [Rebucketing], [BatchedUpdates], [Votes], [Trails], [ConvertedTables], [FreshCounters],
    /// those with [FreshDefinitions], [ClearedBins], [LargeDocuments], [Members], the
    /// [ObjectPrograms], the [ConstraintProgram]s, [ReplicatedTables], [NearestPoints],
    /// [Bookkeeping], or lists and then a [LastingFault].
    public enum Programs {
        USUAL(NAME),
        SESSIONS("sql-sessions"),
        LOCKS("sql-locks"),
        INDEXES("sql-indexes"),
        SEQUENCES("sql-sequences"),
        BUCKETS("sql-buckets"),
        BATCHES("sql-batches"),
        CONVERSIONS("sql-conversions"),
        FRESH("sql-fresh"),
        DEFINITIONS("sql-definitions"),
        AVAILABLE("sql-available"),
        CONFLICTS("sql-conflicts"),
        CONSTRAINTS(CONSTRAINTS_NAME),
        LEVELS("sql-levels"),
        DROPS("sql-drops"),
        VALUES("sql-values"),
        LOOKUPS("sql-lookups"),
        SERVICE("sql-service"),
        OBJECTS("sql-objects"),
        REPLICATION("sql-replication"),
        VECTORS("sql-vectors"),
        TENTATIVE("sql-tentative");

        private final String workload;

        Programs(String workload) {
            this.workload = workload;
        }

        boolean hasCounters() {
            return this == FRESH || this == DEFINITIONS;
        }

        static Programs of(String workload) {
            return Stream.of(values())
                    .filter(each -> each.workload.equals(workload))
                    .findFirst()
                    .orElse(USUAL);
        }
    }

    public static final String CONSTRAINTS_NAME = "sql-constraints";
    private static final String NAME = "sql";
    private static final String THREE_PHASE_NAME = "sql-3pc";
    private static final String STAGED_NAME = "sql-staged";

    /// Like [CampaignOverrides#withTransactions], and also accepts `sql`, `sagas`, `nodes`,
    /// `nodes-healing`, `feeds` and `regions`.
    public static CampaignOverrides withWorkload(
            CampaignOverrides overrides, String workload, String level) {
        if (workload.equals(SagaWorkload.NAME)) return overrides.withWorkload(new SagaWorkload());
        if (workload.equals(NodesPlan.NAME)) return overrides.withWorkload(new NodesPlan());
        if (workload.equals(HealingPlan.NAME)) return overrides.withWorkload(new HealingPlan());
        if (workload.equals(CopyPlan.NAME)) return overrides.withWorkload(new CopyPlan());
        if (workload.equals(LeaderlessFeedPlan.NAME))
            return overrides.withWorkload(new LeaderlessFeedPlan());
        if (workload.equals(NearCachePlan.NAME)) return overrides.withWorkload(new NearCachePlan());
        if (workload.equals(MemoryPlan.NAME)) return overrides.withWorkload(new MemoryPlan());
        if (workload.equals(ProgramsPlan.NAME)) return overrides.withWorkload(new ProgramsPlan());
        if (workload.equals(FeedPlan.NAME)) return overrides.withWorkload(new FeedPlan());
        if (workload.equals(OverloadPlan.NAME)) return overrides.withWorkload(new OverloadPlan());
        if (workload.equals(RegionsPlan.NAME)) return overrides.withWorkload(new RegionsPlan());
        if (!workload.equals(NAME)
                && !workload.equals(THREE_PHASE_NAME)
                && Programs.of(workload) == Programs.USUAL
                && !workload.equals(STAGED_NAME))
            return overrides.withTransactions(workload, level);
        return overrides.withWorkload(
                new SqlPlan(
                        level.isEmpty()
                                ? Optional.empty()
                                : Optional.of(TransactionPlan.parseIsolation(level)),
                        overrides.reshard()
                                || Programs.of(workload) == Programs.SERVICE
                                || Programs.of(workload) == Programs.BUCKETS
                                || overrides.operator().isPresent(),
                        overrides.hasDirectories(),
                        workload.equals(THREE_PHASE_NAME),
                        workload.equals(STAGED_NAME),
                        overrides.operator().isPresent(),
                        Programs.of(workload)));
    }

    /// The two databases. In some runs, transactions outlast the old versions of the first.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        int replicas =
                programs != Programs.TENTATIVE
                        ? drawn.tables().getFirst().policy().replicas()
                        : hasOperator ? 3 : Math.max(3, drawn.nodes());
        String versionAge =
                new Randomness(drawn.seed()).stream("sql tables").chance(0.3)
                        ? ",version_age=2s"
                        : "";
        List<TableSpec> tables = new ArrayList<>();
        tables.add(rangeTable(KeyspaceNames.ofDatabase(SqlLoad.DATABASE), replicas, versionAge));
        if (programs == Programs.TENTATIVE
                ? SideEvents.Kind.of(drawn.seed(), hasOperator) == SideEvents.Kind.RESTORE
                : programs != Programs.CONSTRAINTS)
            tables.add(rangeTable(KeyspaceNames.ofDatabase(Restores.DATABASE), replicas, ""));
        if (programs == Programs.DROPS)
            tables.add(rangeTable(ClearedBins.TABLE, replicas, ",version_age=2s"));
        return tables;
    }

    @Override
    public SimulationConfig adjust(SimulationConfig drawn) {
        if (programs == Programs.TENTATIVE) return forLongCuts(drawn);
        if (programs != Programs.CONSTRAINTS) return drawn;
        return drawn.withFaults(
                drawn.faultKinds().stream().filter(this::tolerates).toList(),
                ConstraintLoad.MILLIS_PER_TRANSACTION * drawn.workload().operations());
    }

    /// A third of the seeds has only faults that silence no node, and half of those none. Each
    /// node's SQL process takes the place of a client.
    private SimulationConfig forLongCuts(SimulationConfig drawn) {
        int operations = drawn.workload().operations();
        List<FaultKind> faults =
                drawn.seed() % 6 == 0
                        ? List.of()
                        : drawn.seed() % 3 == 0
                                ? LongCuts.CALM_FAULTS
                                : drawn.faultKinds().stream().filter(this::tolerates).toList();
        boolean fillsDisk =
                SideEvents.Kind.of(drawn.seed(), hasOperator) == SideEvents.Kind.FULL_DISK;
        return (fillsDisk ? drawn.keepingFree(SideEvents.KEEP_FREE_BYTES) : drawn)
                .with(drawn.workload().withSize(operations, SimulationConfig.MAX_NODES))
                .withFaults(
                        faults,
                        TentativeLoad.MILLIS_PER_TRANSACTION * operations,
                        TentativeLoad.FAULT_RARITY);
    }

    private static TableSpec rangeTable(String name, int replicas, String moreOptions) {
        return new TableSpec(name, 1, replicas)
                .withOptions(CampaignOverrides.parseOptions("partitioning=range" + moreOptions));
    }

    @Override
    public List<CoverageMark> marks() {
        List<CoverageMark> marks =
                new ArrayList<>(
                        List.of(
                                switch (programs) {
                                    case USUAL -> SqlMark.values();
                                    case SESSIONS -> SessionPrograms.Mark.values();
                                    case CONVERSIONS -> ConvertedTables.Mark.values();
                                    case AVAILABLE -> Votes.Mark.values();
                                    case CONFLICTS -> Trails.Mark.values();
                                    case CONSTRAINTS -> ConstraintProgram.Mark.values();
                                    case LOOKUPS -> Members.Mark.values();
                                    case DROPS -> ClearedBins.Mark.values();
                                    case VALUES -> LargeDocuments.Mark.values();
                                    case LOCKS -> KeptLocks.Mark.values();
                                    case INDEXES -> IndexBuilds.Mark.values();
                                    case SEQUENCES -> CachedValues.Mark.values();
                                    case BUCKETS -> Rebucketing.Mark.values();
                                    case BATCHES -> BatchedUpdates.Mark.values();
                                    case FRESH -> FreshCounters.Mark.values();
                                    case DEFINITIONS -> FreshDefinitions.Mark.values();
                                    case LEVELS ->
                                            Stream.<CoverageMark[]>of(
                                                            TravellingUsers.Mark.values(),
                                                            LoneRegion.Mark.values())
                                                    .flatMap(Stream::of)
                                                    .toArray(CoverageMark[]::new);
                                    case SERVICE -> LastingFault.Shape.values();
                                    case OBJECTS -> ObjectPrograms.Mark.values();
                                    case REPLICATION -> ReplicatedTables.Mark.values();
                                    case VECTORS -> NearestPoints.Mark.values();
                                    case TENTATIVE -> Bookkeeping.Mark.values();
                                }));
        // In the operator's cluster, only one side is ever cut off.
        if (hasOperator) marks.remove(Bookkeeping.Mark.SEVERAL_SIDES_ALONE);
        if (programs == Programs.USUAL) marks.addAll(List.of(CallMark.values()));
        if (reshards && programs != Programs.CONSTRAINTS && programs != Programs.TENTATIVE)
            marks.addAll(List.of(Splits.Mark.values()));
        if (stages) marks.addAll(List.of(ManyRows.Mark.values()));
        if (hasDirectories) marks.addAll(List.of(Tenants.Mark.values()));
        return marks;
    }

    /// A table that acknowledges a write at one replica may lose it with that disk, and so may a
    /// journal. A bounded counter relies on no replica going back to an older state.
    @Override
    public boolean tolerates(FaultKind kind) {
        if (programs == Programs.CONSTRAINTS)
            return !List.of(FaultKind.RESTORE, FaultKind.SHORT_LOG, FaultKind.CREATE_TABLE)
                    .contains(kind);
        // Both would move a replica away from its side.
        if (programs == Programs.TENTATIVE
                && (kind == FaultKind.MEMBERSHIP || kind == FaultKind.CREATE_TABLE)) return false;
        return (programs != Programs.CONVERSIONS && programs != Programs.TENTATIVE)
                || !List.of(
                                FaultKind.WIPE,
                                FaultKind.ROT,
                                FaultKind.STORE_ROT,
                                FaultKind.SHORT_LOG,
                                FaultKind.RESTORE)
                        .contains(kind);
    }

    @Override
    public boolean toleratesLostWrites() {
        return programs == Programs.CONSTRAINTS;
    }

    @Override
    public boolean createsDirectories() {
        return hasDirectories;
    }

    @Override
    public ClientLoad newLoad(Run run) {
        Randomness random = new Randomness(run.config().seed()).stream(NAME);
        if (programs == Programs.CONSTRAINTS)
            return new ConstraintLoad(
                    run, new SqlRun(run, Isolation.READ_COMMITTED, random, reshards, false, false));
        Isolation drawn =
                random.nextBoolean()
                        ? Isolation.READ_COMMITTED
                        : random.pick(List.of(Isolation.values()).reversed());
        if (programs == Programs.TENTATIVE)
            return new TentativeLoad(
                    run,
                    new SqlRun(run, isolation.orElse(drawn), random, reshards, false, false),
                    hasOperator);
        return new SqlLoad(
                run,
                new SqlRun(
                        run,
                        isolation.orElse(drawn),
                        random,
                        reshards,
                        threePhase || (programs.hasCounters() && random.chance(0.3)),
                        stages),
                this);
    }

    @Override
    public String toString() {
        return "--workload "
                + (threePhase ? THREE_PHASE_NAME : stages ? STAGED_NAME : programs.workload)
                + isolation.map(level -> " --isolation " + level.label()).orElse("");
    }

    @Override
    public boolean needsAClientForEachNode() {
        return true;
    }
}
