package io.capstan.replication.raft;

import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.TermMessage;
import java.time.Duration;

/// One call of an outbox, as a value.
sealed interface OutboxCall {
    record Persist(long ticket, LogRecord record) implements OutboxCall {}

    /// `ticket`: 0 if the message is sent immediately.
    record Send(long ticket, ActorAddress to, TermMessage message) implements OutboxCall {}

    record Apply(long index, long term, HybridTime stamp, Command command, ReplicaEvidence holders)
            implements OutboxCall {}

    record Skip(long index, long term, HybridTime stamp) implements OutboxCall {}

    record Adopt(long index, long term, HybridTime stamp, ShardDescriptor descriptor)
            implements OutboxCall {}

    record Serve(RequestId id, long notBefore, ReplicaEvidence evidence) implements OutboxCall {}

    record Reply(RequestId id, NodeOutcome outcome) implements OutboxCall {}

    record Call(Request request) implements OutboxCall {}

    record Fetch(long ticket, FetchRequest what) implements OutboxCall {}

    record Install(long ticket, SnapshotChunk chunk) implements OutboxCall {}

    record Schedule(Timer timer, Duration after) implements OutboxCall {}

    record Cancel(Timer timer) implements OutboxCall {}

    record Publish(ActorEvent fact) implements OutboxCall {}
}
