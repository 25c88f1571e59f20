package io.capstan.backup.log;

import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.DamagedFileException;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.store.BackupLocation;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.schema.TableDefinition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Decides which tables a [Moment] has, and names each that it should have and does not in a [Gap].
/// Tables without transactions come from the backup.
final class MomentTables {
    /// Its tables have no transactions, and must fit its schema.
    private static final String CQL = "cql.*";

    private final Manifest backup;
    private final HybridTime time;
    private final BackupLocation files;
    private final LogReplay replay;
    private final Map<String, SavedTable> tables = new TreeMap<>();

    /// By name, like the next three.
    private final Map<String, LoggedTable> logged = new TreeMap<>();

    private final Map<String, SavedTable> fromBackup = new TreeMap<>();
    private final Map<String, String> missing = new TreeMap<>();
    private final Map<String, String> sqlNames = new TreeMap<>();
    private final Set<Gap> gaps = new LinkedHashSet<>();

    MomentTables(Manifest backup, HybridTime time, BackupLocation files, LogReplay replay) {
        this.backup = backup;
        this.time = time;
        this.files = files;
        this.replay = replay;
    }

    Manifest manifest(List<LoggedTable> all, Segment segment, TableSelection selection) {
        // A name belongs to a table that was dropped until a new one certainly has it.
        for (LoggedTable each : all)
            logged.merge(
                    each.asOf(time).name(),
                    each,
                    (one, other) -> rank(other) > rank(one) ? other : one);
        logged.forEach(this::add);
        all.forEach(this::noteUnknownName);
        for (SavedTable table : List.copyOf(tables.values()))
            if (SavedSqlCatalog.isIn(table.name())) checkDatabase(table);
        if (logged.keySet().stream().map(this::group).anyMatch(CQL::equals)) addCql();
        fromBackup.keySet().forEach(name -> noteOlder(group(name), shown(name)));
        missing.forEach(this::leaveOut);
        // What is left of a database that was yet to be created.
        tables.keySet()
                .removeIf(name ->
                        SavedSqlCatalog.isIn(group(name)) && !tables.containsKey(group(name)));
        // A table that the user names, or that a SQL catalog uses, is missed by its name, unless
        // its predecessor from the backup stands in for it.
        boolean takesAnyName =
                selection.names().isEmpty()
                        || selection.names().stream().anyMatch(name -> name.endsWith(".*"));
        if (segment.lacksTable()
                && (takesAnyName
                        || all.stream()
                                .anyMatch(table ->
                                        table.isDropped()
                                                && tables.containsKey(table.table().name())
                                                && table.history().isEmpty())))
            gaps.add(
                    new Gap(
                            "",
                            true,
                            "a table may be missing: one was created and dropped again between "
                                    + Moment.text(segment.from())
                                    + " and "
                                    + Moment.text(segment.until())
                                    + ", before the log saw it"));
        replay.users().ifPresent(users -> tables.put(users.name(), users));
        return new Manifest(
                Moment.text(time),
                time,
                List.copyOf(tables.values()),
                List.copyOf(gaps),
                replay.settings());
    }

    /// The log has only the name that a new database had at the end of the segment.
    private void noteUnknownName(LoggedTable table) {
        String name = table.table().name();
        if (!SavedSqlCatalog.isIn(name)
                || !table.mayBeCreatedAfter(time)
                || replay.table(table.id()).filter(its -> counted(its).rows() > 0).isEmpty())
            return;
        String outcome =
                table.equals(logged.get(name))
                        ? "has that name already"
                        : "is left out, because another had that name";
        gaps.add(
                new Gap(
                        name,
                        false,
                        "a new database was named "
                                + name
                                + " just after this time, and "
                                + outcome));
    }

    private int rank(LoggedTable table) {
        return table.isDropped() ? 1 : table.mayBeCreatedAfter(time) ? 0 : 2;
    }

    private void add(String name, LoggedTable table) {
        if (group(name).equals(CQL)) return;
        if (table.asOf(time).omitsRows()) {
            tables.put(name, table.asOf(time));
            return;
        }
        if (table.history().isEmpty()) {
            addFromBackup(name, table);
            return;
        }
        Optional<SavedTable> found = replay.table(table.id()).map(this::counted);
        if (found.isEmpty()) missing.put(name, replay.problem(table.id()));
        else if (found.get().rows() > 0
                || !table.mayBeCreatedAfter(time)
                || !group(name).equals(name)) tables.put(name, found.get());
    }

