package io.capstan.sim.swarm;

import io.capstan.core.consistency.Trait;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.recording.scenario.SampleOptions;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.network.LinkProfile;
import io.capstan.storage.log.LogOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;

/// Generates a [SimulationConfig] from a seed. Each part has its own random stream.
public final class SimulationConfigGenerator {
    private static final int MIN_NODES = 3;
    private static final int MIN_NODES_FOR_FIVE_REPLICAS = 5;
    private static final long MIN_FAULT_PERIOD_MILLIS = 12_000;
    private static final double TINY_APPENDS_SHARE = 0.5;

    /// How often there is also a table with a log beside tables that merge writes, so that sessions
    /// alternate between the two kinds.
    private static final double LOG_TABLE_SHARE = 0.5;

    private static final long CLOCK_ERROR_MILLIS = 250;

    /// The mean time between faults aimed at a role, in runs without a preset.
    private static final long ROLE_FAULT_GAP_MILLIS = 3_000;

    private final Randomness random;
    private final long seed;

    private SimulationConfigGenerator(long seed) {
        this.seed = seed;
        this.random = new Randomness(seed).stream("swarm");
    }

    /// The configuration of this seed with this number of operations. Only faults in `allowed`
    /// occur.
    public static SimulationConfig generate(
            long seed, String protocol, int operations, List<FaultKind> allowed) {
        return new SimulationConfigGenerator(seed).generate(protocol, operations, allowed);
    }

    private SimulationConfig generate(String protocol, int operations, List<FaultKind> allowed) {
        Randomness shape = random.stream("shape");
        Randomness play = random.stream("theme");
        Optional<FaultKind> presetFault = SingleFaultPreset.chooseFault(play, allowed);
        boolean hasPreset = presetFault.isPresent();
        int nodes =
                presetFault
                        .map(kind -> SingleFaultPreset.nodes(play, kind))
                        .orElseGet(() -> nodes(shape));
        WorkloadOptions usual = workload(operations, migratingShare(protocol, allowed));
        WorkloadOptions load = hasPreset ? SingleFaultPreset.workload(play, usual, nodes) : usual;
        ReplicationOptions options =
                presetFault.filter(SingleFaultPreset::needsTinyAppends).isPresent()
                        ? replicationOptions(1, SingleFaultPreset.TINY_APPENDS_DIVISOR)
                        : replicationOptions(TINY_APPENDS_SHARE, 1);
        return new SimulationConfig(
                seed,
                protocol,
                nodes,
                withPolicies(
                        SimulatedProtocol.named(protocol),
                        nodes,
                        presetFault
                                .map(kind -> SingleFaultPreset.tables(kind, nodes))
                                .orElseGet(() -> tables(shape, nodes))),
                load,
                linkProfile(allowed),
                options,
                shape.chance(0.7) ? shape.between(2_000, 60_000) : 128L << 20,
                logOptions(),
                presetFault
                        .map(kind -> SingleFaultPreset.faultKinds(play, kind, allowed))
                        .orElseGet(() -> faultKinds(allowed)),
                hasPreset
                        ? play.between(1_000, 4_000)
                        : random.stream("faults").between(150, 1_000),
                hasPreset ? play.between(1_500, 3_000) : ROLE_FAULT_GAP_MILLIS,
                faultPeriodMillis(load),
                (long) (options.maxClockDrift() * 1e6 / 2),
                CLOCK_ERROR_MILLIS);
    }

    private static int nodes(Randomness shape) {
        return shape.chance(0.4) ? 5 : (int) shape.between(MIN_NODES, SimulationConfig.MAX_NODES);
    }

    /// The time that the workload takes without faults.
    private static long faultPeriodMillis(WorkloadOptions load) {
        double perBurst = load.clients() * (1 + load.maxOperationsPerBurst()) / 2.0;
        return Math.max(
                MIN_FAULT_PERIOD_MILLIS,
                (long) (load.operations() / perBurst * load.burstGapMillis()));
    }

    private List<TableSpec> tables(Randomness shape, int nodes) {
        List<TableSpec> tables = new ArrayList<>();
        int count = (int) shape.between(1, 2);
        for (int i = 1; i <= count; i++) {
            boolean five = nodes >= MIN_NODES_FOR_FIVE_REPLICAS && shape.chance(0.3);
            tables.add(new TableSpec("t" + i, (int) shape.between(1, 4), five ? 5 : 3));
        }
        return tables;
    }

    /// Adds policies to the tables.
    private List<TableSpec> withPolicies(
            SimulatedProtocol protocol, int nodes, List<TableSpec> tables) {
        Supplier<String> policies = protocol.declared().policyGenerator(random);
        List<TableSpec> chosen = new ArrayList<>();
        for (TableSpec table : tables) {
            SortedMap<String, String> options = SampleOptions.parse(policies.get());
            if (protocol.has(Trait.BYZANTINE))
                options.putIfAbsent("replicas", toleratesTwoLiars(table, nodes) ? "7" : "4");
            chosen.add(table.withPolicy(protocol.name(), options));
        }
        if (!protocol.has(Trait.ONE_ORDER) && random.stream("beside").chance(LOG_TABLE_SHARE))
            chosen.add(new TableSpec("log", 1, 3));
        return chosen;
    }

