package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// The ballots that this replica has promised for each register, and the version that it has
/// accepted.
///
/// A ballot is a timestamp. A promise is given only for a ballot above all earlier ones. So two
/// proposers with the same ballot cannot both get a majority, and a ballot identifies one proposal.
/// A replica holds the version with the highest ballot, no matter how it arrived. But the version
/// counts towards a majority only if it was accepted here as a proposal, under a promise that is
/// not higher. So hints, repairs and other ways to copy rows can ignore promises, and never break
/// one.
///
/// Promises are kept in memory. The disk holds a time that none of them is above
/// ([io.capstan.replication.quorum.state.MutationLog#coverBallot]); after a restart, everything up
/// to that time counts as promised, for every register. The same happens to promises that are
/// evicted beyond [#MAX_KEYS].
///
/// Lamport, "Paxos Made Simple" (2001), section 2.2; Rystsov, "CASPaxos" (2018), section 2.
public final class PromisedBallots {
    /// The most registers with an entry of their own.
    static final int MAX_KEYS = 16_384;

    private static final class RegisterPromise {
        HybridTime promised;
        HybridTime accepted = HybridTime.ZERO;

        /// The log index of the newest accepted version.
        long acceptedIndex;

        RegisterPromise(HybridTime promised) {
            this.promised = promised;
        }
    }

    private final LongSupplier durable;
    private final LinkedHashMap<Bytes, RegisterPromise> byKey =
            new LinkedHashMap<>(16, 0.75f, true);
    private HybridTime floor;

    /// `floor`: no promise of an earlier life is above it; `durable`: up to which index the log is.
    public PromisedBallots(HybridTime floor, LongSupplier durable) {
        this.floor = floor;
        this.durable = durable;
    }

    /// A newly created replica does not know what its predecessor promised, so it takes no part in
    /// ballots from before its creation.
    public void raiseFloor(HybridTime now) {
        floor = HybridTime.max(floor, now);
    }

    /// The promised ballot: nothing below it is accepted.
    public HybridTime promised(Bytes key) {
        RegisterPromise known = byKey.get(key);
        return known == null ? floor : known.promised;
    }

    /// Promises the ballot, unless the same or a higher one was promised.
    boolean promise(Bytes key, HybridTime ballot) {
        if (!ballot.isAfter(promised(key))) return false;
        entryOf(key).promised = ballot;
        return true;
    }

    /// Whether a version of this ballot may be accepted.
    public boolean allows(Bytes key, HybridTime ballot) {
        return ballot.compareTo(promised(key)) >= 0;
    }

    /// A version with this ballot was accepted. It is in the log, at this index or before it.
    public void accepted(Bytes key, HybridTime ballot, long index) {
        RegisterPromise of = entryOf(key);
        of.promised = ballot;
        of.accepted = ballot;
        of.acceptedIndex = index;
    }

    /// Whether the version with this ballot was accepted here, as far as this replica remembers.
    boolean hasAccepted(Bytes key, HybridTime ballot) {
        RegisterPromise known = byKey.get(key);
        return known != null && known.accepted.equals(ballot);
    }

    /// The index from which on the state includes every accepted version of the register.
    long visibleFrom(Bytes key) {
        RegisterPromise known = byKey.get(key);
        return known == null
                ? durable.getAsLong()
                : Math.max(known.acceptedIndex, durable.getAsLong());
    }

    private RegisterPromise entryOf(Bytes key) {
        RegisterPromise of = byKey.computeIfAbsent(key, _ -> new RegisterPromise(floor));
        if (byKey.size() > MAX_KEYS) forgetEldest();
        return of;
    }

    /// Evicts the oldest entry, but never one whose version is not durable yet: lookups wait for
    /// its index.
    private void forgetEldest() {
        Iterator<Map.Entry<Bytes, RegisterPromise>> eldest = byKey.entrySet().iterator();
        RegisterPromise of = eldest.next().getValue();
        if (of.acceptedIndex > durable.getAsLong()) return;
        floor = HybridTime.max(floor, of.promised);
        eldest.remove();
    }
}
