package io.capstan.core.request;

import io.capstan.core.id.RequestId;
import io.capstan.core.time.HybridTime;

/// The data that makes retries safe: the request's id, the lowest number whose answer the client
/// still awaits, the time when the client started the request, and the time after which the command
/// must not take effect.
///
/// In tables with a log, a shard keeps a client's results from `lowestAwaited` on. A command whose
/// stamp in the log is after `expiry` is refused when it is applied, and its record is kept until
/// then. So a retry is safe until expiry and refused afterwards.
///
/// In leaderless tables, id and `begun` together identify the write and give its place in the
/// last-writer-wins order, so a retry through any coordinator is the same write. The client sets
/// `begun` from its own clock, after everything that its session has seen; with [HybridTime#ZERO]
/// the coordinator sets it.
///
/// In linearizable leaderless tables, a write counts only once `startTime` is `startTimeConfirmed`:
/// after starting the request, the client has learned the newest version of the rows
/// ([Result.NewestTimestamp]), and `startTime` is later than that version.
public record RequestTag(
        RequestId id,
        long lowestAwaited,
        HybridTime startTime,
        boolean startTimeConfirmed,
        HybridTime expiry) {
    /// A tag whose start time is not confirmed yet.
    public RequestTag(RequestId id, long lowestAwaited, HybridTime begun, HybridTime expiry) {
        this(id, lowestAwaited, begun, false, expiry);
    }

    /// @deprecated use [#startTime]
    @Deprecated
    public HybridTime begun() {
        return startTime;
    }

    /// @deprecated use [#startTimeConfirmed]
    @Deprecated
    public boolean settled() {
        return startTimeConfirmed;
    }

    /// A tag without a start time.
    public RequestTag(RequestId id, long lowestAwaited, HybridTime expiry) {
        this(id, lowestAwaited, HybridTime.ZERO, expiry);
    }
}
