package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lets ON CONFLICT DO NOTHING wait for an open transaction that has removed its duplicate.
///
/// The row's own lock would not do: FOR UPDATE takes the same one, and holds up no such INSERT in
/// PostgreSQL. So whoever removes a unique key also takes a shared lock on its marker, a key right
/// after it that never has a row. The INSERT locks the marker exclusively, for a moment.
final class OpenRemovals {
    /// A transaction announces no further removals, so that they do not use up its locks.
    private static final int MAX_MARKERS = 10_000;

    private static final long PROBE_MILLIS = 100;
    private static final Bytes SUFFIX = Bytes.wrap(new byte[] {-1});

    /// Leaves room for the prefix of a partition.
    private static final int MAX_KEY_BYTES = RequestLimits.MAX_KEY_BYTES - 64;

    private final Database database;
    private final KvTransaction store;
    private final Set<Bytes> announced = new TreeSet<>();

    OpenRemovals(Database database, KvTransaction store) {
        this.database = database;
        this.store = store;
    }

    /// Returns the markers that the caller must lock, the same in each pass of a statement.
    List<Bytes> announce(List<Bytes> keys) {
        List<Bytes> markers = markersOf(keys);
        for (Bytes marker : markers) if (announced.size() < MAX_MARKERS) announced.add(marker);
        return markers.stream().filter(announced::contains).toList();
    }

    /// The committed values of the keys, once those who are removing them have ended.
    List<@Nullable Bytes> valuesAfterwards(String keyspace, List<Bytes> keys) {
        database.waitLimit().requireThread();
        await(
                keyspace,
                markersOf(keys).stream().filter(marker -> !announced.contains(marker)).toList());
        return database.computeSeparately(separate -> separate.getAll(keyspace, keys));
    }

    /// Holds no marker while it waits long for another, whose holder may need it next.
    private void await(String keyspace, List<Bytes> markers) {
        if (markers.isEmpty()) return;
        if (markers.size() == 1) pass(store, keyspace, markers);
        else if (!database.trySeparately(
                PROBE_MILLIS, separate -> pass(separate, keyspace, markers))) {
            await(keyspace, markers.subList(0, markers.size() / 2));
            await(keyspace, markers.subList(markers.size() / 2, markers.size()));
        }
    }

    private static void pass(KvTransaction transaction, String keyspace, List<Bytes> markers) {
        transaction.lockAll(keyspace, markers, KvTransaction.LockMode.EXCLUSIVE);
        transaction
                .locks()
                .undo(
                        keyspace,
                        markers.stream()
                                .map(key -> PartitionedKeys.stored(keyspace, key))
                                .toList());
    }

    private static List<Bytes> markersOf(List<Bytes> keys) {
        return keys.stream()
                .filter(key -> key.length() < MAX_KEY_BYTES)
                .map(key -> key.concat(SUFFIX))
                .sorted()
                .distinct()
                .toList();
    }
}
