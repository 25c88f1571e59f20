package io.capstan.core.crdt;

import io.capstan.core.Internal;
import io.capstan.core.id.RequestId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// How a coordinator uses the [UpdateArchive]s of its rows.
///
/// @param chunkRecords a row archives its expired records once it has so many; 0 if it never does
/// @param expiredBeforeMillis every coordinator's clock has passed this time
/// @param search one whose result is to be written
@Internal
public record Archiving(
        ArchiveRows rows,
        int chunkRecords,
        long expiredBeforeMillis,
        Optional<DuplicateSearch> search) {
    static final Archiving OFF =
            new Archiving(
                    new ArchiveRows(Partitioning.RANGE, KeyRange.ALL), 0, 0, Optional.empty());

    boolean isOn() {
        return chunkRecords > 0;
    }

    /// Takes the records for a new chunk out of the state; none if it is not time for one.
    SortedMap<RequestId, UpdateRecord> takeChunk(CrdtState state) {
        SortedMap<RequestId, UpdateRecord> expired = new TreeMap<>();
        if (!isOn() || state.updates.records.size() < chunkRecords || state.archive.isFull())
            return expired;
        state.updates.records.forEach((id, record) -> {
            if (record.keepUntilMillis() < expiredBeforeMillis && !record.isDuplicated())
                expired.put(id, record);
        });
        if (expired.size() >= chunkRecords) {
            // Their records keep the additions that they replace.
            Set<Dot> replacing = state.replacingAdditions();
            expired.values().removeIf(record -> replacing.contains(record.copies().first()));
        }
        if (expired.size() < chunkRecords) expired.clear();
        expired.keySet().forEach(state.updates.records::remove);
        return expired;
    }
}
