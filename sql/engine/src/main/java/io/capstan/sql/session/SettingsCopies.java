package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvDatabase.RowAtHand;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.SequenceBlocks;
import io.capstan.sql.table.transaction.StoredSettings;
import io.capstan.sql.table.transaction.StoredSettings.Entry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// A node's last copies of the [StoredSettings], for logins while no replica of them answers. They
/// say who may connect and which tables a name means, so no session starts without them.
final class SettingsCopies {
    /// @param version the highest that the row was seen to have
    private record Copy(List<Entry> entries, long version, BooleanSupplier isOfFormerDatabase) {}

    private final SequenceBlocks.Mutex mutex;
    private final Map<String, Copy> byKeyspace = new TreeMap<>();

    SettingsCopies(SequenceBlocks.Mutex mutex) {
        this.mutex = mutex;
    }

    /// Without a copy it waits for a replica as long as a statement would, and then throws. It runs
    /// `ifStale` unless the leader has answered.
    List<Entry> newest(StoredSettings place, KvDatabase store, Runnable ifStale) {
        try {
            RowAtHand row = store.getRowAtHand(place.keyspace(), StoredSettings.KEY);
            if (row.isStale()) ifStale.run();
            return remember(place, store, row);
        } catch (KvException _) {
            ifStale.run();
            return copyOf(place).orElseGet(() -> refresh(place, store));
        }
    }

    Optional<List<Entry>> copyOf(StoredSettings place) {
        return present(place).map(Copy::entries);
    }

    private Optional<Copy> present(StoredSettings place) {
        return mutex.exclusively(() -> Optional.ofNullable(byKeyspace.get(place.keyspace())))
                .filter(copy -> !copy.isOfFormerDatabase.getAsBoolean());
    }

    /// Asks the nearest replica. Only if that disagrees with the copy must a version decide.
    List<Entry> refresh(StoredSettings place, KvDatabase store) {
        Bytes nearest = store.get(place.keyspace(), StoredSettings.KEY, Consistency.EVENTUAL);
        Optional<List<Entry>> known = copyOf(place);
        if (known.isEmpty()) return remember(place, store, new RowAtHand(nearest, 0, true));
        if (known.get().equals(StoredSettings.decode(nearest))) return known.get();
        return remember(place, store, store.getRowAtHand(place.keyspace(), StoredSettings.KEY));
    }

    void retain(List<Keyspace> keyspaces) {
        var names = new TreeSet<>(keyspaces.stream().map(Keyspace::name).toList());
        var _ = mutex.exclusively(() -> byKeyspace.keySet().retainAll(names));
    }

    /// A replica that has not caught up never takes the copy back.
    private List<Entry> remember(StoredSettings place, KvDatabase store, RowAtHand row) {
        Optional<Copy> known = present(place);
        long knownVersion = known.map(Copy::version).orElse(0L);
        if (known.isPresent() && row.isStale() && row.version() <= knownVersion)
            return known.get().entries();
        var copy =
                new Copy(
                        StoredSettings.decode(row.value()),
                        Math.max(row.version(), knownVersion),
                        place.database() == null ? () -> false : store.watchName(place.keyspace()));
        return mutex.exclusively(() -> {
            byKeyspace.put(place.keyspace(), copy);
            return copy.entries();
        });
    }
}
