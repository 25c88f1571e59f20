package io.capstan.backup.job;

import io.capstan.backup.BackupException;
import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.SqlCatalog;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.cluster.TableWriter;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.PolicyOptions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Makes tables of a cluster equal to saved ones. It writes only differences and keeps no state, so
/// running it again continues an interrupted restore.
///
/// Invariants
/// 1. [#prepare] makes all checks and changes nothing.
/// 2. Without `replace`, an existing table may hold only rows that the backup holds too.
public final class RestoreJob {
    /// The options that decide how rows are ordered and written.
    private static final List<String> FIXED_OPTIONS =
            List.of("partitioning", "replication", "conflict");

    private final CapstanClient client;
    private final BackupLocation target;
    private final RestoreOptions options;
    private final Progress progress;

    // All by their names in the cluster.
    private final Map<String, SavedTable> tables = new TreeMap<>();
    private final Map<String, TablePolicy> missingTables = new TreeMap<>();
    private final Map<String, SqlCatalog> catalogs = new TreeMap<>();

    private long changedRows;

    private RestoreJob(
            CapstanClient client,
            BackupLocation target,
            RestoreOptions options,
            Progress progress) {
        this.client = client;
        this.target = target;
        this.options = options;
        this.progress = progress;
    }

    public static RestoreJob prepare(
            CapstanClient client,
            BackupLocation target,
            List<SavedTable> tables,
            RestoreOptions options,
            Progress progress) {
        options.checkNames(tables);
        RestoreJob job = new RestoreJob(client, target, options, progress);
        List<String> existing = job.existingTables();
        int nodes = client.nodes().size();
        if (nodes == 0) throw new BackupException("the cluster is still being created; try again");
        for (SavedTable table : tables) job.add(table, existing, nodes);
        return job;
    }

    private List<String> existingTables() {
        return client.tables().stream().map(TableEntry::name).toList();
    }

    private void add(SavedTable saved, List<String> existing, int nodes) {
        String name = options.newName(saved.name());
        tables.put(name, saved);
        if (SqlCatalog.isIn(name))
            catalogs.put(name, new SqlCatalog(saved.read(target), options::newName));
        if (!existing.contains(name)) {
            missingTables.put(name, options.newPolicy(saved, nodes));
            return;
        }
        Table table = client.table(name);
        requireSameKind(table, saved);
        if (!options.replace()) requireNoOtherData(table, saved);
    }

    private static void requireSameKind(Table table, SavedTable saved) {
        Map<String, String> actual = PolicyOptions.toOptions(table.policy());
        for (String option : FIXED_OPTIONS)
            if (!Objects.equals(actual.get(option), saved.options().get(option)))
                throw new BackupException(
                        "table %s exists, and its option %s is not the saved one; drop it, or"
                                + " restore under another name",
                        table.name(), option);
    }

    private void requireNoOtherData(Table table, SavedTable saved) {
        SqlCatalog catalog = catalogs.get(table.name());
        if (catalog != null && !catalog.includesDefinitionsOf(client, table))
            throw hasOtherData(table);
        compare(
                "checking",
                table,
                saved,
                (current, wanted) -> {
                    if (!current.isDeleted()
                            && !valueBytes(wanted).containsAll(valueBytes(current)))
                        throw hasOtherData(table);
                });
    }

    /// Without expiries, because a table's ttl gives one to restored values that had none.
    private static List<Bytes> valueBytes(SavedRow row) {
        return row.values().stream().map(SavedRow.Value::bytes).toList();
    }

    private static BackupException hasOtherData(Table table) {
        String name = TableSelection.nameFor(table.name());
        return new BackupException(
                "%s holds data that the backup lacks; nothing was changed. Discard that data with"
                        + " --replace, or use --rename %s=NEW",
                name, name);
    }

    /// Returns how many rows it wrote or deleted.
    public long run() {
        missingTables.forEach(client::createTable);
        if (options.replace()) catalogs.keySet().forEach(this::clearDatabase);
        tables.forEach((name, saved) -> writeRows(client.table(name), saved));
        catalogs.forEach((name, catalog) -> catalog.publish(client, client.table(name)));
        return changedRows;
    }

    private void clearDatabase(String database) {
        SqlCatalog.remove(client, client.table(database));
        for (String name : existingTables())
            if (TableSelection.nameFor(name).equals(database) && !tables.containsKey(name))
                client.dropTable(name);
    }

    private void writeRows(Table table, SavedTable saved) {
        TableWriter writer = new TableWriter(client, table);
        compare(
                "restoring",
                table,
                saved,
                (current, wanted) -> {
                    if (current.equals(wanted)) return;
                    progress.throttle();
                    writer.replace(current, wanted);
                    changedRows++;
                });
        writer.flush();
    }

    private void compare(
            String step, Table table, SavedTable saved, BiConsumer<SavedRow, SavedRow> action) {
        progress.begin(step + " " + table.name(), saved.rows(), "rows");
        boolean hasCatalog = catalogs.containsKey(table.name());
        new CurrentRows(table)
                .read()
                .compareWith(
                        saved.read(target),
                        (current, wanted) -> {
                            if (!wanted.isDeleted()) progress.advance();
                            if (!hasCatalog || !SqlCatalog.isCatalogRow(wanted))
                                action.accept(current, wanted);
                        });
    }
}
