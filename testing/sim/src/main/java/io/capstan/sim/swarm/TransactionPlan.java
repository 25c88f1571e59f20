package io.capstan.sim.swarm;

import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.transaction.coordinator.ThreePhaseMark;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Makes the clients of a run use transactions: which programs, at which isolation level. With
/// `threePhase`, most of them commit in three phases, and the others in two.
public record TransactionPlan(List<Program> programs, Isolation isolation, boolean threePhase)
        implements WorkloadPlan {
    /// The share of the transactions that commit in three phases, in a run that has any.
    public static final double THREE_PHASE_SHARE = 0.8;

    private static final String THREE_PHASE = "3pc";

    /// What a transaction does.
    public enum Program {
        /// Reads lists and appends to them.
        LIST_APPEND,
        /// Moves money between accounts, or adds all accounts up.
        BANK,
        /// Reads and overwrites single values.
        RW_REGISTER,
        /// Scans a group of keys and inserts into it.
        PHANTOM,
        /// Like [#LIST_APPEND], but locks all that it reads, which is serializable at every level.
        LOCKED_APPEND;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// Throws [IllegalArgumentException] for an unknown name. An empty level is serializable.
    static TransactionPlan parse(String workload, String level) {
        boolean threePhase = workload.equals(THREE_PHASE);
        List<Program> named =
                Stream.of(Program.values())
                        .filter(each ->
                                threePhase
                                        || workload.equals("transactions")
                                        || each.label().equals(workload))
                        .toList();
        if (named.isEmpty())
            throw new IllegalArgumentException(
                    "there is no workload '"
                            + workload
                            + "'; there are "
                            + Stream.of(Program.values()).map(Program::label).toList()
                            + ", 'transactions' and '3pc' for all of them, 'sql', 'sql-3pc', 'sql-staged', 'sql-sessions', 'sql-locks', 'sql-conversions', 'sql-fresh', 'sql-drops', 'sql-lookups', 'sql-available', 'sql-levels', 'sql-objects' and 'nodes'");
        return new TransactionPlan(
                named,
                level.isEmpty() ? Isolation.SERIALIZABLE : parseIsolation(level),
                threePhase);
    }

    /// Throws [IllegalArgumentException] for an unknown name.
    public static Isolation parseIsolation(String level) {
        return Stream.of(Isolation.values())
                .filter(each -> each.label().equals(level))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "there is no isolation level '"
                                        + level
                                        + "'; there are "
                                        + Stream.of(Isolation.values())
                                                .map(Isolation::label)
                                                .toList()));
    }

    /// A hashed table of several shards and an ordered one. Some runs collect old versions early.
    @Override
    public List<TableSpec> tables(SimulationConfig drawn) {
        Randomness random = new Randomness(drawn.seed()).stream("transaction tables");
        int replicas = drawn.tables().getFirst().policy().replicas();
        String age = random.chance(0.3) ? "version_age=5s" : "version_age=10m";
        return List.of(
                new TableSpec("t1", (int) random.between(2, 3), replicas)
                        .withOptions(CampaignOverrides.parseOptions(age)),
                new TableSpec("t2", 1, 3)
                        .withOptions(CampaignOverrides.parseOptions(age + ",partitioning=range")));
    }

    @Override
    public List<CoverageMark> marks() {
        return threePhase ? List.of(ThreePhaseMark.values()) : List.of();
    }

    /// The command-line options.
    @Override
    public String toString() {
        String all = threePhase ? THREE_PHASE : "transactions";
        return "--workload "
                + (programs.size() > 1 ? all : programs.getFirst().label())
                + " --isolation "
                + isolation.label();
    }
}
