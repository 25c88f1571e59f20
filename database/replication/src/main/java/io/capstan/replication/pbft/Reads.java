package io.capstan.replication.pbft;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.replication.pbft.message.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Decides how a read is served. A read that must see all acknowledged writes is ordered like a
/// write. Others are answered from the replica's state, once it has reached the session's position.
///
/// The decision depends on the request alone: a backup prepares only reads that it wants ordered
/// too.
final class Reads {
    /// A digest of this replica's rows waits until the log has passed its time.
    private record WaitingDigest(RequestId id, HybridTime at, long sinceNanos) {}

    /// Further ones are refused.
    private static final int MAX_DIGESTS = 64;

    private final PbftState state;
    private final RequestPool pool;
    private final List<WaitingDigest> digests = new ArrayList<>();

    Reads(PbftState state, RequestPool pool) {
        this.state = state;
        this.pool = pool;
    }

    void query(Request request, Query query) {
        pool.forgetRead(request.id());
        if (!state.isInitialized()) {
            state.refuse(
                    request.id(),
                    ErrorCode.LEVEL_UNPROVEN,
                    "has no rows on " + state.node + " yet; retry");
            return;
        }
        switch (query) {
            case Query.Get _, Query.Scan _ ->
                    positionNeeded(request)
                            .ifPresentOrElse(
                                    index -> pool.answer(request.id(), index),
                                    () -> pool.addRead(request));
            case Query.Digest digest -> digest(request.id(), digest);
            case Query.Program _, Query.Slice _ ->
                    throw Invariant.violation("the node refuses that here");
            case FeedPoll _ -> throw Invariant.violation("the node answers polls itself");
            case TransactionQuery _ ->
                    state.refuse(
                            request.id(),
                            ErrorCode.NOT_TRANSACTIONAL,
                            "has replication=pbft, which has no transactions");
        }
    }

    /// Empty if only the log can prove the level. A position proves causality only if the session
    /// knows no other shard, where it may have read the effect of a write here.
    private Optional<Long> positionNeeded(Request request) {
        SessionToken token = request.token();
        return switch (request.level()) {
            case Consistency.Linearizable _, Consistency.Bounded _ -> Optional.empty();
            case Consistency.Causal _ ->
                    token.positions().size() > 1 || token.dropped().isAfter(HybridTime.ZERO)
                            ? Optional.empty()
                            : positionIn(token);
            case Consistency.ReadYourWrites _, Consistency.MonotonicReads _ -> positionIn(token);
            case Consistency.Eventual _ -> Optional.of(0L);
        };
    }

    private Optional<Long> positionIn(SessionToken token) {
        if (token.isNone()) return Optional.of(0L);
        ReadPosition reached = token.positions().get(state.shard);
        return reached != null
                        && BoundsVersion.unmark(reached).position()
                                instanceof Position.LogIndex(long index)
                ? Optional.of(index)
                : Optional.empty();
    }

    private void digest(RequestId id, Query.Digest digest) {
        if (!digest.replica().equals(state.self))
            state.refuse(
                    id,
                    ErrorCode.LEVEL_UNPROVEN,
                    "has no replica "
                            + digest.replica()
                            + " on "
                            + state.node
                            + "; look up its replicas again");
        else if (digests.size() >= MAX_DIGESTS)
            state.refuse(
                    id,
                    ErrorCode.OVERLOADED,
                    "computes " + MAX_DIGESTS + " digests already; retry later");
        else digests.add(new WaitingDigest(id, digest.at(), state.nanos()));
    }

    boolean needsLaterStamp() {
        return !digests.isEmpty();
    }

    void advance() {
        if (!digests.isEmpty()) digests.removeIf(this::finish);
    }

    private boolean finish(WaitingDigest digest) {
        Checkpoint committed = state.log.committed();
        if (!digest.at().isAfter(committed.stamp())) pool.answer(digest.id(), committed.index());
        else if (state.nanos() - digest.sinceNanos() <= 4 * state.timeoutNanos()) return false;
        else
            state.refuse(
                    digest.id(),
                    ErrorCode.LEVEL_UNPROVEN,
                    "has all writes on "
                            + state.node
                            + " only up to "
                            + committed.stamp()
                            + ", not up to "
                            + digest.at()
                            + "; retry, or ask for an earlier time");
        return true;
    }
}
