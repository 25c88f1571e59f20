package io.capstan.core.version;

import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import java.util.TreeMap;

/// What a session has seen once it has read some rows, deleted ones included; upper bounds.
///
/// - `events`: the last mutation of each writer among the rows' versions.
/// - `coordinatorTime`: the newest time at which a coordinator numbered one of them.
/// - `newest`: the newest timestamp of a version.
public record SeenRows(VectorClock events, HybridTime coordinatorTime, HybridTime newest) {
    public static final SeenRows NONE =
            new SeenRows(VectorClock.EMPTY, HybridTime.ZERO, HybridTime.ZERO);

    public static SeenRows of(VersionedRow row) {
        return new Builder().add(row).build();
    }

    public SeenRows merge(SeenRows other) {
        if (other.equals(NONE)) return this;
        return new SeenRows(
                events.merge(other.events),
                HybridTime.max(coordinatorTime, other.coordinatorTime),
                HybridTime.max(newest, other.newest));
    }

    /// Collects many rows.
    public static final class Builder {
        private final TreeMap<WriterIncarnation, Long> events = new TreeMap<>();
        private HybridTime coordinatorTime = HybridTime.ZERO;
        private HybridTime newest = HybridTime.ZERO;

        public Builder add(VersionedRow row) {
            for (RowVersion version : row.versions()) {
                events.merge(version.dot().writer(), version.dot().number(), Math::max);
                coordinatorTime = HybridTime.max(coordinatorTime, version.coordinatorTime());
                newest = HybridTime.max(newest, version.visibleTimestamp());
            }
            return this;
        }

        public Builder add(SeenRows seen) {
            seen.events.counts().forEach((writer, count) -> events.merge(writer, count, Math::max));
            coordinatorTime = HybridTime.max(coordinatorTime, seen.coordinatorTime);
            newest = HybridTime.max(newest, seen.newest);
            return this;
        }

        public SeenRows build() {
            return new SeenRows(new VectorClock(events), coordinatorTime, newest);
        }
    }
}
