package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.ClosableTable;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.policy.GatewayTables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Saves what a restore is about to replace, and what no old version will have.
///
/// A [ClosableTable] is saved twice. Closing it overwrites a row, so one undo must exist before
/// that; but only one from afterwards has every acknowledged write. It needs just the differences.
final class UndoBackups {

    private record First(BackupLocation place, Manifest backup) {}

    private final CapstanClient client;
    private final Progress progress;
    private final Consumer<Undo> out;
    private final Map<String, SortedMap<Bytes, Optional<Bytes>>> statesBefore = new TreeMap<>();
    private final Map<String, SortedMap<Bytes, Optional<Bytes>>> lastStates = new TreeMap<>();
    private List<String> closableGroups = List.of();
    private Optional<First> first = Optional.empty();

    UndoBackups(CapstanClient client, Progress progress, Consumer<Undo> out) {
        this.client = client;
        this.progress = progress;
        this.out = out;
    }

    static boolean isClosable(String group) {
        return Stream.of(GatewayKind.values())
                .anyMatch(kind ->
                        kind.description().closesInRestore() && group.equals(kind.word() + ".*"));
    }

    void save(List<String> groups, Supplier<BackupLocation> target) {
        closableGroups = groups.stream().filter(UndoBackups::isClosable).toList();
        if (!closableGroups.isEmpty())
            closableTables()
                    .forEach(table -> statesBefore.put(table.name(), closable(table).states()));
        try {
            BackupLocation place = target.get();
            Manifest backup =
                    new BackupJob(client, place, progress)
                            .runForUndo(new TableSelection(groups), Optional.empty(), Map.of());
            if (!closableGroups.isEmpty()) first = Optional.of(new First(place, backup));
            out.accept(new Undo.FromBackup(backup));
        } catch (BackupException e) {
            throw new BackupException(
                    "nothing was changed, because the present rows of %s could not be saved for an undo: %s. Name another place with --undo-to, or give them up with --no-undo",
                    String.join(", ", groups), e.getMessage());
        }
    }

    /// Closes the table, and gives what its marks replace if an undo or its counters need that.
    Map<Bytes, Optional<Bytes>> close(ClosableTable closable) {
        String name = closable.table().name();
        boolean isSaved =
                first.isPresent()
                        && closableGroups.contains(
                                TableSelection.nameFor(closable.table().entry()));
        SortedMap<Bytes, Optional<Bytes>> states = new TreeMap<>();
        for (Bytes key : closable.states().keySet()) {
            closable.close(key);
            if (isSaved || closable.counters().isPresent())
                states.put(key, closable.stateBeforeClosing(client, key));
        }
        if (isSaved) lastStates.put(name, states);
        return states;
    }

    /// A gateway's own table has no row that would tell.
    private boolean mayHaveChanged(String table, SortedMap<Bytes, Optional<Bytes>> states) {
        Map<Bytes, Optional<Bytes>> before = statesBefore.getOrDefault(table, new TreeMap<>());
        return GatewayTables.isOwnName(table)
                || states.entrySet().stream()
                        .anyMatch(state ->
                                !state.getValue()
                                        .equals(
                                                before.getOrDefault(
                                                        state.getKey(), Optional.empty())));
    }

    /// Call it once these tables are closed.
    void addLastWrites() {
        if (lastStates.entrySet().stream()
                .noneMatch(table -> mayHaveChanged(table.getKey(), table.getValue()))) return;
        progress.notice("clients may have written meanwhile; the next undo has those writes too");
        out.accept(
                new Undo.FromBackup(
                        new BackupJob(client, first.orElseThrow().place(), progress)
                                .runForUndo(
                                        new TableSelection(closableGroups),
                                        first.map(First::backup),
                                        lastStates)));
    }

    private List<TableEntry> closableTables() {
        return client.tables().stream()
                .filter(table ->
                        closableGroups.contains(TableSelection.nameFor(table))
                                && !Snapshot.omitsRows(table))
                .toList();
    }

    private ClosableTable closable(TableEntry table) {
        return new ClosableTable(client.table(table.name()));
    }
}
