package io.capstan.kernel.actor;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.log.FetchResult;
import java.util.List;

/// Everything that an actor can receive.
public sealed interface ActorInput<M extends Message> {
    record MessageReceived<M extends Message>(ActorAddress from, M message)
            implements ActorInput<M> {}

    /// A request for this shard. The host keeps a query until [Outbox#answerQuery] and a command
    /// until [Outbox#apply], or either until [Outbox#reply].
    record RequestReceived<M extends Message>(Request request) implements ActorInput<M> {}

    /// The answer to an [Outbox#call] of this actor.
    record CallAnswered<M extends Message>(RequestId id, NodeOutcome outcome)
            implements ActorInput<M> {}

    record TimerFired<M extends Message>(Timer timer) implements ActorInput<M> {}

    /// All records with a ticket up to this one are durable.
    record RecordsDurable<M extends Message>(long ticket) implements ActorInput<M> {}

    /// The state machine has applied everything up to this position. Also reports that a snapshot
    /// has been installed. `results` are those of the commands since the last report, in order.
    record EntriesApplied<M extends Message>(Position upTo, List<CommandResult> results)
            implements ActorInput<M> {
        /// A report without commands.
        public EntriesApplied(Position upTo) {
            this(upTo, List.of());
        }
    }

    record FetchCompleted<M extends Message>(long ticket, FetchResult answer)
            implements ActorInput<M> {}

    record PeerLivenessChanged<M extends Message>(NodeId node, Liveness liveness)
            implements ActorInput<M> {}

    /// The system group has changed this shard's descriptor. Only for protocols whose members the
    /// system group decides.
    record DescriptorChanged<M extends Message>(ShardDescriptor descriptor)
            implements ActorInput<M> {}

    /// The change of the table's policy has reached another stage. A replica of a table that was
    /// ever altered also gets this when it starts, before any request or message.
    record PolicyChanged<M extends Message>(PolicyChange change) implements ActorInput<M> {}

    /// The shard's epoch row in the system group, which may be new to the replica
    /// ([ActorEvent.EpochProposed]). A replica whose shard has one also gets this when it starts.
    record EpochChanged<M extends Message>(Bytes row) implements ActorInput<M> {}

    record PressureChanged<M extends Message>(ResourcePressure pressure) implements ActorInput<M> {}
}
