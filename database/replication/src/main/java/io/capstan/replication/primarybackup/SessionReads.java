package io.capstan.replication.primarybackup;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.request.EpochPositions;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import io.capstan.core.request.Request;
import io.capstan.replication.log.Leader;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serves the reads that rest on a session token, in a table that can lose writes. The token has
/// the last index that the session has seen in each epoch ([EpochPositions]).
///
/// Invariant: a session that has seen a lost entry gets no answer from a state without it. So a
/// read may wait only if all that its session has seen is stable. Any other one is answered or
/// refused at once, because the log could lose its end meanwhile; the router asks again.
final class SessionReads {
    private enum Verdict {
        INCLUDED,
        UNKNOWN,
        LOST
    }

    private final PrimaryBackupReplica replica;
    private final PrimaryBackupState state;

    SessionReads(PrimaryBackupReplica replica, PrimaryBackupState state) {
        this.replica = replica;
        this.state = state;
    }

    static boolean concerns(Request request) {
        return (request.operation() instanceof Query.Get
                        || request.operation() instanceof Query.Program
                        || request.operation() instanceof Query.Scan)
                && switch (request.level()) {
                    case Consistency.Causal _,
                            Consistency.ReadYourWrites _,
                            Consistency.MonotonicReads _ ->
                            true;
                    case Consistency.Linearizable _,
                            Consistency.Bounded _,
                            Consistency.Eventual _ ->
                            false;
                };
    }

    void read(Request request) {
        boolean newest =
                state.role instanceof Leader leader
                        && state.commit >= leader.firstIndex
                        && leader.lease.holds(state.now);
        long index = newest ? state.commit : state.submitted;
        ReadPosition seen = request.token().positions().get(state.shard());
        Verdict verdict = verdict(seen, state.log.termAt(index), index);
        if (verdict == Verdict.LOST || (verdict == Verdict.UNKNOWN && newest))
            refuseAsLost(request);
        else if (verdict == Verdict.INCLUDED && (newest || isProven(request, seen)))
            replica.reads.serve(request.id(), index, evidence(newest));
        else if (isStable(seen)) replica.reads.query(request);
        else if (state.role instanceof Leader || state.leader().isNone()) refuseAsUnproven(request);
        else state.redirect(request.id());
    }

    /// A primary has no lease when it wakes up, nor ever again after a transfer that has failed.
    private boolean isStable(@Nullable ReadPosition seen) {
        return replica.stable() > 0
                && verdict(seen, state.term(), replica.stable()) == Verdict.INCLUDED;
    }

    /// Whether the log up to `index`, which is of the epoch `here`, has all that was seen.
    private Verdict verdict(@Nullable ReadPosition seen, long here, long index) {
        if (seen == null) return Verdict.INCLUDED;
        Verdict verdict = Verdict.INCLUDED;
        for (Map.Entry<Long, Long> entry :
                EpochPositions.indexByEpoch(seen.position()).entrySet()) {
            long epoch = entry.getKey();
            if (epoch < here && state.row.endsEpoch() >= here) {
                if (state.row.hasLost(epoch, entry.getValue())) return Verdict.LOST;
            } else if (epoch != here || entry.getValue() > index) {
                verdict = Verdict.UNKNOWN;
            }
        }
        return verdict;
    }

    /// A position proves only what the session did in this shard, and since the token last dropped
    /// one. The token's time proves the rest.
    private boolean isProven(Request request, @Nullable ReadPosition seen) {
        SessionToken token = request.token();
        if (token.isNone() || !token.seen().isAfter(replica.reads.closed())) return true;
        boolean needsOthers =
                request.level() instanceof Consistency.Causal && token.positions().size() > 1;
        return seen != null && !needsOthers && seen.time().isAfter(token.dropped());
    }

    private ReplicaEvidence evidence(boolean newest) {
        return newest
                ? replica.readEvidence.byLease()
                : replica.readEvidence.byLocalState(replica.reads.closed());
    }

    private void refuseAsLost(Request request) {
        state.mark(PrimaryBackupMark.SESSION_TOLD_OF_LOSS);
        state.refuse(
                request.id(),
                ErrorCode.HISTORY_LOST,
                "this session has seen writes to shard "
                        + state.shard()
                        + " that a failover has lost, as ack="
                        + state.table.ack()
                        + " allows; start a new session, and check its latest writes");
    }

    private void refuseAsUnproven(Request request) {
        state.refuse(
                request.id(),
                ErrorCode.LEVEL_UNPROVEN,
                "the replica of shard "
                        + state.shard()
                        + " at "
                        + state.node
                        + " cannot prove "
                        + request.level()
                        + " until a primary is confirmed. Retry, or read with consistency=eventual");
    }
}
