package io.capstan.backup.job;

import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.UndoHolds;
import io.capstan.backup.cluster.UndoPoint;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.ReadOptions;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.catalog.TableCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides for each table that a restore replaces whether old versions or a backup bring it back,
/// and makes that [Undo] ready.
///
/// @param surplus the tables that the restore drops
/// @param savesAll whether no undo may depend on old versions
record UndoPlan(
        CapstanClient client,
        RestoreScope scope,
        List<String> surplus,
        boolean savesAll,
        Progress progress) {
    void prepare(
            Optional<Supplier<BackupLocation>> undoTarget,
            UndoBackups backups,
            Consumer<Undo> out) {
        Map<String, List<String>> groups =
                Stream.concat(scope.tables.keySet().stream(), surplus.stream())
                        .filter(name ->
                                scope.existing.containsKey(name)
                                        && scope.databaseOf(name)
                                                .map(db -> db.uses(name))
                                                .orElse(true))
                        .collect(
                                Collectors.groupingBy(
                                        scope::groupOf, TreeMap::new, Collectors.toList()));
        // The restore that was interrupted has told how to undo it.
        groups.values().removeIf(names -> names.stream().anyMatch(this::isHalfRestored));
        // A copy takes the old versions when it ends.
        List<String> copied =
                undoTarget.isEmpty()
                        ? List.of()
                        : client.catalog(ReadOptions.DEFAULT).copies().stream()
                                .filter(TableCopy::isRunning)
                                .map(copy -> TableSelection.nameFor(copy.source()))
                                .toList();
        List<String> fromVersions = new ArrayList<>();
        List<String> fromBackup = new ArrayList<>();
        groups.forEach((group, names) ->
                (!savesAll
                                        && !copied.contains(group)
                                        && names.stream().allMatch(this::keepsVersions)
                                ? fromVersions
                                : fromBackup)
                        .add(group));
        if (!fromBackup.isEmpty()) undoTarget.ifPresent(its -> backups.save(fromBackup, its));
        Optional<UndoPoint> point = UndoPoint.take(client, fromVersions);
        if (undoTarget.isPresent()) point.ifPresent(new UndoHolds(client)::place);
        point.map(Undo.FromVersions::new).ifPresent(out);
        for (String group : groups.keySet())
            if (!scope.databases.containsKey(group) && !UndoBackups.isClosable(group))
                progress.notice(
                        group
                                + " stays open; what clients write to it during the restore may be lost, and is in no undo");
    }

    private boolean isHalfRestored(String name) {
        if (GatewayRestore.isClosable(scope.savedOrEmpty(name)))
            return scope.closable(name).isClosed();
        if (name.equals(RestoreMark.TABLE) && scope.isOfCql(name))
            return GatewayRestore.hasBegun(client);
        return !scope.databaseOf(name).map(DatabaseRestore::isConsistent).orElse(true);
    }

    /// `table restore` takes no gateway.
    private boolean keepsVersions(String name) {
        return scope.savedOrEmpty(name).gateway().isEmpty()
                && scope.planOf(name).keepsVersions()
                && scope.databaseOf(name)
                        .map(DatabaseRestore::canBeUndoneFromVersions)
                        .orElse(true);
    }
}
