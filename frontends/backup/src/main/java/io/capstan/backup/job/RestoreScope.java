package io.capstan.backup.job;

import io.capstan.backup.cluster.ClosableTable;
import io.capstan.backup.cluster.CurrentRows;
import io.capstan.backup.cluster.Snapshot;
import io.capstan.backup.cluster.TableSelection;
import io.capstan.backup.compat.EarlierBackups;
import io.capstan.backup.compat.EarlierRoleRows;
import io.capstan.backup.format.SavedTable;
import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.backup.store.BackupLocation;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.store.Keyspace;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// The saved and the present tables of one [RestoreJob], all by their names in the cluster, and the
/// comparison of their rows.
final class RestoreScope {
    static final String CQL = "cql.*";

    final Map<String, TableEntry> existing;
    final Map<String, SavedTable> tables = new TreeMap<>(GatewayRestore.ORDER);
    final Map<String, TablePlan> plans = new TreeMap<>();
    final Map<String, DatabaseRestore> databases = new TreeMap<>();

    private final CapstanClient client;
    private final BackupLocation target;
    private final Progress progress;

    RestoreScope(
            CapstanClient client,
            BackupLocation target,
            Progress progress,
            Map<String, TableEntry> existing) {
        this.client = client;
        this.target = target;
        this.progress = progress;
        this.existing = existing;
    }

    Optional<DatabaseRestore> databaseOf(String table) {
        return Optional.ofNullable(databases.get(TableSelection.nameFor(table)));
    }

    boolean isOfCql(String name) {
        return groupOf(name).equals(CQL);
    }

    /// The name by which users select a present or saved table.
    String groupOf(String name) {
        return TableSelection.nameFor(savedOrEmpty(name).withName(name).groupName());
    }

    SavedTable savedOrEmpty(String name) {
        return Objects.requireNonNullElseGet(
                tables.get(name), () -> SavedTable.empty(name, policyOf(name)));
    }

    TablePlan planOf(String name) {
        return Objects.requireNonNull(plans.get(name));
    }

    TablePolicy policyOf(String name) {
        TableEntry table = existing.get(name);
        return table != null ? table.policy() : planOf(name).policy();
    }

    void compare(
            String step, String name, SavedTable saved, BiConsumer<SavedRow, SavedRow> action) {
        progress.begin(step + " " + name, saved.rows(), "rows");
        compare(name, SavedSlice.all(saved), action);
    }

    /// Leaves out the SQL engine's own rows. Removes the leases of sagas, so that none runs on.
    /// Several threads may compare slices at once.
    void compare(String name, SavedSlice slice, BiConsumer<SavedRow, SavedRow> action) {
        compare(name, databaseOf(name).isPresent(), slice, action);
    }

    /// For a node, which knows nothing of the databases.
    void compare(
            String name, boolean isSql, SavedSlice slice, BiConsumer<SavedRow, SavedRow> action) {
        SavedTable saved = slice.table();
        boolean hasCells = Keyspace.of(name, policyOf(name)).hasCells();
        RowCursor current =
                existing.containsKey(name)
                        ? new CurrentRows(client, client.table(name))
                                .readBetween(slice.after(), slice.last())
                        : RowCursor.empty();
        current.compareWith(
                slice.read(target),
                (before, wanted) -> {
                    if (!wanted.isDeleted()) progress.advance();
                    Bytes key = saved.partitioning().key(wanted.routingKey());
                    if (GatewayRestore.staysAsItIs(saved, key)) return;
                    if (SagaRows.isLease(name, key)) {
                        if (!before.isDeleted())
                            action.accept(before, new SavedRow(wanted.routingKey(), List.of()));
                    } else if (!isSql
                            || !isEnginesOwn(hasCells ? CellLayout.sqlKey(key) : key, wanted))
                        action.accept(
                                before, EarlierRoleRows.upgraded(saved, key, wanted, this::allows));
                });
    }

    private boolean allows(Feature feature) {
        return Snapshot.clusterVersion(client) >= feature.since();
    }

    ClosableTable closable(String name) {
        return new ClosableTable(client.table(name));
    }

    private static boolean isEnginesOwn(Bytes key, SavedRow saved) {
        return key.startsWith(StoredCatalog.PREFIX) || EarlierBackups.isVersionCopy(key, saved);
    }
}
