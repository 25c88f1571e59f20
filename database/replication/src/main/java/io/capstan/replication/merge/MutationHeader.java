package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// What all row versions of one write have in common, as in [RowVersion]: its number, its
/// timestamps, the request and the expiry ([HybridTime#ZERO]: never).
public record MutationHeader(
        Dot dot,
        HybridTime stamp,
        RequestId requestId,
        HybridTime coordinatorTime,
        HybridTime expiry) {
    /// For a request that a replica has numbered at this time, in a table with this `ttl`.
    public static MutationHeader of(Dot dot, RequestTag tag, HybridTime now, Duration ttl) {
        HybridTime stamp = tag.startTime().equals(HybridTime.ZERO) ? now : tag.startTime();
        HybridTime expiry = ttl.isZero() ? HybridTime.ZERO : now.plusMillis(ttl.toMillis());
        return new MutationHeader(dot, stamp, tag.id(), now, expiry);
    }

    /// The versions that the request writes where the last writer wins; if it has several for one
    /// key, the last one counts.
    public List<VersionedRow> rows(Command.ConditionalWrite operation) {
        LinkedHashMap<Bytes, VersionedRow> rows = new LinkedHashMap<>();
        for (Mutation mutation : operation.mutations())
            rows.put(
                    mutation.key(),
                    new VersionedRow(mutation.key(), version(mutation, VectorClock.EMPTY)));
        return new ArrayList<>(rows.values());
    }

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
        // So a copy gives a row no expiry in a table with a ttl.
        if (put.expiry().equals(new Expiry.At(HybridTime.MAX))) return HybridTime.ZERO;
        HybridTime own = put.expiry().resolve(coordinatorTime);
        return own.equals(expiry) ? own.next() : own;
    }
}