    /// Seven replicas are slow to simulate, so only large clusters get them.
    private static boolean toleratesTwoLiars(TableSpec table, int nodes) {
        return table.policy().replicas() == 5 && nodes > 5;
    }

    /// Followers lag behind by themselves; a replica without a leader must be delayed, so this
    /// needs [FaultKind#CLOG].
    private double migratingShare(String protocol, List<FaultKind> allowed) {
        boolean migrates =
                !SimulatedProtocol.named(protocol).has(Trait.LEADER)
                        && allowed.contains(FaultKind.CLOG);
        return migrates ? 0.25 * random.stream("roaming").nextDouble() : 0;
    }

    private WorkloadOptions workload(int operations, double migratingShare) {
        Randomness draw = random.stream("load");
        int clients = (int) draw.between(4, 12);
        int perBurst = (int) draw.between(2, 6);
        return new WorkloadOptions(
                operations,
                clients,
                0,
                (int) draw.between(2, 12),
                (int) draw.between(1, 3),
                0.3 + 0.4 * draw.nextDouble(),
                0.3 * draw.nextDouble(),
                0.1 * draw.nextDouble(),
                draw.chance(0.5) ? 0.2 : 0,
                migratingShare,
                draw.chance(0.2) ? draw.below(800) : draw.below(60),
                perBurst,
                draw.between(300, 1_500),
                draw.between(4_000, 10_000),
                Optional.empty());
    }

    private LinkProfile linkProfile(List<FaultKind> allowed) {
        Randomness draw = random.stream("weather");
        return new LinkProfile(
                draw.between(100, 3_000),
                draw.between(3_000, 60_000),
                draw.between(2_000, 20_000),
                draw.between(50, 1_000),
                rate(draw, allowed.contains(FaultKind.DROP), 0.02),
                rate(draw, allowed.contains(FaultKind.DUPLICATE), 0.05),
                rate(draw, allowed.contains(FaultKind.CORRUPT), 0.003));
    }

    private static double rate(Randomness draw, boolean allowed, double most) {
        double drawn = draw.chance(0.5) ? draw.nextDouble() * most : 0;
        return allowed ? drawn : 0;
    }

    /// `tinyShare`: the chance that appends have tiny limits. `tinier`: the factor by which these
    /// are smaller still.
    private ReplicationOptions replicationOptions(double tinyShare, int tinier) {
        Randomness draw = random.stream("options");
        ReplicationOptions usual = ReplicationOptions.DEFAULT;
        boolean tiny = draw.chance(tinyShare);
        return new ReplicationOptions(
                Duration.ofMillis(draw.between(40, 100)),
                Duration.ofMillis(draw.between(400, 1_000)),
                usual.maxClockDrift(),
                usual.maxClockErrorMillis(),
                tiny ? (int) draw.between(1, 16 / tinier) : usual.maxAppendEntries(),
                tiny ? (int) draw.between(512, 16_384) : usual.maxAppendBytes(),
                tiny ? (int) draw.between(1, 8 / tinier) : usual.maxInflightAppends(),
                tiny ? (int) draw.between(4_096, 65_536) : usual.maxInflightBytes(),
                draw.chance(0.3) ? (int) draw.between(4, 64) : usual.maxUncommittedEntries(),
                usual.maxUncommittedBytes(),
                draw.chance(0.3) ? (int) draw.between(2, 16) : usual.maxPendingReads(),
                draw.chance(0.7) ? (int) draw.between(4, 60) : (int) draw.between(60, 500),
                draw.chance(0.7) ? (int) draw.between(128, 2_048) : usual.snapshotChunkBytes(),
                (int) draw.between(1, 3),
                draw.chance(0.3)
                        ? (int) draw.between(16_384, 131_072)
                        : usual.snapshotBytesPerSecond(),
                (int) draw.between(2, 128),
                Duration.ofMillis(draw.between(1_000, 5_000)),
                draw.chance(0.7),
                usual.maxCellRowBytes());
    }

    private LogOptions logOptions() {
        Randomness draw = random.stream("log");
        boolean tiny = draw.chance(0.7);
        return new LogOptions(
                tiny ? (int) draw.between(16_384, 131_072) : 4 << 20,
                (int) draw.between(6, 16),
                (int) draw.between(4_096, 32_768),
                tiny ? (int) draw.between(512, 32_768) : 1 << 20,
                tiny ? (int) draw.between(1_024, 32_768) : 1 << 20,
                tiny ? draw.between(2_000, 100_000) : 16L << 20);
    }

    /// About half of the allowed faults, and all allowed changes of the cluster.
    private List<FaultKind> faultKinds(List<FaultKind> allowed) {
        Randomness draw = random.stream("kinds");
        List<FaultKind> kinds = new ArrayList<>();
        for (FaultKind kind : allowed) {
            boolean drawn = draw.chance(0.5);
            if (drawn || kind.group() == FaultKind.Group.CHANGE || kind == FaultKind.COLLUDE)
                kinds.add(kind);
        }
        return kinds;
    }
}
