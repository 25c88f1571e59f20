package io.capstan.core.version;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import java.time.Duration;
import java.util.Optional;

/// One version of a row in a leaderless table.
///
/// - `dot`: the event number that the coordinator gave to the mutation.
/// - `stamp`, `requestId`: the time when the client started the request (by its own clock, and
///   after everything that its session has seen), and the request's id. A retry repeats both, so
///   the same request through another coordinator is the same write.
/// - `coordinatorTime`: the coordinator's hybrid time when it assigned the dot. A session that has
///   read the version has a later time.
/// - `past`: the versions of the row that the writer had seen; empty with last writer wins.
/// - `value`: empty for a deletion.
/// - `expiry`: the time from which the version counts as deleted; [HybridTime#ZERO] means never.
/// - `resultCache`: in a register (`conditional=on`), the requests that it has answered and their
///   results; with `conflict=crdt`, the state of a deleted row; else empty. In a register `stamp`
///   is the ballot at which the value was last accepted, and `coordinatorTime` the one at which it
///   was written.
public record RowVersion(
        Dot dot,
        HybridTime stamp,
        RequestId requestId,
        HybridTime coordinatorTime,
        VectorClock past,
        Optional<Bytes> value,
        HybridTime expiry,
        Bytes resultCache) {
    /// A version of a row that is not a register.
    public RowVersion(
            Dot dot,
            HybridTime stamp,
            RequestId writer,
            HybridTime assigned,
            VectorClock past,
            Optional<Bytes> value,
            HybridTime expiry) {
        this(dot, stamp, writer, assigned, past, value, expiry, Bytes.EMPTY);
    }

    public RowVersion {
        Invariant.check(
                value.isPresent() || expiry.equals(HybridTime.ZERO), "deletion %s expires", dot);
    }

    /// The version number that readers see; it changes only when the value changes.
    public HybridTime visibleTimestamp() {
        return resultCache.isEmpty() ? stamp : coordinatorTime;
    }

    /// Whether the version has a value at this time.
    public boolean isLive(HybridTime now) {
        return value.isPresent() && (expiry.equals(HybridTime.ZERO) || expiry.isAfter(now));
    }

    /// Whether both come from the same request, possibly through two coordinators.
    public boolean isSameWrite(RowVersion other) {
        return requestId.equals(other.requestId) && stamp.equals(other.stamp);
    }

    /// Whether this version wins in the last-writer-wins order: by stamp, then by request id. If
    /// one write has two dots, the smaller dot wins. The order is total, so every replica keeps the
    /// same version.
    public boolean wins(RowVersion other) {
        int byStamp = stamp.compareTo(other.stamp);
        if (byStamp != 0) return byStamp > 0;
        int byWriter = requestId.compareTo(other.requestId);
        return byWriter != 0 ? byWriter > 0 : dot.compareTo(other.dot) < 0;
    }

    /// The size of the value (0 for a deletion) and of the stored results, in bytes.
    public int weight() {
        return value.map(Bytes::length).orElse(0) + resultCache.length();
    }

    /// The expiry that the put named; [HybridTime#ZERO] if there is none, or only that of the
    /// table.
    public HybridTime ownExpiry(Duration tableTtl) {
        boolean isOfTable =
                !tableTtl.isZero()
                        && expiry.equals(coordinatorTime.plusMillis(tableTtl.toMillis()));
        return isOfTable ? HybridTime.ZERO : expiry;
    }

    /// Whether the version had a value and has lost it by this time.
    public boolean isExpiredAt(HybridTime time) {
        return value.isPresent() && !isLive(time);
    }
}
