package io.capstan.sim.swarm;

import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.transaction.coordinator.ThreePhaseMark;
import io.capstan.transaction.coordinator.VotesMark;
import io.capstan.transaction.participant.PassedLockMark;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Makes the clients of a run use transactions: which programs, at which isolation level. Most of
/// them commit as `commits` says, and the others in two phases.
public record TransactionPlan(List<Program> programs, Isolation isolation, Commits commits)
        implements WorkloadPlan {
    /// The share of the transactions that commit in three phases or by votes, in a run that has
    /// any.
    public static final double THREE_PHASE_SHARE = 0.8;

    /// A commit protocol, with the name of the workload that runs all programs with it.
    public enum Commits {
        TWO_PHASE("transactions", 0.3),
        THREE_PHASE("3pc", 0.3),
        /// With brief outcomes, and all keys in the table that has several shards.
        BY_VOTES("votes", 0.8);

        /// The share of the writes that lock their row first.
        public final double lockedWrites;

        private final String workload;

        Commits(String workload, double lockedWrites) {
            this.lockedWrites = lockedWrites;
            this.workload = workload;
        }
    }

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
        Commits commits =
                Stream.of(Commits.values())
                        .filter(each -> each.workload.equals(workload))
                        .findFirst()
                        .orElse(Commits.TWO_PHASE);
        List<Program> named =
                Stream.of(Program.values())
                        .filter(each ->
                                workload.equals(commits.workload) || each.label().equals(workload))
                        .toList();
        if (named.isEmpty())
            throw new IllegalArgumentException(
                    "there is no workload '"
                            + workload
                            + "'; there are "
                            + Stream.of(Program.values()).map(Program::label).toList()
                            + ", 'transactions', 'votes' and '3pc' for all of them, 'sql', 'sql-3pc', 'sql-staged', 'sql-sessions', 'sql-locks', 'sql-indexes', 'sql-replication', 'sql-sequences', 'sql-buckets', 'sql-batches', 'sql-service', 'sql-conversions', 'sql-fresh', 'sql-definitions', 'sql-drops', 'sql-values', 'sql-lookups', 'sql-available', 'sql-conflicts', 'sql-constraints', 'sql-tentative', 'sql-levels', 'sql-objects' and 'nodes'");
        return new TransactionPlan(
                named, level.isEmpty() ? Isolation.SERIALIZABLE : parseIsolation(level), commits);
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
        return switch (commits) {
            case TWO_PHASE -> List.of();
            case THREE_PHASE -> List.of(ThreePhaseMark.values());
            case BY_VOTES ->
                    Stream.<CoverageMark>concat(
                                    Stream.of(VotesMark.values()),
                                    Stream.of(PassedLockMark.values()))
                            .toList();
        };
    }

    /// The command-line options.
    @Override
    public String toString() {
        return "--workload "
                + (programs.size() > 1 ? commits.workload : programs.getFirst().label())
                + " --isolation "
                + isolation.label();
    }
}
