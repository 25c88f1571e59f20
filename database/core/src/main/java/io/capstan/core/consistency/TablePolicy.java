package io.capstan.core.consistency;

import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.compat.ProtocolText;
import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/// The policy of a table: its replication protocol, how many copies it has, how its keys are
/// partitioned, and how recent its answers are.
///
/// - `replication`: the protocol's name. Protocols other than `raft` and `quorum` also keep their
///   [own options][#protocolOptions] in this component. [#toBuilder] and the `with` methods
///   preserve them; a policy that is constructed from the name alone has their defaults.
/// - `replicas`: voters per shard, at least 1.
/// - `shards`: how many shards the table has when it is created, at least 1.
/// - `versionAge`: how long old versions of a row stay readable. In a leaderless table: how old a
///   write may be when it arrives; tombstones are kept for twice as long.
/// - `consistency`: the level of requests that name none.
/// - `floor`: the weakest level that a request may ask for; empty if any level is allowed.
/// - `quorum`: the options of `replication=quorum`; present wherever concurrent writes are merged.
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

    /// With [#keepsPrefixes], which needs [Partitioning#RANGE].
    public TablePolicy(
            String replication,
            int replicas,
            int shards,
            Partitioning partitioning,
            Duration versionAge,
            Consistency consistency,
            Optional<Consistency> floor,
            Optional<QuorumPolicy> quorum,
            boolean commitWait,
            boolean keepsPrefixes) {
        this(
                keepsPrefixes ? ProtocolText.withPrefixMark(replication) : replication,
                replicas,
                shards,
                partitioning,
                versionAge,
                consistency,
                floor,
                quorum,
                commitWait);
    }

    public TablePolicy {
        Invariant.check(replicas > 0, "%s replicas of %s shards", replicas, shards);
        Invariant.check(shards > 0, "%s shards of %s replicas", shards, replicas);
        Invariant.check(!versionAge.isNegative(), "versions stay %s", versionAge);
    }

    /// Whether it has `partitioning=prefix`. That is a range table which begins with equal shards,
    /// and never divides the keys that share their first eight bytes.
    public boolean keepsPrefixes() {
        return partitioning == Partitioning.RANGE && ProtocolText.hasPrefixMark(replication);
    }

    /// The value of the option `partitioning`.
    @Internal
    public String partitioningOption() {
        return keepsPrefixes() ? "prefix" : partitioning.name().toLowerCase(Locale.ROOT);
    }

    /// The protocol's name.
    @Override
    public String replication() {
        return ProtocolText.name(protocolText());
    }

    /// The options that the protocol declares, such as `ack`. Empty for durable `raft` tables and
    /// `quorum`.
    public SortedMap<String, String> protocolOptions() {
        return ProtocolText.options(protocolText());
    }

    /// The protocol with its traits and options, for codecs (decision 29).
    @Internal
    public String protocolText() {
        return keepsPrefixes() ? ProtocolText.withoutPrefixMark(replication) : replication;
    }

    /// Whether the policy lists its protocol's traits and options, which needs cluster version 9.
    @Internal
    public boolean describesProtocol() {
        return !ProtocolText.isName(protocolText());
    }

    @Internal
    public boolean has(Trait trait) {
        if (describesProtocol()) return ProtocolText.has(protocolText(), trait);
        return switch (trait) {
            case ONE_ORDER, LEADER, LEADER_TRANSFER, LEADER_CHANGES_MEMBERS, TRANSACTIONS, SPLITS ->
                    quorum.isEmpty();
            case REQUEST_QUORUMS -> quorum.isPresent();
            case LINEARIZABLE ->
                    supportsConditions() || consistency instanceof Consistency.Linearizable;
            case EPOCHS, LOSSY_FAILOVER, BYZANTINE, IN_MEMORY -> false;
        };
    }

    /// The option that a refusal names if the table lacks a trait, such as `replication=quorum`.
    @Internal
    public String decisiveOption() {
        return has(Trait.IN_MEMORY) ? "durability=memory" : "replication=" + replication();
    }

    /// Whether its protocol can run shard programs.
    @Internal
    public boolean runsPrograms() {
        return has(Trait.TRANSACTIONS) || has(Trait.IN_MEMORY);
    }

    /// Whether writes may have conditions.
    @Internal
    public boolean supportsConditions() {
        return quorum.isEmpty() || quorum.get().conditional();
    }

    /// The same policy with another protocol. No option may contain a semicolon.
    @Internal
    public TablePolicy withProtocol(String name, Set<Trait> traits, Map<String, String> options) {
        return withProtocolText(ProtocolText.of(name, traits, options), quorum);
    }

    @Internal
    public TablePolicy withProtocolText(String text, Optional<QuorumPolicy> merging) {
        Builder copy = toBuilder().quorum(merging);
        copy.protocolText = text;
        return copy.build();
    }

    /// @deprecated use [#withConsistency]
    @Deprecated
    public TablePolicy with(Consistency usual) {
        return withConsistency(usual);
    }

    /// The same policy with another default level.
    public TablePolicy withConsistency(Consistency usual) {
        return toBuilder().consistency(usual).build();
    }

    public TablePolicy withCommitWait(boolean waits) {
        return toBuilder().commitWait(waits).build();
    }

    /// Begins a copy that keeps every option that is not set anew, also those without a component.
    public Builder toBuilder() {
        return new Builder(this);
    }

    /// A copy of a policy with some changes. The node checks whether they fit together.
    public static final class Builder {
        private final TablePolicy original;
        private String protocolText;
        private int replicas;
        private int shards;
        private Duration versionAge;
        private Consistency consistency;
        private Optional<Consistency> floor;
        private Optional<QuorumPolicy> quorum;
        private boolean commitWait;

        private Builder(TablePolicy original) {
            this.original = original;
            protocolText = original.protocolText();
            replicas = original.replicas;
            shards = original.shards;
            versionAge = original.versionAge;
            consistency = original.consistency;
            floor = original.floor;
            quorum = original.quorum;
            commitWait = original.commitWait;
        }

        public Builder replicas(int replicas) {
            this.replicas = replicas;
            return this;
        }

        public Builder shards(int shards) {
            this.shards = shards;
            return this;
        }

        public Builder versionAge(Duration versionAge) {
            this.versionAge = versionAge;
            return this;
        }

        public Builder consistency(Consistency consistency) {
            this.consistency = consistency;
            return this;
        }

        public Builder floor(Optional<Consistency> floor) {
            this.floor = floor;
            return this;
        }

        public Builder quorum(Optional<QuorumPolicy> quorum) {
            this.quorum = quorum;
            return this;
        }

        public Builder commitWait(boolean commitWait) {
            this.commitWait = commitWait;
            return this;
        }

        public TablePolicy build() {
            return new TablePolicy(
                    protocolText,
                    replicas,
                    shards,
                    original.partitioning,
                    versionAge,
                    consistency,
                    floor,
                    quorum,
                    commitWait,
                    original.keepsPrefixes());
        }
    }

    /// Leaves out what is not set, as in the golden files of earlier releases.
    @Override
    public String toString() {
        return String.format(
                        Locale.ROOT,
                        "TablePolicy[replication=%s, replicas=%s, shards=%s, partitioning=%s, versionAge=%s, consistency=%s, floor=%s, quorum=%s",
                        protocolText(),
                        replicas,
                        shards,
                        partitioning,
                        versionAge,
                        consistency,
                        floor,
                        quorum)
                + (commitWait ? ", commitWait=true" : "")
                + (keepsPrefixes() ? ", keepsPrefixes=true" : "")
                + "]";
    }
}
