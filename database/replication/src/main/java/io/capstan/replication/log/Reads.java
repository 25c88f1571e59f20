package io.capstan.replication.log;

import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import java.util.List;

/// Serves reads without adding to the log, each at the level that it asks for.
///
/// - Linearizable, at the leader: immediately under its lease, otherwise after a heartbeat round
///   ([ReadIndex]); at any other replica: after asking the leader for an index
///   ([ForwardedReadIndex]).
/// - Bounded, causal, session levels: at any replica that can prove the level by its position or
///   its closed timestamp. Otherwise the leader must be asked, and it treats the read as
///   linearizable.
/// - Eventual: here, immediately.
/// - A digest: here, once its time is closed here ([DigestReads]).
/// - A read that names its time: see [TimestampReads].
///
/// The position in a session token proves what the session itself did in this shard. It proves
/// causality only if the session knows no other shard: a value that it read elsewhere may depend on
/// somebody else's write here, which only the token's time covers.
///
/// Invariant: a read waits at most [#timeoutNanos] or until its expiry, and is then refused (reads
/// can always be refused safely); at most `maxPendingReads` wait.
public final class Reads {
    /// A pending read. It arrived at `sinceNanos`. Its session has seen the state at index `seen`,
    /// and must not see an older one (0: no requirement).
    record PendingRead(RequestId id, HybridTime expiry, long sinceNanos, long seen) {}

    private final LogState state;
    private final ReadEvidence readEvidence;
    private final ClosedTimestamp closed = new ClosedTimestamp();
    private final ReadIndex readIndex;
    private final ForwardedReadIndex forwardedReadIndex;
    private final DigestReads digests;
    private final TimestampReads timestampReads;
    private boolean timerSet;

    public Reads(LogReplica<?> replica, LogState state) {
        this.state = state;
        readEvidence = replica.readEvidence;
        readIndex = new ReadIndex(replica, state, this);
        forwardedReadIndex = new ForwardedReadIndex(replica, state, this);
        digests = new DigestReads(state, this);
        timestampReads = new TimestampReads(replica, state, this);
    }

    ReadIndex readIndex() {
        return readIndex;
    }

    ForwardedReadIndex forwardedReadIndex() {
        return forwardedReadIndex;
    }

    public int pending() {
        return readIndex.pending()
                + forwardedReadIndex.pending()
                + digests.pending()
                + timestampReads.pending();
    }

    /// The closed timestamp of this replica: it has every write up to then.
    public HybridTime closed() {
        return closed.usable();
    }

    /// The leader, which may be this replica, has closed `stamp`: no entry after `index` gets a
    /// timestamp at or below it.
    public void closed(HybridTime stamp, long index) {
        closed.offer(stamp, index, state.applied);
        digests.answerClosed();
    }

    public void query(Request request) {
        if (request.operation() instanceof Query.Digest digest) {
            digests.read(request, digest);
            return;
        }
        if (state.uninitialized) {
            state.redirect(request.id());
            return;
        }
        if (request.operation() instanceof TransactionQuery.Read read) {
            timestampReads.read(request, read);
            return;
        }
        // Only the leader knows the locks, and a follower hears of a commit as late as the next
        // heartbeat.
        boolean needsLeader =
                request.operation() instanceof TransactionQuery
                        || (request.operation().isLongPoll()
                                && request.level() instanceof Consistency.Linearizable);
        if (needsLeader && !(state.role instanceof Leader)) {
            state.redirect(request.id());
            return;
        }
        switch (request.level()) {
            case Consistency.Linearizable l -> linearizable(request);
            case Consistency.Bounded bounded -> {
                long floor = state.now.wall().latestMillis() - bounded.staleness().toMillis();
                serveIfProven(
                        request, false, closed.covers(HybridTime.ofMillis(Math.max(floor, 0))));
            }
            case Consistency.Causal c -> {
                boolean onlyHere = request.token().positions().size() == 1;
                serveIfProven(request, onlyHere && hasPosition(request), hasTime(request));
            }
            case Consistency.ReadYourWrites r ->
                    serveIfProven(request, hasPosition(request), hasTime(request));
            case Consistency.MonotonicReads m ->
                    serveIfProven(request, hasPosition(request), hasTime(request));
            case Consistency.Eventual e -> {
                state.mark(LogMark.READ_EVENTUAL);
                serve(request.id(), 0, readEvidence.byLocalState(closed()));
            }
        }
    }

    boolean allowsCall(Leader leader, Query query, long applied) {
        return query instanceof TransactionQuery.Read read
                ? timestampReads.allowsCall(leader, read, applied)
                : readIndex.canServeByLease(leader) && state.commit <= applied;
    }

    /// Whether the token has a position in this shard, and that position is applied here.
    private boolean hasPosition(Request request) {
        ReadPosition reached = request.token().positions().get(shard());
        return reached != null
                && BoundsVersion.unmark(reached).position() instanceof Position.LogIndex(long index)
                && index <= state.applied;
    }

    /// The index that a read at a session level must include.
    private long seen(Request request) {
        return switch (request.level()) {
            case Consistency.Causal _, Consistency.ReadYourWrites _, Consistency.MonotonicReads _ ->
                    positionOf(request.token());
            case Consistency.Linearizable _, Consistency.Bounded _, Consistency.Eventual _ -> 0;
        };
    }

