package io.capstan.replication.raft;

import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.SnapshotChunk;
import io.capstan.replication.log.TermMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Records the calls of an actor, in order.
final class RecordingOutbox implements Outbox<TermMessage> {
    private final List<OutboxCall> effects = new ArrayList<>();
    private long tickets;

    List<OutboxCall> take() {
        List<OutboxCall> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    private long ticket() {
        return ++tickets;
    }

    @Override
    public long persist(LogRecord record) {
        long ticket = ticket();
        effects.add(new OutboxCall.Persist(ticket, record));
        return ticket;
    }

    @Override
    public void send(ActorAddress to, TermMessage message) {
        effects.add(new OutboxCall.Send(0, to, message));
    }

    @Override
    public void sendWhenDurable(long ticket, ActorAddress to, TermMessage message) {
        effects.add(new OutboxCall.Send(ticket, to, message));
    }

    @Override
    public void apply(
            Position at, long term, HybridTime stamp, Command command, ReplicaEvidence holders) {
        effects.add(new OutboxCall.Apply(index(at), term, stamp, command, holders));
    }

    @Override
    public void skip(Position at, long term, HybridTime stamp) {
        effects.add(new OutboxCall.Skip(index(at), term, stamp));
    }

    @Override
    public void applyConfiguration(
            Position at, long term, HybridTime stamp, ShardDescriptor descriptor) {
        effects.add(new OutboxCall.Adopt(index(at), term, stamp, descriptor));
    }

    @Override
    public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {
        effects.add(new OutboxCall.Serve(id, index(notBefore), evidence));
    }

    @Override
    public void reply(RequestId id, NodeOutcome outcome) {
        effects.add(new OutboxCall.Reply(id, outcome));
    }

    @Override
    public void call(Request request) {
        effects.add(new OutboxCall.Call(request));
    }

    @Override
    public long fetch(FetchRequest what) {
        long ticket = ticket();
        effects.add(new OutboxCall.Fetch(ticket, what));
        return ticket;
    }

    @Override
    public long installChunk(SnapshotChunk chunk) {
        long ticket = ticket();
        effects.add(new OutboxCall.Install(ticket, chunk));
        return ticket;
    }

    @Override
    public void markStable(VectorClock everywhere) {}

    @Override
    public void forgetWrittenKeys(VectorClock everywhere) {}

    @Override
    public void schedule(Timer timer, Duration after) {
        effects.add(new OutboxCall.Schedule(timer, after));
    }

    @Override
    public void cancel(Timer timer) {
        effects.add(new OutboxCall.Cancel(timer));
    }

    @Override
    public void publish(ActorEvent fact) {
        effects.add(new OutboxCall.Publish(fact));
    }

    private static long index(Position at) {
        return at.index();
    }
}
