package io.capstan.replication.primarybackup;

import static io.capstan.replication.primarybackup.PrimaryBackupOptions.ACK;
import static io.capstan.replication.primarybackup.PrimaryBackupOptions.MIN_IN_SYNC;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.OptionValues;
import io.capstan.core.policy.ProtocolOption;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.policy.ProtocolSettings;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The options, traits and guarantees of `replication=primary_backup`.
final class PrimaryBackupRules implements ProtocolRules {
    static final PrimaryBackupRules INSTANCE = new PrimaryBackupRules();

    private static final List<Consistency> LEVELS_WITH_LOSS =
            List.of(
                    new Consistency.Bounded(Duration.ZERO),
                    Consistency.CAUSAL,
                    Consistency.READ_YOUR_WRITES,
                    Consistency.MONOTONIC_READS,
                    Consistency.EVENTUAL);

    private PrimaryBackupRules() {}

    @Override
    public String name() {
        return "primary_backup";
    }

    @Override
    public List<ProtocolOption> options() {
        return List.of(
                new ProtocolOption(
                        ACK,
                        "WHEN",
                        "When primary_backup acknowledges a write: sync (all replicas in sync hold"
                                + " it), semi_sync (the primary and one backup) or async (the"
                                + " primary). Only sync never loses a write in a failover (default:"
                                + " sync)."),
                new ProtocolOption(
                        MIN_IN_SYNC,
                        "N",
                        "With fewer replicas in sync, primary_backup refuses writes (default: 2)."));
    }

    /// `min_in_sync` is stored only if it was given, so that the default follows `replicas`.
    @Override
    public ProtocolSettings parse(OptionValues given, int replicas) {
        String ack = given.oneOf(ACK, "sync", List.of("sync", "semi_sync", "async"));
        int least =
                given.number(
                        MIN_IN_SYNC, PrimaryBackupOptions.defaultMinInSync(replicas), 1, replicas);
        if (ack.equals("semi_sync") && replicas == 1)
            throw given.refusal(
                    "ack=semi_sync waits for a backup, and replicas=1 has none", "ack=async");
        if (least == replicas && replicas > 1)
            given.note(
                    "min_in_sync="
                            + least
                            + " refuses writes while any replica is down; min_in_sync="
                            + (least - 1)
                            + " tolerates one");
        Map<String, String> options = new TreeMap<>();
        options.put(ACK, ack);
        if (given.value(MIN_IN_SYNC).isPresent()) options.put(MIN_IN_SYNC, Integer.toString(least));
        boolean sync = ack.equals("sync");
        return new ProtocolSettings(
                traits(sync), options, sync ? Consistency.LINEARIZABLE : Consistency.CAUSAL);
    }

    private static EnumSet<Trait> traits(boolean sync) {
        EnumSet<Trait> traits = Trait.ofConsensusLog();
        traits.add(Trait.EPOCHS);
        if (sync) return traits;
        traits.remove(Trait.TRANSACTIONS);
        traits.remove(Trait.SPLITS);
        traits.add(Trait.LOSSY_FAILOVER);
        return traits;
    }

    @Override
    public Guarantees guarantees(TablePolicy policy) {
        PrimaryBackupOptions options = PrimaryBackupOptions.of(policy);
        int least = options.minInSync();
        int down = policy.replicas() - least;
        return switch (options.ack()) {
            case SYNC -> Guarantees.ofLog(this, policy, least, down);
            case SEMI_SYNC ->
                    Guarantees.ofLog(this, policy, Math.min(2, least), down, LEVELS_WITH_LOSS);
            case ASYNC -> Guarantees.ofLog(this, policy, 1, down, LEVELS_WITH_LOSS);
        };
    }

    @Override
    public CardText card(Guarantees guarantees) {
        return new PrimaryBackupCard(guarantees).text();
    }

    /// A primary continues without the silent replicas that a change removes.
    @Override
    public boolean canChangeMembers(
            TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        return workingVoters(shard, up) > 0;
    }

    /// Assumes that the replicas on these nodes are in sync; one that is not reports itself as
    /// catching up.
    @Override
    public boolean serves(TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        int least = PrimaryBackupOptions.of(policy).minInSync();
        return workingVoters(shard, up) >= Math.min(least, shard.configuration().voters().size());
    }

    private static long workingVoters(ShardDescriptor shard, Predicate<NodeId> up) {
        return shard.members().stream()
                .filter(member -> shard.configuration().isVoter(member.replica()))
                .map(Member::node)
                .distinct()
                .filter(up)
                .count();
    }

    @Override
    public boolean mayLead(ReplicaId replica, Bytes epochRow) {
        return EpochRow.decode(epochRow).inSync().contains(replica);
    }
}
