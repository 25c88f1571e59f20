package io.capstan.node.feed;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.storage.shard.PreparedPart;
import io.capstan.storage.shard.PreparedParts;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The time up to which a replica with a log has every change that its shard will ever have.
///
/// 1. Timestamps rise along the log, so no entry is missing up to that of the last applied one.
/// 2. An idle shard gets further by a *proof*: a read of no rows at a time, which the protocol
///    answers only once no leader can give an entry that time. It also exposes a deposed leader.
/// 3. A prepared write will get the time of its commit, which may lie before later entries, but not
///    before its own.
final class ResolvedTime {
    private static final long PROOF_TIMEOUT_MILLIS = 2_000;
    private static final RowsToRead NO_ROWS = new RowsToRead.Recheck(List.of(), List.of());

    private final ReplicaSlot<?> slot;
    private HybridTime proven = HybridTime.ZERO;
    private @Nullable RequestId proof;

    ResolvedTime(ReplicaSlot<?> slot) {
        this.slot = slot;
    }

    /// No entry up to this time is missing.
    HybridTime closed() {
        return HybridTime.max(proven, slot.store.appliedStamp());
    }

    /// The latest time whose reads this replica can answer without a leader, for all its keys.
    static HybridTime ofAnyReplica(ReplicaSlot<?> slot) {
        var time = new ResolvedTime(slot);
        time.proved(slot.protocol().closedTime());
        return time.of(KeyRange.ALL);
    }

    /// No change of these keys up to this time is missing.
    HybridTime of(KeyRange keys) {
        HybridTime resolved = closed();
        PreparedParts prepared = slot.store.transactions().prepared();
        for (Attempt attempt : prepared.attempts())
            for (PreparedPart part : prepared.of(attempt))
                if (!part.preparedAt().isAfter(resolved) && writes(part, keys))
                    resolved = part.preparedAt().previous();
        return slot.store.transactions().staged().lookups().resolved(keys, resolved);
    }

    private static boolean writes(PreparedPart part, KeyRange keys) {
        for (Mutation write : part.rows().writes()) if (keys.contains(write.key())) return true;
        return false;
    }

    boolean isProving() {
        return proof != null && slot.waiting.contains(proof);
    }

    /// Asks the protocol for a proof of this time; its outcome comes back to `self` under `id`.
    void prove(HybridTime time, RequestId id, NodeId self, CurrentTime now) {
        proof = id;
        Request read =
                new Request(
                        new RequestTag(id, 0, now.hybrid().plusMillis(PROOF_TIMEOUT_MILLIS)),
                        self,
                        slot.store.descriptor().table(),
                        slot.shard(),
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        new TransactionQuery.Read(
                                NO_ROWS, ReadTime.atLeast(time), Optional.empty()));
        slot.waiting.add(read, now.monotonicNanos(), PROOF_TIMEOUT_MILLIS * 1_000_000);
        slot.requested(read);
    }

    void proved(HybridTime time) {
        proven = HybridTime.max(proven, time);
    }
}
