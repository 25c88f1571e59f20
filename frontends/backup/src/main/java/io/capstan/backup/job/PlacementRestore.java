package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.PlacementTarget;
import io.capstan.backup.format.SavedPlacement;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Directories;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.AdminOperation;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The part of a [RestoreJob] that creates tables and gives them their placements. It asks the
/// cluster nothing about a backup without any.
///
/// Invariants
/// 1. A table has its placement and all entries of its directory before it gets its first row. So
///    no row is ever stored elsewhere, and only an empty table can lack entries after an
///    interruption.
/// 2. A table that exists keeps its placement, also if the restore drops and creates it again.
final class PlacementRestore {
    private final CapstanClient client;
    private final boolean skips;
    private final Map<String, SavedPlacement> planned = new TreeMap<>();

    /// The entries of existing tables. They go with the table if the restore drops it.
    private final Map<String, Map<String, Placement>> presentEntries = new TreeMap<>();

    private final List<String> warnings = new ArrayList<>();
    private @Nullable PlacementTarget target;

    PlacementRestore(CapstanClient client, boolean skips) {
        this.client = client;
        this.skips = skips;
    }

    /// `shown` is the name that people know. `policy` is the one that the table will get.
    void planNew(String name, String shown, TablePolicy policy, SavedPlacement saved) {
        SavedPlacement wanted = skips ? saved.anywhere() : saved;
        if (!wanted.equals(saved)) warnings.add(shown + " is restored without its placement");
        planned.put(name, wanted);
        if (wanted.equals(SavedPlacement.NONE)) return;
        if (!target().hasPlacements())
            throw new BackupException(
                    "%s has a placement or a directory, which needs cluster version %d; nothing was changed. Upgrade all nodes, then run: capstan upgrade finish",
                    shown, Feature.DIRECTORIES.since());
        require(shown, policy, wanted.ofTable());
        requireEntries(shown, policy, wanted.entries());
    }

    void planExisting(TableEntry table, String shown, SavedPlacement saved) {
        if (saved.equals(SavedPlacement.NONE) && table.policy().has(Trait.TRANSACTIONS)) return;
        SavedPlacement present = read(table);
        boolean sameKind = present.layout().equals(saved.layout());
        if (!sameKind && KeyspaceNames.belongsToSql(table.name()))
            throw new BackupException(
                    "%s exists with other partitions than the saved ones; drop its database, or restore under another name",
                    shown);
        Map<String, Placement> entries = new TreeMap<>();
        if (sameKind && !skips && !saved.entries().isEmpty() && isEmpty(table))
            entries.putAll(saved.entries());
        present.entries()
                .forEach((name, placement) ->
                        entries.computeIfPresent(
                                name, (_, its) -> isAlike(its, placement) ? its : null));
        requireEntries(shown, table.policy(), entries);
        if (KeyspaceNames.belongsToSql(table.name()) && !skips) {
            requireEntries(shown, table.policy(), present.entries());
            presentEntries.put(table.name(), present.entries());
        }
        planned.put(table.name(), new SavedPlacement(present.ofTable(), present.layout(), entries));
        if (!sameKind
                || !present.ofTable().equals(saved.ofTable())
                || !includes(present, entries, saved))
            warnings.add(shown + " exists and keeps its placement, which is not the saved one");
    }

    private static boolean includes(
            SavedPlacement present, Map<String, Placement> added, SavedPlacement saved) {
        return saved.entries().entrySet().stream()
                .allMatch(entry ->
                        added.containsKey(entry.getKey())
                                || isAlike(
                                        entry.getValue(), present.entries().get(entry.getKey())));
    }

    /// The text has the names of nodes, and not their ids.
    private static boolean isAlike(Placement one, @Nullable Placement other) {
        return other != null && one.toString().equals(other.toString());
    }

    private boolean isEmpty(TableEntry table) {
        return new CurrentRows(client, client.table(table.name())).read().next() == null;
    }

    private SavedPlacement read(TableEntry table) {
        ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
        SortedMap<Bytes, Bytes> rows = catalog.rows(Placement.key(table.id()));
        rows.putAll(catalog.rows(Directory.key(table.id())));
        return SavedPlacement.in(rows, table.id());
    }

    private void requireEntries(String shown, TablePolicy policy, Map<String, Placement> entries) {
        entries.forEach((name, placement) ->
                require("partition '" + name + "' of " + shown, policy, placement));
    }

    private void require(String subject, TablePolicy policy, Placement placement) {
        Optional<String> problem = target().problem(policy, placement);
        if (problem.isPresent())
            throw new BackupException(
                    "%s cannot get its saved placement: %s. Nothing was changed; --skip-placement restores without placements",
                    subject, problem.get());
    }

    private PlacementTarget target() {
        if (target == null) target = new PlacementTarget(client);
        return target;
    }

    List<String> warnings() {
        return warnings;
    }

    void create(String name, TablePolicy policy, Optional<DeclaredReplicas> declared) {
        SavedPlacement wanted = planned.getOrDefault(name, SavedPlacement.NONE);
        if (wanted.equals(SavedPlacement.NONE) && declared.isEmpty()) {
            client.createTable(name, policy);
            return;
        }
        Map<String, Placement> entries = new TreeMap<>(wanted.entries());
        entries.putAll(presentEntries.getOrDefault(name, Map.of()));
        planned.put(name, new SavedPlacement(wanted.ofTable(), wanted.layout(), entries));
        var table = new AdminOperation.CreateTable(name, policy, true);
        SortedMap<String, String> options =
                declared.map(replicas ->
                                new ClusterPlacements(client)
                                        .withDeclared(wanted.ofTable().options(), replicas))
                        .orElseGet(wanted.ofTable()::options);
        wanted.layout()
                .ifPresentOrElse(
                        layout -> new Directories(client).create(table, options, layout),
                        () -> new ClusterPlacements(client).create(table, options));
    }

    /// Returns once each partition has its own shard in its place.
    void addEntries(String name, Progress progress) {
        Map<String, Placement> entries = planned.getOrDefault(name, SavedPlacement.NONE).entries();
        if (entries.isEmpty()) return;
        progress.begin("placing " + name, entries.size(), "partitions");
        TableId table = client.table(name).id();
        entries.forEach((partition, saved) -> {
            List<NodeId> nodes = List.copyOf(target().here(saved).nodes().keySet());
            // What a request leaves out would come from the table.
            Map<String, String> options = saved.options();
            options.putIfAbsent(Placement.LEADER_PREFERENCE, "none");
            if (nodes.isEmpty()) options.putIfAbsent(Placement.PLACES, "none");
            new Directories(client).move(table, partition, options, nodes);
            progress.advance();
        });
    }

    /// Makes the options that SQL shows those that the table's keyspace really has.
    TableDefinition withPresentPlacement(TableDefinition table) {
        TableStorage storage = table.storage();
        String keyspace = storage.keyspace().name();
        SavedPlacement known = planned.get(keyspace);
        if (KeyspaceNames.isShared(keyspace)
                || (known == null && storage.equals(storage.withPlacement(Placement.NONE))))
            return table;
        if (known == null) known = read(client.table(keyspace).entry());
        return table.withStorage(storage.withPlacement(known.ofTable()));
    }
}
