package io.capstan.node.catalog;

import io.capstan.core.Bytes;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rows that a [Catalog] took from answers which are newer than its version. Until the version
/// reaches such an answer, older states of the row are held back here. Otherwise a lagging replica
/// would undo a change that this node has acknowledged, such as a revocation.
///
/// There is at most one entry for each row of the system table.
final class AnsweredRows {
    /// `heldBack` is the row's state at the catalog's version.
    private record AnsweredRow(long at, Optional<Bytes> heldBack) {}

    private final SortedMap<Bytes, AnsweredRow> rows = new TreeMap<>();

    Set<Bytes> keys() {
        return rows.keySet();
    }

    /// The row's state at the catalog's version, given its `current` one.
    Optional<Bytes> atVersion(Bytes key, Optional<Bytes> current) {
        AnsweredRow known = rows.get(key);
        return known == null ? current : known.heldBack;
    }

    /// Notes an answer of index `at`. Returns false if a newer one is known.
    boolean add(Bytes key, long at, Optional<Bytes> current) {
        AnsweredRow known = rows.get(key);
        if (known != null && known.at > at) return false;
        rows.put(key, new AnsweredRow(at, known == null ? current : known.heldBack));
        return true;
    }

    /// Whether an answer is newer than this state of the row. If not, the answer is forgotten.
    boolean holdBack(Bytes key, Optional<Bytes> value, long at) {
        AnsweredRow known = rows.remove(key);
        if (known == null || known.at <= at) return false;
        rows.put(key, new AnsweredRow(known.at, value));
        return true;
    }

    /// Forgets the answers before `version`, and returns the states that were held back for them.
    SortedMap<Bytes, Optional<Bytes>> releaseBefore(long version) {
        SortedMap<Bytes, Optional<Bytes>> released = new TreeMap<>();
        rows.forEach((key, row) -> {
            if (row.at < version) released.put(key, row.heldBack);
        });
        released.keySet().forEach(rows::remove);
        return released;
    }
}
