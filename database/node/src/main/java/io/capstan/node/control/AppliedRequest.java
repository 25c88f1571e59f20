package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.ArrayList;
import java.util.List;

/// The catalog's note that a client's request has changed it, so that no other node applies a copy
/// of the request.
///
/// For example a client asks `n2` for a grant, hears nothing, and has `n3` make it. The grant is
/// revoked. Now `n2` wakes up. The users are as it knew them, but the note's row has changed.
///
/// The rows `applied/` have eight bytes for each request, the newest first. From cluster version 15
/// the request's expiry follows, in milliseconds, and its note stays at least until then.
final class AppliedRequest {

    private static final Bytes PREFIX = Bytes.utf8("applied/");

    /// Operations that run at once rarely need the same of so many rows.
    private static final int ROWS = 64;

    /// So many notes stay, whether they have expired or not.
    private static final int MIN_PER_ROW = 16;

    /// With so many that have not expired, a further request is refused with `CAP-1103`.
    private static final int MAX_PER_ROW = 1_024;

    /// No expiry reaches it, and no fingerprint that is written with one lies between 0 and it.
    private static final long EXPIRY_BOUND = 1L << 48;

    /// `expiryMillis` is 0 if it is unknown.
    private record Note(long fingerprint, long expiryMillis) {}

    private final Catalog catalog;
    private final Note own;
    private final Bytes key;

    AppliedRequest(Catalog catalog, RequestTag tag) {
        this.catalog = catalog;
        long hash =
                KeyHash.of(
                        Bytes.ofLong(tag.id().client().value())
                                .concat(Bytes.ofLong(tag.id().number())));
        own =
                new Note(
                        isExpiry(hash) ? hash + EXPIRY_BOUND : hash,
                        catalog.clusterVersion() >= Feature.PREPARED_DROPS.since()
                                ? tag.expiry().millis()
                                : 0);
        key = PREFIX.concat(Bytes.ofLong(Math.floorMod(hash, ROWS)));
    }

    boolean isNoted() {
        return notes().stream().anyMatch(note -> note.fingerprint == own.fingerprint);
    }

    boolean hasRoom(HybridTime now) {
        return notesWithOwn(now).size() <= MAX_PER_ROW;
    }

    /// Makes the change write the note, or write nothing if the note is there.
    void guard(HybridTime now, List<Condition> conditions, List<Mutation> mutations) {
        if (isNoted()) {
            mutations.clear();
            return;
        }
        var row = new WireWriter();
        for (Note note : notesWithOwn(now)) {
            row.i64(note.fingerprint);
            if (isExpiry(note.expiryMillis)) row.i64(note.expiryMillis);
        }
        conditions.add(SystemTableRequests.unchanged(catalog, key));
        mutations.add(new Mutation.Put(key, row.bytes()));
    }

    private List<Note> notesWithOwn(HybridTime now) {
        List<Note> kept = new ArrayList<>(List.of(own));
        for (Note note : notes())
            if (kept.size() < MIN_PER_ROW || note.expiryMillis >= now.millis()) kept.add(note);
        return kept;
    }

    private List<Note> notes() {
        Bytes row = catalog.row(key).orElse(Bytes.EMPTY);
        List<Note> notes = new ArrayList<>();
        for (int at = 0; at + Long.BYTES <= row.length(); at += Long.BYTES) {
            long word = row.longAt(at);
            notes.add(
                    isExpiry(word) && !notes.isEmpty()
                            ? new Note(notes.removeLast().fingerprint, word)
                            : new Note(word, 0));
        }
        return notes;
    }

    private static boolean isExpiry(long word) {
        return word > 0 && word < EXPIRY_BOUND;
    }
}
