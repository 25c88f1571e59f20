package io.capstan.console.table;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.core.catalog.SystemGroupSize;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.LevelCheck;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.version.ConflictRule;
import io.capstan.node.Protocols;
import io.capstan.sqlstore.SqlTableNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The guarantee card of a table, and what each consistency level would mean for it.
public record TableGuarantees(String card, List<Level> levels) {
    /// The levels that the console compares and judges.
    private static final List<Consistency> LEVELS =
            List.of(
                    Consistency.LINEARIZABLE,
                    new Consistency.Bounded(Duration.ofSeconds(5)),
                    Consistency.CAUSAL,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    /// Names the table.
    public record Request(String table) {}

    /// `refusal`: why the table serves no reads at this level; empty if it does. `options`: those
    /// of the most similar table that has the level as its default. `changes`: the options to alter
    /// for that; empty if the table cannot be altered so.
    public record Level(
            String name,
            String promise,
            String refusal,
            String inPartition,
            Map<String, String> options,
            Map<String, String> changes) {}

    public static TableGuarantees of(ClusterSample sample, Request request) {
        TableEntry table = sample.table(request.table());
        Guarantees guarantees = guarantees(table);
        String card =
                GuaranteeCard.format(
                        table.name(),
                        guarantees,
                        Placement.in(sample.placements(), table.id()),
                        SystemGroupSize.of(sample.shards()));
        return new TableGuarantees(
                Directory.in(sample.directories(), table.id())
                        .map(directory -> DirectoryOptions.cardOf(card, directory.entries().size()))
                        .orElse(card),
                levels(table).stream()
                        .map(level ->
                                new Level(
                                        level.toString(),
                                        level.promise(),
                                        refusal(table, level),
                                        inPartition(guarantees, level),
                                        options(guarantees, level),
                                        changes(table.policy(), level)))
                        .toList());
    }

    /// Adds what the viewer can read in SQL's catalog. The page must not wait long in a partition.
    public TableGuarantees withSqlLines(CapstanClient viewer, Request request) {
        ReadOptions nearest =
                ReadOptions.at(Consistency.EVENTUAL).withDeadline(Duration.ofSeconds(1));
        return new TableGuarantees(
                card + SqlTableNames.cardLines(viewer, request.table(), nearest), levels);
    }

    /// The [#LEVELS], with the table's own bound if it has one.
    public static List<Consistency> levels(TableEntry table) {
        Consistency own = table.policy().consistency();
        return LEVELS.stream()
                .map(level -> level.getClass() == own.getClass() ? own : level)
                .toList();
    }

    public static Guarantees guarantees(TableEntry table) {
        return RequestRefusedException.unlessValid(Protocols.REGISTRY.guarantees(table.policy()));
    }

    /// Whether a row keeps concurrent writes, as siblings or merged, and so has no single version.
    public static boolean keepsConcurrentWrites(TableEntry table) {
        return table.policy()
                .quorum()
                .filter(quorum -> quorum.conflict() != ConflictRule.LWW)
                .isPresent();
    }

    static String refusal(TableEntry table, Consistency level) {
        return switch (guarantees(table).checkLevel(table.name(), level)) {
            case LevelCheck.Allowed _ -> "";
            case LevelCheck.Unsupported(String reason) -> reason;
            case LevelCheck.BelowFloor(String reason) -> reason;
        };
    }

    private static int replicasNeeded(Guarantees table, Consistency level) {
        TablePolicy policy = table.policy();
        if (policy.has(Trait.REQUEST_QUORUMS))
            return new QuorumSizes(policy).readQuorum(level, ReplicaCount.AS_TABLE);
        return policy.replicas()
                - (level.equals(Consistency.LINEARIZABLE)
                        ? table.writeFaultTolerance()
                        : table.readFaultTolerance());
    }

    private static String inPartition(Guarantees table, Consistency level) {
        TablePolicy policy = table.policy();
        if (policy.has(Trait.EPOCHS) && level.equals(Consistency.LINEARIZABLE))
            return "Only the side with a majority of the system group answers. The other refuses.";
        int needed = replicasNeeded(table, level);
        String side =
                policy.quorum().filter(its -> its.readQuorum().isLocal()).isPresent()
                        ? "Any side with a majority of its region's replicas answers"
                        : needed == 1
                                ? "Any side with a replica answers"
                                : "Only a side with "
                                        + needed
                                        + " of "
                                        + policy.replicas()
                                        + " replicas answers";
        boolean isRaised = new QuorumSizes(policy).readsLinearizably(level);
        return side
                + switch (isRaised ? Consistency.LINEARIZABLE : level) {
                    case Consistency.Linearizable _ -> ". The other refuses.";
                    case Consistency.Bounded(Duration bound) ->
                            ", but refuses after "
                                    + Durations.format(bound)
                                    + " if the other side may have accepted writes.";
                    case Consistency.Causal _ ->
                            ", if it can prove that it has all that the session depends on.";
                    case Consistency.ReadYourWrites _ ->
                            ", unless it lacks a write of the session.";
                    case Consistency.MonotonicReads _ ->
                            ", unless the session has read something newer.";
                    case Consistency.Eventual _ -> ", however old its rows are.";
                };
    }

    private static Map<String, String> changes(TablePolicy policy, Consistency level) {
        Map<String, String> changes = new TreeMap<>(Map.of("consistency", level.toString()));
        if (!policy.floor().map(level::isAtLeast).orElse(true))
            changes.put("consistency_floor", "none");
        return Protocols.REGISTRY.alter(policy, changes) instanceof PolicyCheck.Accepted
                ? changes
                : Map.of();
    }

    private static Map<String, String> options(Guarantees guarantees, Consistency level) {
        TablePolicy policy = guarantees.policy();
        Map<String, String> options = new TreeMap<>(PolicyOptions.toOptions(policy));
        options.put("consistency", level.toString());
        if (policy.floor().filter(level::isAtLeast).isEmpty()) options.remove("consistency_floor");
        if (Protocols.REGISTRY.parse(options) instanceof PolicyCheck.Refused) {
            options.keySet().retainAll(PolicyOptions.toOptions(TablePolicy.DEFAULT).keySet());
            options.put("replication", TablePolicy.DEFAULT.replication());
        }
        return withoutDefaults(options);
    }

    private static Map<String, String> withoutDefaults(Map<String, String> options) {
        PolicyCheck complete = Protocols.REGISTRY.parse(options);
        Map<String, String> needed = new TreeMap<>(options);
        options.forEach((name, value) -> {
            needed.remove(name);
            if (name.equals("consistency") || !Protocols.REGISTRY.parse(needed).equals(complete))
                needed.put(name, value);
        });
        return needed;
    }
}
