package io.capstan.backup.log;

import io.capstan.backup.cluster.SavedSqlCatalog;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.format.Gap;
import io.capstan.backup.format.LoggedTable;
import io.capstan.backup.format.Manifest;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.format.Segment;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.schema.TableDefinition;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Decides which tables a [Moment] has, and names each that it should have and does not in a [Gap].
/// Those that the log does not follow come from the backup or its supplements.
///
/// This is the definition of **restorable**: a moment is so if no gap leaves a table out.
final class MomentTables {
    /// Its tables have no transactions, and must fit its schema.
    private static final String CQL = "cql.*";

    private static final String HALF_RESTORED = "it was in the middle of a restore";

    /// New storage is often being loaded, so it is saved again after each of these times.
    private static final List<Duration> REPETITIONS =
            List.of(Duration.ofSeconds(15), Duration.ofMinutes(2), Duration.ofHours(1));

    private final MomentBases bases;
    private final Manifest backup;

    /// The supplements, newest first, and the backup.
    private final List<Manifest> saves;

    private final HybridTime time;
    private final MomentRows rows;
    private final Map<String, SavedTable> tables = new TreeMap<>();

    /// By name, like the next three.
    private final Map<String, LoggedTable> logged = new TreeMap<>();

    /// For a table without isolation: those of `saves` that have its rows.
    private final Map<String, List<Manifest>> sources = new TreeMap<>();

    private final Map<String, String> missing = new TreeMap<>();
    private final Map<String, String> sqlNames = new TreeMap<>();
    private final Set<Gap> gaps = new LinkedHashSet<>();

    MomentTables(MomentBases bases, Manifest backup, HybridTime time, MomentRows rows) {
        this.bases = bases;
        this.backup = backup;
        this.time = time;
        this.rows = rows;
        saves = bases.withSupplements(backup, time);
    }

    /// The draft of a database is never restored, so no moment lacks one that was dropped.
    static List<LoggedTable> withoutDrafts(Segment segment, HybridTime time) {
        return segment.tables().stream()
                .filter(table -> KeyspaceNames.draftedAtMicros(table.asOf(time).name()).isEmpty())
                .toList();
    }

    void decide(List<LoggedTable> all, Segment segment, TableSelection selection) {
        // A name belongs to a table that was dropped until a new one certainly has it.
        for (LoggedTable each : all)
            logged.merge(
                    each.asOf(time).name(),
                    each,
                    (one, other) -> rank(other) > rank(one) ? other : one);
        logged.forEach(this::add);
        all.forEach(this::noteUnknownName);
        all.forEach(this::distrustPredecessor);
        for (SavedTable table : List.copyOf(tables.values()))
            if (SavedSqlCatalog.isIn(table.name())) checkDatabase(table);
        if (logged.keySet().stream().map(this::group).anyMatch(CQL::equals)) addCql();
        sources.forEach((name, its) -> {
            if (!its.isEmpty() && !group(name).equals(CQL))
                noteOlder(group(name), shown(name), its.getFirst());
        });
        logged.forEach(this::noteMerged);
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
    }

    List<SavedTable> tables() {
        return List.copyOf(tables.values());
    }

    List<Gap> gaps() {
        return List.copyOf(gaps);
    }

    /// The tables for which a supplement is due.
    Set<TableId> unsaved() {
        Set<TableId> ids = new TreeSet<>();
        sources.forEach((name, its) -> {
            if (its.isEmpty() || isToBeRepeated(its)) ids.add(idOf(name));
        });
        return ids;
    }

    private boolean isToBeRepeated(List<Manifest> its) {
        return !its.getLast().id().equals(backup.id())
                && its.size() <= REPETITIONS.size()
                && time.isAfter(
                        its.getFirst()
                                .time()
                                .plusMillis(REPETITIONS.get(its.size() - 1).toMillis()));
    }

    private TableId idOf(String name) {
        return Objects.requireNonNull(logged.get(name)).id();
    }

    /// The log knows only a time by which a table had its name, which any later change moves. A
    /// predecessor with isolation shows by its history whether it still served; another cannot.
    private void distrustPredecessor(LoggedTable successor) {
        String name = successor.table().name();
        if (!successor.mayBeCreatedAfter(time)
                || idOf(name).equals(successor.id())
                || sources.remove(name) == null) return;
        tables.remove(name);
        missing.put(name, "it was replaced about then, and the log does not tell exactly when");
    }

    /// The log has only the name that a new database had at the end of the segment.
    private void noteUnknownName(LoggedTable table) {
        String name = table.table().name();
        if (!SavedSqlCatalog.isIn(name)
                || !table.mayBeCreatedAfter(time)
                || rows.table(table.id()).filter(its -> its.rows() > 0).isEmpty()) return;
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
        Optional<SavedTable> found = rows.table(table.id());
        if (found.isEmpty()) missing.put(name, rows.problem(table.id()));
        else if (LoadingMark.appliesTo(name, table.table().keepsPrefixes())
                && rows.isClosed(table.id(), found.get())) missing.put(name, HALF_RESTORED);
        else if (found.get().rows() > 0
                || !table.mayBeCreatedAfter(time)
                || !group(name).equals(name)) tables.put(name, found.get());
    }

