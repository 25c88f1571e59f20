package io.capstan.kernel.protocol;

import io.capstan.core.policy.ProtocolRules;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Replica;
import io.capstan.kernel.log.RecoveredState;
import io.capstan.kernel.trace.CoverageMark;
import java.util.List;
import java.util.function.Supplier;

/// A protocol by which the replicas of a shard agree. Each has its own package and is listed in
/// `node.Protocols`.
public interface ReplicationProtocol<M extends Message> {
    /// Its options, traits and guarantees.
    ProtocolRules rules();

    /// The name in the table policy, such as `raft`.
    default String name() {
        return rules().name();
    }

    Codec<M> codec();

    Replica<M> open(ReplicaContext context, RecoveredState recovered);

    GroupInvariants<M> groupInvariants();

    /// All coverage marks that a test campaign must reach.
    List<CoverageMark> marks();

    /// The policies that are tested, each as `key=value,key=value`. Tour, benchmarks and fault lab
    /// show the first. Only one that needs a certain number of replicas names it.
    default List<String> simulatedPolicies() {
        return List.of("");
    }

    /// Gives the options of one simulated table after the other.
    default Supplier<String> policyGenerator(Randomness run) {
        Randomness random = run.stream("policy");
        return () -> random.pick(simulatedPolicies());
    }

    /// Whether followers keep entries that arrive after a gap. The simulator then aims at that.
    default boolean acceptsOutOfOrder() {
        return false;
    }

    /// The faults, named as in `capstan sim --faults help`, that it does not claim to tolerate or
    /// that cannot happen to it, besides those that its traits rule out.
    default List<String> untoleratedFaults() {
        return List.of();
    }
}
