package io.capstan.core.version;

import io.capstan.core.Invariant;
import io.capstan.core.time.Dot;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// The rule that resolves concurrent writes to one row.
///
/// For versions that were really written, [#merge] is commutative, associative and idempotent. So
/// replicas that hold the same writes hold the same row, whatever the order of arrival.
@SuppressWarnings("deprecation") // its first name is an interface of it
public enum ConflictRule implements Conflict {
    /// Last writer wins: the version with the later stamp stays, the other is lost.
    LWW {
        @Override
        List<RowVersion> merged(List<RowVersion> ours, List<RowVersion> theirs) {
            RowVersion winner = ours.getFirst();
            for (RowVersion each : ours) if (each.wins(winner)) winner = each;
            for (RowVersion each : theirs) if (each.wins(winner)) winner = each;
            return List.of(winner);
        }
    },
    /// Both versions stay until a writer that has seen both replaces them.
    ///
    /// A write that was stored under two dots stays twice but is shown once
    /// ([VersionedRow#values]). If one of the two were dropped here, a replica that has only the
    /// other one would keep what was replaced elsewhere, and the replicas would differ for ever.
    SIBLINGS {
        @Override
        List<RowVersion> merged(List<RowVersion> ours, List<RowVersion> theirs) {
            TreeMap<Dot, RowVersion> all = new TreeMap<>();
            for (RowVersion each : ours) all.put(each.dot(), each);
            for (RowVersion each : theirs) all.putIfAbsent(each.dot(), each);
            List<RowVersion> kept = new ArrayList<>();
            for (RowVersion each : all.values())
                if (all.values().stream().noneMatch(other -> replaces(other, each))) kept.add(each);
            return kept;
        }
    },

    /// Every version is a whole state of a counter, set, register or map. Concurrent ones stay, and
    /// readers get their join (`io.capstan.core.crdt`).
    ///
    /// A version replaces another only if it has also seen all that the other had seen. A replica
    /// that has removed a deletion begins the row anew, and so covers the deletion's dot without
    /// knowing what it deleted; an old state elsewhere would bring that back.
    CRDT {
        @Override
        List<RowVersion> merged(List<RowVersion> ours, List<RowVersion> theirs) {
            TreeMap<Dot, RowVersion> byDot = new TreeMap<>();
            for (RowVersion each : theirs) byDot.put(each.dot(), each);
            for (RowVersion each : ours) byDot.put(each.dot(), each);
            return byDot.values().stream()
                    .filter(older ->
                            byDot.values().stream()
                                    .noneMatch(newer ->
                                            newer.past().covers(older.past().with(older.dot()))))
                    .toList();
        }
    },

    /// Every column, and every element of a collection, has a timestamp of its own, and the later
    /// one wins. Merge such rows with `io.capstan.kernel.cell.CellRows`.
    CELLS {
        @Override
        List<RowVersion> merged(List<RowVersion> ours, List<RowVersion> theirs) {
            throw Invariant.violation("cells merge by their values, which only CellRows reads");
        }
    };

    abstract List<RowVersion> merged(List<RowVersion> ours, List<RowVersion> theirs);

    /// Merges two states of the same row.
    @Override
    public VersionedRow merge(VersionedRow ours, VersionedRow theirs) {
        Invariant.check(
                ours.key().equals(theirs.key()), "%s merged with %s", ours.key(), theirs.key());
        return new VersionedRow(ours.key(), merged(ours.versions(), theirs.versions()));
    }

    /// Whether `newer` replaces `older`: its writer had seen `older`, or `older` is a deletion that
    /// replaced only versions that the writer of `newer` had seen too. Without the second rule
    /// tombstones would accumulate, because a write without a context replaces none.
    private static boolean replaces(RowVersion newer, RowVersion older) {
        if (newer.dot().equals(older.dot())) return false;
        if (newer.past().count(older.dot().writer()) >= older.dot().number()) return true;
        if (older.value().isPresent() || !newer.past().covers(older.past())) return false;
        boolean alike = newer.value().isEmpty() && older.past().covers(newer.past());
        return !alike || newer.dot().compareTo(older.dot()) < 0;
    }

    /// @deprecated use [#optionValue]
    @Deprecated
    @Override
    public String word() {
        return optionValue();
    }

    /// The value of the table option `conflict`.
    @Override
    public String optionValue() {
        return name().toLowerCase(Locale.ROOT);
    }
}
