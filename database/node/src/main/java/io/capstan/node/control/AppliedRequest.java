package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.KeyHash;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;

/// The catalog's note that a client's request has changed it, so that no other node applies a copy
/// of the request.
///
/// For example a client asks `n2` for a grant, hears nothing, and has `n3` make it. The grant is
/// revoked. Now `n2` wakes up. The users are as it knew them, but the note's row has changed.
///
/// The rows `applied/` have eight bytes for each request, the newest first.
final class AppliedRequest {
    private static final Bytes PREFIX = Bytes.utf8("applied/");

    /// Operations that run at once rarely need the same of so many rows.
    private static final int ROWS = 64;

    /// So the catalog remembers about the last thousand requests.
    private static final int MAX_PER_ROW = 16;

    private final Catalog catalog;
    private final long fingerprint;
    private final Bytes key;

    AppliedRequest(Catalog catalog, RequestId id) {
        this.catalog = catalog;
        fingerprint =
                KeyHash.of(Bytes.ofLong(id.client().value()).concat(Bytes.ofLong(id.number())));
        key = PREFIX.concat(Bytes.ofLong(Math.floorMod(fingerprint, ROWS)));
    }

    /// Makes the change write the note, or write nothing if the note is there.
    void guard(List<Condition> conditions, List<Mutation> mutations) {
        if (isNoted()) {
            mutations.clear();
        } else {
            conditions.add(SystemTableRequests.unchanged(catalog, key));
            mutations.add(note());
        }
    }

    private boolean isNoted() {
        Bytes row = row();
        for (int at = 0; at + Long.BYTES <= row.length(); at += Long.BYTES)
            if (row.longAt(at) == fingerprint) return true;
        return false;
    }

    private Mutation note() {
        Bytes all = Bytes.ofLong(fingerprint).concat(row());
        return new Mutation.Put(
                key, all.slice(0, Math.min(all.length(), MAX_PER_ROW * Long.BYTES)));
    }

    private Bytes row() {
        return catalog.row(key).orElse(Bytes.EMPTY);
    }
}
