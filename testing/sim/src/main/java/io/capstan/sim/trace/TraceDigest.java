package io.capstan.sim.trace;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.Position;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.log.FetchResult;

/// Short digests of events that are the same in every JVM: none of them uses the identity hash code
/// of an object, such as that of an enum constant.
public final class TraceDigest {
    private static final long PRIME = 0x9e3779b97f4a7c15L;

    private TraceDigest() {}

    public static long of(Bytes bytes) {
        long hash = bytes.length() * PRIME;
        int at = 0;
        for (; at + Long.BYTES <= bytes.length(); at += Long.BYTES)
            hash = combine(hash, bytes.longAt(at));
        long tail = 0;
        for (; at < bytes.length(); at++) tail = (tail << Byte.SIZE) | (bytes.at(at) & 0xff);
        return combine(hash, tail);
    }

    public static long combine(long hash, long next) {
        long mixed = (hash ^ next) * PRIME;
        return mixed ^ (mixed >>> 29);
    }

    /// For a received message only its type counts here, since its bytes were hashed with the
    /// frame.
    public static long of(ActorInput<?> input) {
        return switch (input) {
            case ActorInput.MessageReceived<?>(var from, var message) ->
                    combine(from.node().value(), of(message.getClass()));
            case ActorInput.RequestReceived<?>(var request) -> combine(1, of(request.id()));
            case ActorInput.CallAnswered<?>(var id, var outcome) -> combine(of(id), of(outcome));
            case ActorInput.TimerFired<?>(var timer) -> timer.toString().hashCode();
            case ActorInput.RecordsDurable<?>(long ticket) -> ticket;
            case ActorInput.EntriesApplied<?>(var upTo, var _) -> of(upTo);
            case ActorInput.FetchCompleted<?>(long ticket, var answer) ->
                    combine(ticket, of(answer));
            case ActorInput.PeerLivenessChanged<?>(var node, var liveness) ->
                    combine(node.value(), of(liveness));
            case ActorInput.DescriptorChanged<?>(var descriptor) ->
                    combine(descriptor.shard().value(), descriptor.epoch());
            case ActorInput.PolicyChanged<?>(var change) -> change.step();
            case ActorInput.EpochChanged<?>(var row) -> row.length();
            case ActorInput.PressureChanged<?>(var pressure) -> of(pressure);
        };
    }

    /// The number of an input's type.
    public static int kind(ActorInput<?> input) {
        return switch (input) {
            case ActorInput.MessageReceived<?> _ -> 1;
            case ActorInput.RequestReceived<?> _ -> 2;
            case ActorInput.CallAnswered<?> _ -> 3;
            case ActorInput.TimerFired<?> _ -> 4;
            case ActorInput.RecordsDurable<?> _ -> 5;
            case ActorInput.EntriesApplied<?> _ -> 6;
            case ActorInput.FetchCompleted<?> _ -> 7;
            case ActorInput.PeerLivenessChanged<?> _ -> 8;
            case ActorInput.DescriptorChanged<?> _ -> 9;
            case ActorInput.PressureChanged<?> _ -> 10;
            case ActorInput.PolicyChanged<?> _ -> 11;
            case ActorInput.EpochChanged<?> _ -> 12;
        };
    }

    public static long of(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Done done ->
                    combine(combine(1, of(done.position().position())), done.stamp().value());
            case Refusal refused -> combine(2, refused.code().number());
            case Outcome.Redirected to -> combine(3, to.leader().value());
            case Outcome.Unknown _ -> 4;
        };
    }

    private static long of(RequestId id) {
        return combine(id.client().value(), id.number());
    }

    private static long of(Position position) {
        return switch (position) {
            case Position.LogIndex(long value) -> value;
            case Position.CausalPast past -> past.seen().hashCode();
            case Position.SeenEvents(var seen) -> seen.toString().hashCode();
        };
    }

    private static long of(FetchResult answer) {
        return switch (answer) {
            case FetchResult.Entries(var entries) -> combine(1, entries.size());
            case FetchResult.Chunk(var chunk) ->
                    combine(combine(2, chunk.number()), of(chunk.data()));
            case FetchResult.Digest(long index, long digest) -> combine(combine(3, index), digest);
            case FetchResult.Rows(var rows, var more) -> combine(combine(5, rows.size()), of(more));
            case FetchResult.LiveRows(var rows, var more, var _) ->
                    combine(combine(7, rows.size()), of(more));
            case FetchResult.Mutations(var whole, var rows, var _) ->
                    combine(combine(6, whole.size()), rows.size());
            case FetchResult.RowWeights(var weights) -> combine(8, weights.size());
            case FetchResult.StoredChunks _ -> 9;
            case FetchResult.Missing _ -> 4;
        };
    }

    private static long of(Class<?> type) {
        return type.getName().hashCode();
    }

    private static long of(Liveness liveness) {
        return switch (liveness) {
            case ALIVE -> 1;
            case SUSPECTED -> 2;
            case DEAD -> 3;
        };
    }

    private static long of(ResourcePressure pressure) {
        long level =
                switch (pressure.level()) {
                    case NORMAL -> 1;
                    case STALLED -> 2;
                    case FULL -> 3;
                    case EXHAUSTED -> 4;
                };
        return switch (pressure.resource()) {
            case DISK -> level;
            case STORE -> 10 + level;
            case NETWORK -> 20 + level;
            case NODE -> 30 + level;
        };
    }
}
