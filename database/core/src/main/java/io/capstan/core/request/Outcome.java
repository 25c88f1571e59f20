package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.time.HybridTime;

/// The outcome of a request. `Done` was carried out. `Refused` and `Redirected` certainly had no
/// effect. `Unknown` may or may not have had one, since the network can lose the answer; a retry
/// with the same id finds out.
public sealed interface Outcome {
    /// The request was carried out. `shard` and `reached` name the state that answered: the entry's
    /// index for a command, the applied index for a query, or the mutations seen if there is no
    /// log. `stamp` is the command's time, or the newest version among the rows. `evidence` tells
    /// which replicas support the answer.
    record Done(
            Result result,
            ShardId shard,
            ReadPosition position,
            HybridTime stamp,
            ReplicaEvidence evidence)
            implements Outcome, NodeOutcome {
        /// An outcome without evidence.
        public Done(Result result, ShardId shard, ReadPosition reached, HybridTime stamp) {
            this(result, shard, reached, stamp, ReplicaEvidence.NONE);
        }

        /// @deprecated use [#position]
        @Deprecated
        public ReadPosition reached() {
            return position;
        }

        /// @deprecated use [#withEvidence]
        @Deprecated
        public Done with(ReplicaEvidence known) {
            return withEvidence(known);
        }

        public Done withEvidence(ReplicaEvidence known) {
            return new Done(result, shard, position, stamp, known);
        }

        @Internal
        public Done withPosition(ReadPosition other) {
            return new Done(result, shard, other, stamp, evidence);
        }

        public Done withResult(Result other) {
            return new Done(other, shard, position, stamp, evidence);
        }
    }

    /// The request certainly had no effect. The message says what happened, to what, and what to
    /// do.
    record Refused(ErrorCode code, String message) implements Outcome {}

    /// The request certainly had no effect here. `leader` can carry it out ([NodeId#NONE] if it is
    /// not known); the shard has the given `epoch`.
    record Redirected(ShardId shard, NodeId leader, long epoch) implements Outcome, NodeOutcome {}

    /// The request may or may not take effect, until it expires.
    record Unknown(String reason) implements Outcome, NodeOutcome {}
}