    private long positionOf(SessionToken token) {
        ReadPosition reached = token.positions().get(shard());
        return reached != null
                        && BoundsVersion.unmark(reached).position()
                                instanceof Position.LogIndex(long index)
                ? index
                : 0;
    }

    /// Whether everything up to the token's time is applied here.
    private boolean hasTime(Request request) {
        return request.token().isNone() || closed.covers(request.token().seen());
    }

    public ShardId shard() {
        return state.configurations.descriptor().shard();
    }

    private void serveIfProven(Request request, boolean position, boolean time) {
        if (position || time) {
            state.mark(position ? LogMark.READ_BY_POSITION : LogMark.READ_BY_CLOSED_TIMESTAMP);
            serve(request.id(), state.applied, readEvidence.byLocalState(closed()));
        } else if (state.role instanceof Leader) {
            linearizable(request);
        } else if (state.leader().isNone()) {
            state.mark(LogMark.READ_UNPROVEN);
            state.refuse(request.id(), ErrorCode.LEVEL_UNPROVEN, unproven(request));
        } else {
            state.mark(LogMark.READ_REDIRECTED);
            state.redirect(request.id());
        }
    }

    private String unproven(Request request) {
        return "the replica of shard "
                + shard()
                + " at "
                + state.node
                + " cannot prove "
                + request.level()
                + ", and knows of no leader that could. Retry, or read with consistency=eventual";
    }

    /// Serves the read at an index that covers everything acknowledged. If the session has seen a
    /// later index, what it saw is lost: the read is refused, because the answer would silently be
    /// older.
    public void serve(RequestId id, long seen, long index, ReplicaEvidence evidence) {
        if (seen <= index) {
            serve(id, index, evidence);
            return;
        }
        state.refuse(
                id,
                ErrorCode.HISTORY_LOST,
                "the session has seen index "
                        + seen
                        + " of shard "
                        + shard()
                        + ", and the committed log ends at "
                        + index
                        + "; start a new session");
    }

    public void serve(RequestId id, long index, ReplicaEvidence evidence) {
        state.out.answerQuery(id, new Position.LogIndex(index), evidence);
    }

    private void linearizable(Request request) {
        if (isFull()) {
            refuseAsFull(request.id());
            return;
        }
        long seen = seen(request);
        if (state.role instanceof Leader leader && readIndex.canServeByLease(leader)) {
            state.count(LogMark.READ_BY_LEASE);
            serve(request.id(), seen, state.commit, readEvidence.byLease());
            return;
        }
        awaitIndex(new PendingRead(request.id(), request.tag().expiry(), state.nanos(), seen));
    }

    public boolean isFull() {
        return pending() >= state.options.maxPendingReads();
    }

    public void refuseAsFull(RequestId id) {
        state.refuse(
                id,
                ErrorCode.OVERLOADED,
                "shard " + shard() + " has " + pending() + " reads waiting; retry later");
    }

    private void awaitIndex(PendingRead read) {
        if (state.role instanceof Leader leader)
            readIndex.read(leader, new ReadIndex.LocalRead(read));
        else forwardedReadIndex.read(read);
    }

    /// The leader has changed. Reads that waited for the old one start again.
    public void leaderChanged() {
        timestampReads.leaderChanged();
        List<PendingRead> open = readIndex.takePending();
        open.addAll(forwardedReadIndex.takePending());
        for (PendingRead read : open) awaitIndex(read);
    }

    public void applied() {
        closed.applied(state.applied);
        forwardedReadIndex.applied();
        timestampReads.serveComplete();
        digests.answerClosed();
    }

    /// Schedules the timer for pending reads, unless it is already set.
    public void scheduleTimer() {
        if (timerSet) return;
        timerSet = true;
        state.schedule(LogState.READS, 2 * state.options.heartbeatInterval().toNanos());
    }

    public void timerFired() {
        timerSet = false;
        forwardedReadIndex.timerFired();
        digests.timerFired();
        timestampReads.timerFired();
        if (forwardedReadIndex.pending() + digests.pending() + timestampReads.pending() > 0)
            scheduleTimer();
    }

    public long timeoutNanos() {
        return 4 * state.electionTimeoutNanos;
    }

    /// Whether the read has waited too long.
    boolean hasExpired(PendingRead read) {
        boolean late = state.nanos() - read.sinceNanos() > timeoutNanos();
        return late || state.now.hybrid().isAfter(read.expiry());
    }

    /// Refuses the read if it has waited too long; returns whether it did.
    boolean refuseIfExpired(PendingRead read) {
        if (!hasExpired(read)) return false;
        state.mark(LogMark.READ_EXPIRED);
        ReplicaId leader = state.leader();
        state.refuse(
                read.id(),
                leader.isNone() ? ErrorCode.NO_LEADER : ErrorCode.NO_QUORUM,
                "shard "
                        + shard()
                        + " could not confirm a linearizable read at "
                        + state.node
                        + (leader.isNone()
                                ? ": no leader is known"
                                : ": no " + state.quorumName() + " answered " + leader)
                        + ". Retry, or read with consistency=eventual");
        return true;
    }
}
