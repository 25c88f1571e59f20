package io.capstan.kernel.actor;

import io.capstan.core.Invariant;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.SnapshotChunk;
import java.time.Duration;

/// The effects that an actor can request. Calls only buffer; the host carries them out after the
/// turn. Each effect waits only for what it names: [#sendWhenDurable] for its ticket,
/// [#answerQuery] for its position. [#send] and [#reply] wait for nothing.
public interface Outbox<M extends Message> {
    /// Appends a record to the node's log. Tickets rise and are never reused;
    /// [ActorInput.RecordsDurable] covers all tickets up to its own.
    long persist(LogRecord record);

    void send(ActorAddress to, M message);

    /// Sends the message once the ticket is durable; for votes and acknowledgements. A crash before
    /// that drops the message.
    void sendWhenDurable(long ticket, ActorAddress to, M message);

    /// Applies the command to the state machine and answers the request that waits for it, if one
    /// waits here. Positions rise by one. The replica makes sure that the entry at `at` is durable
    /// here. For an entry without a command (no-op, configuration) use [#skip]. `holders` names the
    /// replicas that held the entry by then, as far as this replica knows.
    void apply(Position at, long term, HybridTime stamp, Command command, ReplicaEvidence holders);

    /// Advances the applied position past an entry without a command.
    void skip(Position at, long term, HybridTime stamp);

    /// Advances the applied position past a configuration entry. The descriptor becomes part of the
    /// shard's state at `at`.
    void applyConfiguration(
            Position at,
            long term,
            HybridTime stamp,
            io.capstan.core.shard.ShardDescriptor descriptor);

    /// Like [#applyConfiguration], for a step of a split or merge. Only the outboxes of replicas
    /// with a log of their own need it.
    default void applyShardChange(Position at, long term, HybridTime stamp, ShardChange change) {
        throw Invariant.violation("%s cannot apply %s", this, change);
    }

    /// The host answers the query with this id from the state at or after `notBefore`, and attaches
    /// `evidence` to the answer.
    void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence);

    /// Answers a request without the state machine: refused, redirected, unknown, or an
    /// administrative operation completed. The answer goes to the request's origin.
    void reply(RequestId id, NodeOutcome outcome);

    /// Sends a request from this actor to any shard. The answer arrives as
    /// [ActorInput.CallAnswered].
    void call(Request request);

    /// Reads from the replica's own log or state. The result arrives as [ActorInput.FetchCompleted]
    /// with the returned ticket.
    long fetch(FetchRequest what);

    /// Installs the next chunk of a snapshot. After the last chunk the host makes the new state
    /// durable, restarts the log after it, and sends [ActorInput.EntriesApplied]. After every other
    /// chunk it sends [ActorInput.RecordsDurable] with the returned ticket, once the chunk would
    /// survive a crash or can be requested again.
    long installChunk(SnapshotChunk chunk);

    /// Every member holds these mutations. The host may delete whatever only serves members that
    /// lack them, and may delete tombstones among them once they are old enough.
    void markStable(VectorClock everywhere);

    /// The host may forget which rows these mutations wrote, although a member may still lack them.
    /// That member will compare rows instead.
    void forgetWrittenKeys(VectorClock mutations);

    /// (Re)starts the named timer.
    void schedule(Timer timer, Duration after);

    void cancel(Timer timer);

    void publish(ActorEvent event);
}
