package io.capstan.backup.log;

import io.capstan.backup.cluster.SavedSettings;
import io.capstan.backup.cluster.SavedUsers;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The users and settings in the log. The system table has no feed, so a segment has each of the
/// two as one change of that table, whenever they differ from those before.
final class UsersAndSettings {
    private static final Bytes SETTINGS = Bytes.utf8("settings");

    private final Map<Bytes, Bytes> values = new TreeMap<>();

    /// Passes on what has changed since the last call.
    void record(CapstanClient client, HybridTime time, Consumer<Segment.Change> out) {
        var settings = new WireWriter();
        SavedSettings.of(client, _ -> {})
                .values()
                .forEach((name, value) -> settings.text(name).text(value));
        Bytes users =
                SavedUsers.of(client, _ -> {})
                        .map(saved -> ReleasedRoles.encode(saved.roles()))
                        .orElse(Bytes.EMPTY);
        new TreeMap<>(Map.of(SETTINGS, settings.take(), CatalogKeys.ROLES, users))
                .forEach((key, value) -> {
                    if (!value.equals(values.put(key, value))) out.accept(change(key, time, value));
                });
    }

    private static Segment.Change change(Bytes key, HybridTime time, Bytes value) {
        return new Segment.Change(
                TableId.SYSTEM, key, time, Optional.of(new SavedRow.Value(value, HybridTime.ZERO)));
    }

    /// For a replay, which meets the newest change first.
    void addEarlier(Segment.Change change) {
        values.putIfAbsent(change.key(), change.value().orElseThrow().bytes());
    }

    Map<String, String> settings(Manifest backup) {
        Bytes changed = values.get(SETTINGS);
        if (changed == null) return backup.settings();
        Map<String, String> settings = new TreeMap<>();
        for (var in = new WireReader(changed); in.remaining() > 0; )
            settings.put(in.text(), in.text());
        return settings;
    }

    Optional<SavedTable> users(Manifest backup, SortedChanges sorted) {
        Bytes changed = values.get(CatalogKeys.ROLES);
        if (changed == null) return backup.table(SavedUsers.TABLE.name());
        if (changed.isEmpty()) return Optional.empty();
        SavedTable table = SavedTable.empty(SavedUsers.TABLE.name(), SavedUsers.TABLE.policy());
        sorted.addEarlier(table, change(CatalogKeys.ROLES, HybridTime.ZERO, changed));
        return Optional.of(table.withChanges(sorted.layer(TableId.SYSTEM), 1));
    }
}
