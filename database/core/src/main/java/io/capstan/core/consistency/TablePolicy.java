package io.capstan.core.consistency;

import io.capstan.core.Invariant;
import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// The policy of a table: its replication protocol, how many copies it has, how its keys are
/// partitioned, and how recent its answers are.
///
/// - `replication`: the protocol's name.
/// - `replicas`: voters per shard, at least 1.
/// - `shards`: how many shards the table has when it is created, at least 1.
/// - `versionAge`: how long old versions of a row stay readable. In a leaderless table: how old a
///   write may be when it arrives; tombstones are kept for twice as long.
/// - `consistency`: the level of requests that name none.
/// - `floor`: the weakest level that a request may ask for; empty if any level is allowed.
/// - `quorum`: the options of `replication=quorum`; present only there.
/// - `commitWait`: writes wait out the clocks' error, so their timestamps follow real time.
public record TablePolicy(
        String replication,
        int replicas,
        int shards,
        Partitioning partitioning,
        Duration versionAge,
        Consistency consistency,
        Optional<Consistency> floor,
        Optional<QuorumPolicy> quorum,
        boolean commitWait) {
    /// Three replicas with Raft, twelve hash shards, old versions for ten minutes.
    public static final TablePolicy DEFAULT =
            new TablePolicy(
                    "raft",
                    3,
                    12,
                    Partitioning.HASH,
                    Duration.ofMinutes(10),
                    Consistency.LINEARIZABLE,
                    Optional.empty());

    /// The policy of a table that replicates by a log.
    public TablePolicy(
            String replication,
            int replicas,
            int shards,
            Partitioning partitioning,
            Duration versionAge,
            Consistency consistency,
            Optional<Consistency> floor) {
        this(
                replication,
                replicas,
                shards,
                partitioning,
                versionAge,
                consistency,
                floor,
                Optional.empty());
    }

    /// A policy without commit wait.
    public TablePolicy(
            String replication,
            int replicas,
            int shards,
            Partitioning partitioning,
            Duration versionAge,
            Consistency consistency,
            Optional<Consistency> floor,
            Optional<QuorumPolicy> quorum) {
        this(
                replication,
                replicas,
                shards,
                partitioning,
                versionAge,
                consistency,
                floor,
                quorum,
                false);
    }

    public TablePolicy {
        Invariant.check(replicas > 0, "%s replicas of %s shards", replicas, shards);
        Invariant.check(shards > 0, "%s shards of %s replicas", shards, replicas);
        Invariant.check(!versionAge.isNegative(), "versions stay %s", versionAge);
    }

    /// @deprecated use [#withConsistency]
    @Deprecated
    public TablePolicy with(Consistency usual) {
        return withConsistency(usual);
    }

    /// The same policy with another default level.
    public TablePolicy withConsistency(Consistency usual) {
        return new TablePolicy(
                replication,
                replicas,
                shards,
                partitioning,
                versionAge,
                usual,
                floor,
                quorum,
                commitWait);
    }

    public TablePolicy withCommitWait(boolean waits) {
        return new TablePolicy(
                replication,
                replicas,
                shards,
                partitioning,
                versionAge,
                consistency,
                floor,
                quorum,
                waits);
    }

    /// Leaves out what is not set, as in the golden files of earlier releases.
    @Override
    public String toString() {
        return String.format(
                        Locale.ROOT,
                        "TablePolicy[replication=%s, replicas=%s, shards=%s, partitioning=%s, versionAge=%s, consistency=%s, floor=%s, quorum=%s",
                        replication,
                        replicas,
                        shards,
                        partitioning,
                        versionAge,
                        consistency,
                        floor,
                        quorum)
                + (commitWait ? ", commitWait=true" : "")
                + "]";
    }
}
