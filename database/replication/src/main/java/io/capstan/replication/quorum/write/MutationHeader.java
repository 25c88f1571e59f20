package io.capstan.replication.quorum.write;

import io.capstan.core.id.RequestId;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import java.util.Optional;

/// What all row versions of one write have in common, as in [RowVersion]: its number, its
/// timestamps, the request and the expiry ([HybridTime#ZERO]: never).
public record MutationHeader(
        Dot dot,
        HybridTime stamp,
        RequestId requestId,
        HybridTime coordinatorTime,
        HybridTime expiry) {
    /// The version that the write gives one row, for a client that had seen `past` of it.
    public RowVersion version(Mutation mutation, VectorClock past) {
        return switch (mutation) {
            case Mutation.Put put ->
                    new RowVersion(
                            dot,
                            stamp,
                            requestId,
                            coordinatorTime,
                            past,
                            Optional.of(put.value()),
                            expiryOf(put));
            case Mutation.Delete _ ->
                    new RowVersion(
                            dot,
                            stamp,
                            requestId,
                            coordinatorTime,
                            past,
                            Optional.empty(),
                            HybridTime.ZERO);
        };
    }

    /// A put's own expiry never equals that of the table, so that [RowVersion#ownExpiry] finds it.
    private HybridTime expiryOf(Mutation.Put put) {
        if (!put.expires()) return expiry;
        HybridTime own = put.expiry().resolve(coordinatorTime);
        return own.equals(expiry) ? own.next() : own;
    }
}
