package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import java.util.Optional;

/// The next value of a register, without the mutation number and the ballot under which it is
/// proposed.
///
/// - `requestId`, `coordinatorTime`: the request that wrote the value, and the ballot under which
///   it did. Both stay as long as the value does.
/// - `value`: empty if the row does not exist.
record ProposedValue(
        RequestId requestId,
        HybridTime coordinatorTime,
        Optional<Bytes> value,
        ResultCache resultCache,
        HybridTime expiry) {
    ProposedValue(
            RequestId requestId,
            HybridTime coordinatorTime,
            Optional<Bytes> value,
            ResultCache resultCache) {
        this(requestId, coordinatorTime, value, resultCache, HybridTime.ZERO);
    }

    /// The current value again, or its deletion if it has expired by this ballot. Once that is
    /// chosen, no proposer with a slower clock finds the value again.
    static ProposedValue of(RowVersion version, HybridTime ballot) {
        if (version.isExpiredAt(ballot))
            return new ProposedValue(
                    version.requestId(), ballot, Optional.empty(), ResultCache.of(version));
        return new ProposedValue(
                version.requestId(),
                version.coordinatorTime(),
                version.value(),
                ResultCache.of(version),
                version.expiry());
    }

    ProposedValue withResults(ResultCache next) {
        return new ProposedValue(requestId, coordinatorTime, value, next, expiry);
    }

    RowVersion toVersion(Dot dot, HybridTime ballot) {
        return new RowVersion(
                dot,
                ballot,
                requestId,
                coordinatorTime,
                VectorClock.EMPTY,
                value,
                expiry,
                resultCache.encode());
    }
}
