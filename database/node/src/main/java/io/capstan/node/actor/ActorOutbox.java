package io.capstan.node.actor;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.wire.Codec;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorEvent;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.SnapshotChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effects that one actor has requested in the current turn, by kind, in order. The lists are
/// cleared and reused every turn.
///
/// Timers are the exception: they are set at once, because nothing outside can see a timer before
/// the turn is over.
public final class ActorOutbox<M extends Message> implements Outbox<M> {
    public record PersistRecord(long ticket, LogRecord record) {}

    /// `ticket` 0: the message waits for nothing. `body`: null until it is encoded.
    public record SendMessage<M extends Message>(
            long ticket, ActorAddress to, M message, @Nullable Bytes body) {
        SendMessage(long ticket, ActorAddress to, M message) {
            this(ticket, to, message, null);
        }

        SendMessage<M> encoded(Codec<M> codec) {
            return new SendMessage<>(ticket, to, message, codec.encode(message));
        }
    }

    public record AnswerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {}

    public record Reply(RequestId id, NodeOutcome outcome) {}

    public record Fetch(long ticket, FetchRequest what) {}

    public record InstallChunk(long ticket, SnapshotChunk chunk) {}

    /// A step of the state machine: what is applied at one index of the log.
    public sealed interface Step {
        long index();

        long term();

        HybridTime stamp();

        record Apply(
                long index, long term, HybridTime stamp, Command command, ReplicaEvidence holders)
                implements Step {}

        record Skip(long index, long term, HybridTime stamp) implements Step {}

        record ChangeShard(long index, long term, HybridTime stamp, ShardChange change)
                implements Step {}

        record ApplyConfiguration(
                long index, long term, HybridTime stamp, ShardDescriptor descriptor)
                implements Step {}
    }

    public final List<PersistRecord> persists = new ArrayList<>();
    public final List<SendMessage<M>> sends = new ArrayList<>();
    public final List<Step> steps = new ArrayList<>();
    public final List<AnswerQuery> queryAnswers = new ArrayList<>();
    public final List<Reply> replies = new ArrayList<>();
    public final List<Request> calls = new ArrayList<>();
    public final List<Fetch> fetches = new ArrayList<>();
    public final List<InstallChunk> installs = new ArrayList<>();
    public final List<ActorEvent> facts = new ArrayList<>();
    public VectorClock stableMutations = VectorClock.EMPTY;
    public VectorClock forgottenKeys = VectorClock.EMPTY;

    private final ActorAddress owner;
    final Stripe stripe;
    private final Timers timers;
    private long nowNanos;

    public ActorOutbox(ActorAddress owner, Stripes stripes, Timers timers) {
        this.owner = owner;
        stripe = stripes.of(owner.shard());
        this.timers = timers;
    }

    /// The turn's monotonic time, to which timer delays are added.
    void at(long monotonicNanos) {
        nowNanos = monotonicNanos;
    }

    /// Clears all requested effects: after they were carried out, or because the actor broke.
    public void clear() {
        persists.clear();
        sends.clear();
        steps.clear();
        queryAnswers.clear();
        replies.clear();
        calls.clear();
        fetches.clear();
        installs.clear();
        facts.clear();
        stableMutations = VectorClock.EMPTY;
        forgottenKeys = VectorClock.EMPTY;
    }

    @Override
    public long persist(LogRecord record) {
        long ticket = stripe.nextTicket();
        persists.add(new PersistRecord(ticket, record));
        return ticket;
    }

    @Override
    public void send(ActorAddress to, M message) {
        sends.add(new SendMessage<>(0, to, message));
    }

    @Override
    public void sendWhenDurable(long ticket, ActorAddress to, M message) {
        sends.add(new SendMessage<>(ticket, to, message));
    }

    @Override
    public void apply(
            Position at, long term, HybridTime stamp, Command command, ReplicaEvidence holders) {
        steps.add(new Step.Apply(at.index(), term, stamp, command, holders));
    }

    @Override
    public void skip(Position at, long term, HybridTime stamp) {
        steps.add(new Step.Skip(at.index(), term, stamp));
    }

    @Override
    public void applyConfiguration(
            Position at, long term, HybridTime stamp, ShardDescriptor descriptor) {
        steps.add(new Step.ApplyConfiguration(at.index(), term, stamp, descriptor));
    }

    @Override
    public void applyShardChange(Position at, long term, HybridTime stamp, ShardChange change) {
        steps.add(new Step.ChangeShard(at.index(), term, stamp, change));
    }

    @Override
    public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {
        queryAnswers.add(new AnswerQuery(id, notBefore, evidence));
    }

    @Override
    public void reply(RequestId id, NodeOutcome outcome) {
        replies.add(new Reply(id, outcome));
    }

    @Override
    public void call(Request request) {
        calls.add(request);
    }

    @Override
    public long fetch(FetchRequest what) {
        long ticket = stripe.nextTicket();
        fetches.add(new Fetch(ticket, what));
        return ticket;
    }

    @Override
    public long installChunk(SnapshotChunk chunk) {
        long ticket = stripe.nextTicket();
        installs.add(new InstallChunk(ticket, chunk));
        return ticket;
    }

    @Override
    public void markStable(VectorClock everywhere) {
        stableMutations = stableMutations.merge(everywhere);
    }

    @Override
    public void forgetWrittenKeys(VectorClock mutations) {
        forgottenKeys = forgottenKeys.merge(mutations);
    }

    @Override
    public void schedule(Timer timer, Duration after) {
        long atNanos = nowNanos + after.toNanos();
        stripe.onHost(() -> timers.schedule(owner, timer, atNanos));
    }

    @Override
    public void cancel(Timer timer) {
        stripe.onHost(() -> timers.cancel(owner, timer));
    }

    @Override
    public void publish(ActorEvent event) {
        facts.add(event);
    }
}