    private SavedTable counted(SavedTable table) {
        long rows = 0;
        try {
            for (RowCursor cursor = table.read(files); cursor.next() != null; ) rows++;
        } catch (DamagedFileException _) {
            // As in any backup, the verification names all such files, and the user may skip them.
            rows++;
        }
        return table.withChanges(List.of(), rows);
    }

    private void addFromBackup(String name, LoggedTable table) {
        // A recovery may give an id out again, and only databases are renamed.
        Optional<SavedTable> saved =
                backup.table(table.id())
                        .filter(its -> withoutDatabase(its.name()).equals(withoutDatabase(name)));
        saved.ifPresent(its -> fromBackup.put(name, its));
        if (saved.isEmpty() && table.mayBeCreatedAfter(time)) return;
        if (saved.isEmpty())
            missing.put(name, "it has no transactions, and is newer than backup " + backup.id());
        tables.put(name, saved.orElse(table.table()).withName(name));
    }

    private static String withoutDatabase(String name) {
        return KeyspaceNames.belongsToSql(name) ? KeyspaceNames.suffix(name) : name;
    }

    private void addCql() {
        List<SavedTable> saved =
                backup.tables().stream().filter(table -> table.groupName().equals(CQL)).toList();
        saved.forEach(table -> tables.put(table.name(), table));
        if (saved.isEmpty())
            missing.put(CQL, "it has no transactions, and is not in backup " + backup.id());
        else noteOlder(CQL, CQL);
    }

    /// Its catalog says which keyspaces count: the cleaner drops the others at any time.
    private void checkDatabase(SavedTable main) {
        StoredCatalog stored = SavedSqlCatalog.read(main.read(files), main.name());
        Set<String> used = stored.keyspaces();
        for (Map<String, ?> byName : List.of(tables, fromBackup, missing))
            byName.keySet()
                    .removeIf(name -> group(name).equals(main.name()) && !used.contains(name));
        if (stored.stage() == StoredCatalog.Stage.OVERWRITING) {
            missing.put(main.name(), "it was in the middle of a restore");
            tables.remove(main.name());
        }
        sqlNames.putAll(
                StoredTableNames.of(
                        KeyspaceNames.databaseOf(main.name()).orElseThrow(), stored.catalog()));
        sqlNames.remove(main.name());
        for (TableDefinition table : stored.catalog().tables()) {
            String name = table.storage().keyspace().name();
            SavedTable older = fromBackup.get(name);
            if (!tables.containsKey(name)) missing.putIfAbsent(name, "the log does not have it");
            if (older == null || hadStorage(older, table)) continue;
            missing.put(
                    name,
                    "it has no transactions, and was truncated or rewritten after backup "
                            + backup.id());
            fromBackup.remove(name);
            tables.put(name, older.withName(name).withLayers(List.of()).withChanges(List.of(), 0));
        }
    }

    private boolean hadStorage(SavedTable keyspace, TableDefinition table) {
        return backup.table(TableSelection.nameFor(keyspace.name()))
                .map(main -> SavedSqlCatalog.read(main.read(files), main.name()).catalog())
                .filter(then -> StoredCatalog.storageOf(then).containsKey(table.storage().id()))
                .isPresent();
    }

    private void noteOlder(String group, String shown) {
        gaps.add(
                new Gap(
                        group,
                        false,
                        shown
                                + " has no transactions, and is as in the backup of "
                                + backup.instant()));
        backup.gaps().stream().filter(gap -> gap.table().equals(group)).forEach(gaps::add);
    }

    /// A database can do without some of its tables, and any table may be empty; a gateway needs
    /// all.
    private void leaveOut(String name, String why) {
        String group = group(name);
        gaps.add(new Gap(group, true, shown(name) + " is missing: " + why));
        if (!tables.containsKey(name) && (group.equals(name) || !KeyspaceNames.belongsToSql(name)))
            tables.keySet().removeIf(other -> group(other).equals(group));
    }

    private String group(String name) {
        LoggedTable table = logged.get(name);
        return TableSelection.nameFor(table == null ? name : table.asOf(time).groupName());
    }

    private String shown(String name) {
        return sqlNames.getOrDefault(name, name);
    }
}
