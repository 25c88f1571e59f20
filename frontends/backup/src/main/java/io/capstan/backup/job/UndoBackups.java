package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.RedisDatabase;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Saves what a restore is about to replace, and what no old version will have.
///
/// Redis is saved twice. Closing a database overwrites a row, so one undo must exist before that;
/// but only one from afterwards has every acknowledged write. It needs just the differences.
final class UndoBackups {
    static final String REDIS = "redis.*";

    private record First(BackupLocation place, Manifest backup) {}

    private final CapstanClient client;
    private final Progress progress;
    private final Consumer<Undo> out;
    private final Map<String, Optional<Bytes>> statesBefore = new TreeMap<>();
    private Optional<First> ofRedis = Optional.empty();

    UndoBackups(CapstanClient client, Progress progress, Consumer<Undo> out) {
        this.client = client;
        this.progress = progress;
        this.out = out;
    }

    void save(List<String> groups, Supplier<BackupLocation> target) {
        if (groups.contains(REDIS))
            durableRedis().forEach(table -> statesBefore.put(table.name(), redis(table).state()));
        try {
            BackupLocation place = target.get();
            Manifest backup =
                    new BackupJob(client, place, progress)
                            .runForUndo(new TableSelection(groups), Optional.empty(), Map.of());
            if (groups.contains(REDIS)) ofRedis = Optional.of(new First(place, backup));
            out.accept(new Undo.FromBackup(backup));
        } catch (BackupException e) {
            throw new BackupException(
                    "nothing was changed, because the present rows of %s could not be saved for an undo: %s. Name another place with --undo-to, or give them up with --no-undo",
                    String.join(", ", groups), e.getMessage());
        }
    }

    /// Call it once the databases of Redis are closed.
    void addLastWrites() {
        if (ofRedis.isEmpty()) return;
        Map<String, Optional<Bytes>> states = new TreeMap<>();
        for (TableEntry table : durableRedis())
            if (redis(table).state().equals(Optional.of(LoadingMark.VALUE)))
                states.put(table.name(), redis(table).stateBeforeClosing(client, table));
        if (states.entrySet().stream()
                .allMatch(state ->
                        state.getValue()
                                .equals(
                                        statesBefore.getOrDefault(
                                                state.getKey(), Optional.empty())))) return;
        progress.notice(
                "clients of Redis have written meanwhile; the next undo has those writes too");
        out.accept(
                new Undo.FromBackup(
                        new BackupJob(client, ofRedis.get().place(), progress)
                                .runForUndo(
                                        new TableSelection(List.of(REDIS)),
                                        ofRedis.map(First::backup),
                                        states)));
    }

    private List<TableEntry> durableRedis() {
        return client.tables().stream()
                .filter(table ->
                        TableSelection.nameFor(table).equals(REDIS) && !Snapshot.omitsRows(table))
                .toList();
    }

    private RedisDatabase redis(TableEntry table) {
        return new RedisDatabase(client.table(table.name()));
    }
}