    private void addFromBackup(String name, LoggedTable table) {
        List<Manifest> its = savesOf(table.id(), name);
        if (!its.isEmpty() || !table.mayBeCreatedAfter(time)) takeFrom(its, name, "is newer than");
    }

    /// A recovery may give an id out again, and only databases are renamed.
    private List<Manifest> savesOf(TableId id, String name) {
        return saves.stream()
                .filter(save ->
                        save.table(id)
                                .filter(its ->
                                        withoutDatabase(its.name()).equals(withoutDatabase(name)))
                                .isPresent())
                .toList();
    }

    /// `otherwise` says why there may be none.
    private void takeFrom(List<Manifest> its, String name, String otherwise) {
        LoggedTable table = Objects.requireNonNull(logged.get(name));
        sources.put(name, its);
        if (its.isEmpty())
            missing.putIfAbsent(
                    name, "it has no transactions, and " + otherwise + " backup " + backup.id());
        tables.put(
                name,
                (its.isEmpty() ? table.table() : its.getFirst().table(table.id()).orElseThrow())
                        .withName(name));
    }

    private static String withoutDatabase(String name) {
        return KeyspaceNames.belongsToSql(name) ? KeyspaceNames.suffix(name) : name;
    }

    /// Takes the newest schema of which all tables are saved.
    private void addCql() {
        logged.forEach((name, table) -> {
            if (group(name).equals(CQL)) sources.put(name, savesOf(table.id(), name));
        });
        for (Manifest schema : saves) if (addCqlOf(schema)) return;
        missing.put(CQL, "it has no transactions, and is not in backup " + backup.id());
    }

    private boolean addCqlOf(Manifest schema) {
        if (schema.tables().stream().noneMatch(table -> table.groupName().equals(CQL)))
            return false;
        Map<String, SavedTable> found = new TreeMap<>();
        Manifest oldest = schema;
        for (Map.Entry<String, TableId> each : schema.tableIds().orElseThrow().entrySet()) {
            if (GatewayTables.gatewayOf(each.getKey(), true).filter("cql"::equals).isEmpty())
                continue;
            Manifest save =
                    savesOf(each.getValue(), each.getKey()).stream()
                            .filter(its -> !its.time().isAfter(schema.time()))
                            .findFirst()
                            .orElse(null);
            if (save == null) return false;
            save.table(each.getKey())
                    .filter(table -> table.groupName().equals(CQL))
                    .ifPresent(table -> found.put(table.name(), table));
            if (oldest.time().isAfter(save.time())) oldest = save;
        }
        tables.putAll(found);
        noteOlder(CQL, CQL, oldest);
        return true;
    }

    /// Its catalog says which keyspaces count: the cleaner drops the others at any time.
    private void checkDatabase(SavedTable main) {
        StoredCatalog stored = rows.catalog(idOf(main.name()), main);
        boolean isNeeded = !stored.isTemporary() && !stored.isBeingCreated();
        Set<String> used = isNeeded ? stored.keyspaces() : new TreeSet<>();
        for (Map<String, ?> byName : List.of(tables, sources, missing))
            byName.keySet()
                    .removeIf(name -> group(name).equals(main.name()) && !used.contains(name));
        if (!isNeeded) {
            if (!stored.isTemporary())
                gaps.add(
                        new Gap(
                                main.name(),
                                false,
                                main.name() + " is left out: a restore was still creating it"));
            return;
        }
        if (stored.stage() == StoredCatalog.Stage.OVERWRITING) {
            missing.put(main.name(), HALF_RESTORED);
            tables.remove(main.name());
            sources.keySet().removeAll(used);
        }
        sqlNames.putAll(
                StoredTableNames.of(
                        KeyspaceNames.databaseOf(main.name()).orElseThrow(), stored.catalog()));
        sqlNames.remove(main.name());
        for (TableDefinition table : stored.catalog().tables()) {
            String name = table.storage().keyspace().name();
            List<Manifest> its = sources.get(name);
            if (!tables.containsKey(name)) missing.putIfAbsent(name, "the log does not have it");
            if (its == null) continue;
            takeFrom(
                    its.stream()
                            .filter(save ->
                                    bases.hadStorage(
                                            save,
                                            save.table(idOf(name)).orElseThrow(),
                                            table.storage().id()))
                            .toList(),
                    name,
                    "was truncated or rewritten after");
        }
    }

    private void noteMerged(String name, LoggedTable table) {
        if (!table.isMerged() || !tables.containsKey(name)) return;
        gaps.add(
                new Gap(
                        group(name),
                        false,
                        shown(name)
                                + " is an available table, so it is only about as of that moment: "
                                + rows.mergedStates(table.id())));
    }

    private void noteOlder(String group, String shown, Manifest save) {
        boolean hasLaterRows = rows.hasLaterRows(save);
        if (hasLaterRows && SavedSqlCatalog.isIn(group))
            tables.computeIfPresent(
                    group, (_, main) -> rows.withCountersOf(save, idOf(group), main));
        gaps.add(
                new Gap(
                        group,
                        false,
                        shown
                                + " does not support transactions, and is as in the backup of "
                                + save.instant()
                                + (hasLaterRows
                                        ? ", which was still reading at the moment, so rows can have LATER writes; a moment before that backup has none"
                                        : "")));
        save.gaps().stream().filter(gap -> gap.table().equals(group)).forEach(gaps::add);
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
