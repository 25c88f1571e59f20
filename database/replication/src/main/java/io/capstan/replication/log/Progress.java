package io.capstan.replication.log;

import io.capstan.core.Invariant;
import io.capstan.core.shard.Member;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.protocol.ReplicationOptions;
import org.jspecify.annotations.Nullable;

/// What the leader knows about one other member, and how it sends entries to it.
///
/// - `PROBE`: it is unknown where the logs meet: one append at a time.
/// - `REPLICATE`: appends are sent without waiting for acknowledgements, up to the limits in
///   flight.
/// - `SNAPSHOT`: the entries that the member lacks are compacted: a snapshot is being sent.
///
/// Invariants
/// 1. `match < next`; everything up to `match` is durable at the member and equal to the leader's
///    log.
/// 2. At most `maxInflightAppends` appends are in flight, and no append starts while
///    `maxInflightBytes` are.
///
/// Raft thesis 3.5 (nextIndex, matchIndex), 10.2.1 (pipelining).
public final class Progress {
    public enum Mode {
        PROBE,
        REPLICATE,
        SNAPSHOT
    }

    public final Member member;
    public final ActorAddress address;
    public final long id;
    private Mode mode = Mode.PROBE;
    private long match;
    private long next;

    /// A probe is in flight; any answer clears this.
    public boolean probing;

    /// The ticket of a fetch of entries for this member, 0 for none.
    public long fetching;

    /// The newest round that it answered, and when anything was last heard.
    public long answeredRound;

    public long heardNanos;

    /// The member has reported that its timer is stopped.
    public boolean quiesced;

    /// The snapshot that is being sent to it; null if there is none.
    @Nullable SnapshotStream stream;

    /// It has installed a snapshot, and is still further behind than the log usually reaches.
    public boolean catchesUp;

    private final long[] inflightLast;

    private final int[] inflightBytes;
    private final long[] inflightRound;
    private int inflightFirst;
    private int inflightCount;
    private long bytesUnderWay;

    public Progress(
            Member member,
            ActorAddress address,
            long next,
            long nowNanos,
            ReplicationOptions options) {
        this.member = member;
        this.address = address;
        this.id = member.replica().value();
        this.next = next;
        this.heardNanos = nowNanos;
        inflightLast = new long[options.maxInflightAppends()];
        inflightBytes = new int[options.maxInflightAppends()];
        inflightRound = new long[options.maxInflightAppends()];
    }

    public Mode mode() {
        return mode;
    }

    public long match() {
        return match;
    }

    public long next() {
        return next;
    }

    /// Whether another append may be sent now.
    public boolean maySend(ReplicationOptions options) {
        return switch (mode) {
            case PROBE -> !probing && fetching == 0;
            case REPLICATE -> !isFull(options) && fetching == 0;
            case SNAPSHOT -> false;
        };
    }

    public boolean isFull(ReplicationOptions options) {
        return inflightCount == inflightLast.length || bytesUnderWay >= options.maxInflightBytes();
    }

    /// An append up to `last` was sent, after the heartbeat of `round`.
    public void sent(long last, int bytes, long round) {
        switch (mode) {
            case PROBE -> probing = true;
            case REPLICATE -> {
                if (last < next) return;
                next = last + 1;
                int slot = (inflightFirst + inflightCount++) % inflightLast.length;
                inflightLast[slot] = last;
                inflightBytes[slot] = bytes;
                inflightRound[slot] = round;
                bytesUnderWay += bytes;
            }
            case SNAPSHOT -> Invariant.check(false, "an append to %s during its snapshot", member);
        }
    }

    /// Everything up to `index` is durable at the member. Returns whether that is new.
    public boolean acknowledge(long index) {
        while (inflightCount > 0 && inflightLast[inflightFirst] <= index) dropFirst();
        if (index <= match) return false;
        match = index;
        next = Math.max(next, index + 1);
        return true;
    }

    /// The member no longer knows that its log equals the leader's after `index`.
    public void forgetAfter(long index) {
        match = Math.min(match, index);
    }

    /// Whether an append that was sent before `round` has not arrived although the heartbeat of
    /// that round has.
    public boolean lost(long round, long received) {
        return inflightCount > 0
                && inflightRound[inflightFirst] < round
                && inflightLast[inflightFirst] > received;
    }

    public void becomeProbe(long newNext) {
        enter(Mode.PROBE);
        next = Math.max(newNext, match + 1);
    }

    public void becomeReplicate() {
        enter(Mode.REPLICATE);
        next = match + 1;
    }

    public void becomeSnapshot() {
        enter(Mode.SNAPSHOT);
    }

    private void enter(Mode newMode) {
        mode = newMode;
        probing = false;
        fetching = 0;
        inflightCount = 0;
        bytesUnderWay = 0;
    }

    private void dropFirst() {
        bytesUnderWay -= inflightBytes[inflightFirst];
        inflightFirst = (inflightFirst + 1) % inflightLast.length;
        inflightCount--;
    }

    public void checkInvariants() {
        Invariant.check(match < next, "match %s, next %s", match, next);
    }

    @Override
    public String toString() {
        String how =
                switch (mode) {
                    case PROBE -> "?";
                    case REPLICATE -> "";
                    case SNAPSHOT -> "…";
                };
        return member.replica() + ":" + match + how;
    }
}
