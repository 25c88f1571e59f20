package io.capstan.replication.quorum.read;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.Optional;

/// Decides whether to refuse a read before it begins, and explains a read that failed after every
/// replica was asked.
final class ReadRefusals {
    private static final long RETRY_AFTER_MILLIS = 50;

    private final QuorumState state;

    ReadRefusals(QuorumState state) {
        this.state = state;
    }

    /// The reason to refuse this read; empty if it can begin. `open`: how many reads are pending
    /// here.
    Optional<Refusal> check(Request request, int open) {
        int needed = state.sizes.readQuorum(request.level(), request.replicaCount());
        if (open >= state.options.maxPendingReads())
            return refused(
                    ErrorCode.OVERLOADED,
                    open + " reads are waiting at " + state.node + "; retry later");
        if (isUnsupported(request.level()))
            return refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "this table was not created with consistency=linearizable; read with"
                            + " consistency=causal, or use a table that was");
        if (needed > state.replicas())
            return refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "the read asks for "
                            + needed
                            + " replicas and the row has "
                            + state.replicas()
                            + "; ask for at most "
                            + state.replicas());
        Optional<Refusal> notLocal = state.localQuorums.refusal(request);
        if (notLocal.isPresent() || state.hasLiveQuorum(needed)) return notLocal;
        state.mark(QuorumMark.REFUSED_TOO_FEW_ALIVE);
        return refused(
                ErrorCode.NO_QUORUM,
                needs(needed)
                        + " replicas to answer: "
                        + state.describeLiveness()
                        + advice(request, needed));
    }

    /// No linearizable read can name fewer replicas than the table does.
    private String advice(Request request, int needed) {
        boolean isLeast =
                state.sizes.readsLinearizably(request.level())
                        && needed == state.sizes.readQuorum(request.level(), ReplicaCount.ONE);
        return ". Retry, or "
                + (isLeast ? "read with consistency=eventual" : "ask for fewer replicas");
    }

    /// Whether the table does not support the level. The client's node may not know the table yet,
    /// so the replica checks, too.
    private boolean isUnsupported(Consistency level) {
        return level instanceof Consistency.Linearizable && !state.sizes.supportsLinearizable();
    }

    private String needs(int needed) {
        return "shard " + state.shard() + " needs " + needed + " of " + state.replicas();
    }

    Refusal tooManyLongReads() {
        return Refusal.withRetryAfter(
                new Refusal(
                        ErrorCode.OVERLOADED,
                        "too many long reads wait at " + state.node + " for other replicas"),
                RETRY_AFTER_MILLIS);
    }

    /// No replica holds what the session has seen.
    Refusal lost() {
        return new Refusal(
                ErrorCode.HISTORY_LOST,
                "the session has seen a write in shard "
                        + state.shard()
                        + " that none of its "
                        + state.replicas()
                        + " replicas holds any more; start a new session");
    }

    /// Enough replicas answered, but they do not prove the level.
    Refusal unproven(PendingRead reading) {
        return new Refusal(
                ErrorCode.LEVEL_UNPROVEN,
                reading.answers.size()
                        + " of "
                        + state.replicas()
                        + " replicas of "
                        + state.shard()
                        + " answered, and they cannot prove "
                        + reading.request.level()
                        + ": "
                        + state.describeLiveness()
                        + ". Retry, or read with consistency=eventual");
    }

    /// Too few replicas answered, or agreed, before the deadline.
    Refusal expired(PendingRead reading) {
        String needs =
                state.localQuorums.applyTo(reading.request) && reading.needed == 1
                        ? "shard " + state.shard() + " needs " + state.localQuorums.describe()
                        : needs(reading.needed) + " replicas";
        return new Refusal(
                ErrorCode.NO_QUORUM,
                needs
                        + " to answer and agree, and "
                        + reading.answers.size()
                        + " did: "
                        + state.describeLiveness()
                        + advice(reading.request, reading.needed));
    }
}
