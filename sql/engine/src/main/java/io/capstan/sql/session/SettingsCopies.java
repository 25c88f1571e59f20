package io.capstan.sql.session;

import io.capstan.core.consistency.Consistency;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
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
    private record Copy(List<Entry> entries, BooleanSupplier isOfFormerDatabase) {}

    private final SequenceBlocks.Mutex mutex;
    private final Map<String, Copy> byKeyspace = new TreeMap<>();

    SettingsCopies(SequenceBlocks.Mutex mutex) {
        this.mutex = mutex;
    }

    /// Without a copy it waits for a replica as long as a statement would, and then throws. It runs
    /// `ifStale` unless the leader has answered.
    List<Entry> newest(StoredSettings place, KvDatabase store, Runnable ifStale) {
        try {
            KvDatabase.RowAtHand row = store.getRowAtHand(place.keyspace(), StoredSettings.KEY);
            if (row.isStale()) ifStale.run();
            return remember(place, store, StoredSettings.decode(row.value()));
        } catch (KvException _) {
            ifStale.run();
            return copyOf(place).orElseGet(() -> refresh(place, store));
        }
    }

    Optional<List<Entry>> copyOf(StoredSettings place) {
        return mutex.exclusively(() -> Optional.ofNullable(byKeyspace.get(place.keyspace())))
                .filter(copy -> !copy.isOfFormerDatabase.getAsBoolean())
                .map(Copy::entries);
    }

    List<Entry> refresh(StoredSettings place, KvDatabase store) {
        return remember(
                place,
                store,
                StoredSettings.decode(
                        store.get(place.keyspace(), StoredSettings.KEY, Consistency.EVENTUAL)));
    }

    void retain(List<Keyspace> keyspaces) {
        var names = new TreeSet<>(keyspaces.stream().map(Keyspace::name).toList());
        var _ = mutex.exclusively(() -> byKeyspace.keySet().retainAll(names));
    }

    private List<Entry> remember(StoredSettings place, KvDatabase store, List<Entry> entries) {
        var copy =
                new Copy(
                        entries,
                        place.database() == null ? () -> false : store.watchName(place.keyspace()));
        return mutex.exclusively(() -> {
            byKeyspace.put(place.keyspace(), copy);
            return entries;
        });
    }
}
