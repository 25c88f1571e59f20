package io.capstan.replication.quorum;

import io.capstan.core.id.RequestId;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.quorum.message.QuorumMessage;
import java.time.Duration;

/// An outbox that ignores the calls that these tests do not need.
interface NoOpOutbox extends Outbox<QuorumMessage> {
    @Override
    default void applyConfiguration(
            Position at, long term, HybridTime stamp, ShardDescriptor shard) {}

    @Override
    default void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {}

    @Override
    default void call(Request request) {}

    @Override
    default long installChunk(SnapshotChunk chunk) {
        return 0;
    }

    @Override
    default void markStable(VectorClock everywhere) {}

    @Override
    default void forgetWrittenKeys(VectorClock mutations) {}

    @Override
    default void schedule(Timer timer, Duration after) {}

    @Override
    default void cancel(Timer timer) {}

    @Override
    default void publish(ActorEvent fact) {}
}
