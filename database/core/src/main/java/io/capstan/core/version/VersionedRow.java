package io.capstan.core.version;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import java.util.ArrayList;
import java.util.List;

/// A key with all versions that no known write replaces: one with last writer wins, several
/// siblings if writers did not see each other's writes. Deletions are versions too.
///
/// Invariant: at least one version, ascending by dot.
public record VersionedRow(Bytes key, List<RowVersion> versions) {
    public VersionedRow {
        versions = List.copyOf(versions);
        Invariant.check(!versions.isEmpty(), "%s has no version", key);
        for (int i = 1; i < versions.size(); i++)
            Invariant.check(
                    versions.get(i - 1).dot().compareTo(versions.get(i).dot()) < 0,
                    "versions of %s are not ascending",
                    key);
    }

    public VersionedRow(Bytes key, RowVersion only) {
        this(key, List.of(only));
    }

    /// The values at this time. Each write appears once, although a write that was retried through
    /// another coordinator may be stored under two dots.
    public List<RowVersion> values(HybridTime now) {
        List<RowVersion> values = new ArrayList<>();
        for (RowVersion each : versions)
            if (each.isLive(now) && values.stream().noneMatch(each::isSameWrite)) values.add(each);
        return values;
    }

    /// The values, including expired ones.
    public List<RowVersion> storedValues() {
        return values(HybridTime.ZERO);
    }

    /// A context that replaces expired values, but no live one. A context that names an event names
    /// all earlier ones of its writer, so it leaves out the versions after a live one.
    public VectorClock expiredContext(HybridTime now) {
        VectorClock gone = VectorClock.EMPTY;
        if (versions.stream().noneMatch(each -> each.isExpiredAt(now))) return gone;
        List<Dot> live =
                versions.stream().filter(each -> each.isLive(now)).map(RowVersion::dot).toList();
        for (RowVersion each : versions) {
            VectorClock past = each.past().with(each.dot());
            if (live.stream().allMatch(dot -> past.count(dot.writer()) < dot.number()))
                gone = gone.merge(past);
        }
        return gone;
    }

    /// Every event that a reader of the row has seen: its versions, and everything that they
    /// replace.
    public VectorClock seen() {
        VectorClock seen = VectorClock.EMPTY;
        for (RowVersion each : versions) seen = seen.merge(each.past()).with(each.dot());
        return seen;
    }

    /// The approximate size in memory and in a frame, in bytes.
    public int weight() {
        int weight = key.length();
        for (RowVersion version : versions)
            weight += 64 + 20 * version.past().counts().size() + version.weight();
        return weight;
    }
}
