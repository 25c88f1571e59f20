package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.quorum.ReplicaCount;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// What one side of a partition must have, so that its nodes are certain to serve a request: so
/// many `replicas` of each of the table's shards, if `isLocal` also a majority of those in the
/// asked node's region, and the `others`.
@Internal
public record Requirement(int replicas, boolean isLocal, List<Dependency> others) {
    /// Another table that a request uses.
    public enum Dependency {
        SYSTEM_GROUP("the system group", true),
        SYSTEM_GROUP_COPY("the system group", false),
        SQL_CATALOG("the database's catalog", true),
        SQL_CATALOG_COPY("the database's catalog", false),
        REGISTERS("the table's Paxos registers", true),
        BATCH_LOG("the batch log", false),
        COORDINATORS("the table of coordinators", true);

        private final String noun;
        private final boolean needsMajority;

        Dependency(String noun, boolean needsMajority) {
            this.noun = noun;
            this.needsMajority = needsMajority;
        }

        /// Otherwise one replica is enough.
        public boolean needsMajority() {
            return needsMajority;
        }
    }

    public Requirement {
        others = others.stream().distinct().sorted().toList();
    }

    public static Requirement of(int replicas) {
        return new Requirement(replicas, false, List.of());
    }

    public static Requirement ofWrites(Guarantees table) {
        TablePolicy policy = table.policy();
        Requirement working = of(policy.replicas() - table.writeFaultTolerance());
        if (policy.has(Trait.EPOCHS)) return working.and(Dependency.SYSTEM_GROUP);
        if (policy.has(Trait.ONE_ORDER)) return working;
        return working.and(
                new Requirement(
                        table.writeQuorum(),
                        new QuorumSizes(policy).writesLocally(ReplicaCount.AS_TABLE),
                        List.of()));
    }

    /// For replicas that can prove the level by themselves.
    static Requirement ofReads(Guarantees table, Consistency level) {
        if (level instanceof Consistency.Linearizable) return ofWrites(table);
        if (table.policy().has(Trait.ONE_ORDER)) return of(table.readQuorum());
        QuorumSizes sizes = new QuorumSizes(table.policy());
        return new Requirement(
                sizes.readQuorum(level, ReplicaCount.AS_TABLE),
                sizes.readsLocally(ReplicaCount.AS_TABLE),
                List.of());
    }

    public Requirement and(Dependency other) {
        return and(new Requirement(0, false, List.of(other)));
    }

    Requirement and(Requirement other) {
        return new Requirement(
                Math.max(replicas, other.replicas),
                isLocal || other.isLocal,
                Stream.concat(others.stream(), other.others.stream()).toList());
    }

    /// In words, for a table with `all` replicas.
    public String describe(int all) {
        List<String> parts = new ArrayList<>();
        if (replicas > (isLocal ? 1 : 0))
            parts.add(all == 1 ? "the one copy" : replicas + " of " + all + " replicas");
        if (isLocal) parts.add("a majority of the region's replicas");
        for (Dependency other : others)
            parts.add((other.needsMajority ? "a majority of " : "a replica of ") + other.noun);
        return parts.isEmpty() ? "any node" : String.join(" and ", parts);
    }
}
