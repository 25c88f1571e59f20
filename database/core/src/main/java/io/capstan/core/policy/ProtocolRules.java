package io.capstan.core.policy;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// What a replication protocol declares about its tables: their options, their traits and their
/// guarantees. All methods are pure functions. `database/design/adding-a-protocol.md` has the
/// steps.
public interface ProtocolRules {
    /// The value of the option `replication`.
    String name();

    /// The options that it has beside those of all tables.
    List<ProtocolOption> options();

    default int defaultReplicas() {
        return TablePolicy.DEFAULT.replicas();
    }

    /// Reads its options, and throws [OptionValues#refusal] if they are impossible. Parsing the
    /// options of the result must give the same result.
    ProtocolSettings parse(OptionValues given, int replicas);

    /// Throws [OptionValues#refusal] if its options contradict others of the policy. Unsupported
    /// levels, and what the traits rule out, are refused for it.
    default void check(TablePolicy policy, OptionValues given) {}

    Guarantees guarantees(TablePolicy policy);

    default CardText card(Guarantees guarantees) {
        return CardText.ofLog(guarantees);
    }

    /// Which replicas answer a read at a supported level, in words.
    default String readers(Consistency level) {
        return LevelReplicas.describeLog(level);
    }

    /// Whether the replicas on these nodes can choose a leader and acknowledge writes.
    default boolean serves(TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        return shard.hasMajority(up);
    }

    /// Whether the replicas on these nodes can add and remove members.
    default boolean canChangeMembers(
            TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        return serves(policy, shard, up);
    }

    /// Whether the replica may become the leader, by the shard's row under `epoch/`.
    default boolean mayLead(ReplicaId replica, Bytes epochRow) {
        return true;
    }

    /// Whether the newest log among enough replicas has every acknowledged write. If not, `capstan
    /// recover` always warns that the latest writes may be lost.
    default boolean keepsWritesInNewestLog() {
        return false;
    }

    /// Why a table cannot get from one valid policy to the other; empty if it can. Changes of fixed
    /// options and of traits are refused for it.
    default Optional<PolicyCheck.Refused> refusalToAlter(TablePolicy from, TablePolicy to) {
        return Optional.empty();
    }
}
