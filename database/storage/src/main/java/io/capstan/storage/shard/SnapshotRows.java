package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.program.RowSource;
import java.util.Optional;
import java.util.function.Predicate;

/// The rows of a range table in one view of the store, as of a time that no version exceeds. It
/// uses no cache and no state of the shard, so any thread can read it.
record SnapshotRows(KvStore.View versions, VersionSpan shard, HybridTime time)
        implements RowSource {
    @Override
    public Optional<Row> get(Bytes key) {
        Bytes from = StoreKeys.version(shard.section(), key, time);
        try (KvStore.Cursor cursor =
                versions.scanVersions(from, StoreKeys.afterVersions(shard.section(), key))) {
            return cursor.next()
                    ? PointInTimeView.row(key, StoreKeys.stamp(cursor.key()), cursor.value())
                    : Optional.empty();
        }
    }

    @Override
    public void scan(KeyRange keys, boolean backward, Predicate<Row> visitor) {
        scan(keys, backward, visitor, () -> {});
    }

    /// `onDeleted` hears of each row that is passed over.
    void scan(KeyRange keys, boolean backward, Predicate<Row> visitor, Runnable onDeleted) {
        try (var walk =
                new VersionWalk(versions, new VersionSpan(shard.section(), keys), time, backward)) {
            while (walk.hasNext()) {
                walk.next();
                if (!walk.isLive()) onDeleted.run();
                else if (!visitor.test(rowAt(walk))) return;
            }
        }
    }

    private static Row rowAt(VersionWalk walk) {
        Bytes version = walk.storeKey();
        return new Row(
                StoreKeys.routingKey(version),
                walk.value().keep(),
                StoreKeys.stamp(version),
                Bytes.EMPTY,
                walk.expiry());
    }
}
