package io.capstan.membership.liveness;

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
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.LogRecord;
import io.capstan.kernel.log.SnapshotChunk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// Records the effects of an actor that only sends messages, sets timers and publishes events;
/// every other effect fails the test.
final class RecordingOutbox<M extends Message> implements Outbox<M> {
    record SentMessage<M>(ActorAddress to, M message) {}

    final List<SentMessage<M>> sent = new ArrayList<>();
    final List<ActorEvent> facts = new ArrayList<>();
    final SortedMap<String, Duration> timers = new TreeMap<>();

    @Override
    public void send(ActorAddress to, M message) {
        sent.add(new SentMessage<>(to, message));
    }

    @Override
    public void markStable(VectorClock everywhere) {}

    @Override
    public void forgetWrittenKeys(VectorClock everywhere) {}

    @Override
    public void schedule(Timer timer, Duration after) {
        timers.put(timer.name(), after);
    }

    /// The delay with which the timer was last set.
    Duration delay(Timer timer) {
        return Objects.requireNonNull(timers.get(timer.name()), timer + " is not pending");
    }

    @Override
    public void publish(ActorEvent fact) {
        facts.add(fact);
    }

    @Override
    public void cancel(Timer timer) {
        timers.remove(timer.name());
    }

    @Override
    public long persist(LogRecord record) {
        throw unasked("persist");
    }

    @Override
    public void sendWhenDurable(long ticket, ActorAddress to, M message) {
        throw unasked("sendAfter");
    }

    @Override
    public void apply(
            Position at, long term, HybridTime stamp, Command command, ReplicaEvidence holders) {
        throw unasked("apply");
    }

    @Override
    public void skip(Position at, long term, HybridTime stamp) {
        throw unasked("skip");
    }

    @Override
    public void applyConfiguration(
            Position at, long term, HybridTime stamp, ShardDescriptor descriptor) {
        throw unasked("adopt");
    }

    @Override
    public void answerQuery(RequestId id, Position notBefore, ReplicaEvidence evidence) {
        throw unasked("serve");
    }

    @Override
    public void reply(RequestId id, NodeOutcome outcome) {
        throw unasked("reply");
    }

    @Override
    public void call(Request request) {
        throw unasked("call");
    }

    @Override
    public long fetch(FetchRequest what) {
        throw unasked("fetch");
    }

    @Override
    public long installChunk(SnapshotChunk chunk) {
        throw unasked("install");
    }

    private static AssertionError unasked(String effect) {
        return new AssertionError("the liveness layer must not use " + effect);
    }
}
