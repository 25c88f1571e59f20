package io.capstan.sim.swarm;

import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Makes the clients of a run use transactions: which programs, at which isolation level.
public record TransactionPlan(List<Program> programs, Isolation isolation) implements WorkloadPlan {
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
        List<Program> named =
                Stream.of(Program.values())
                        .filter(each ->
                                workload.equals("transactions") || each.label().equals(workload))
                        .toList();
        if (named.isEmpty())
            throw new IllegalArgumentException(
                    "there is no workload '"
                            + workload
                            + "'; there are "
                            + Stream.of(Program.values()).map(Program::label).toList()
                            + ", 'transactions' for all of them, 'sql' and 'nodes'");
        return new TransactionPlan(
                named, level.isEmpty() ? Isolation.SERIALIZABLE : parseIsolation(level));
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

    /// The command-line options.
    @Override
    public String toString() {
        return "--workload "
                + (programs.size() > 1 ? "transactions" : programs.getFirst().label())
                + " --isolation "
                + isolation.label();
    }
}
