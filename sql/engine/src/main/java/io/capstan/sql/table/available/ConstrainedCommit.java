package io.capstan.sql.table.available;

import io.capstan.core.format.Feature;
import io.capstan.sql.cell.ConstraintNeeds;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The commit of a transaction that has touched the [CellConstraints] of available tables.
///
/// It writes its index entries, looks for the marks of deleted parents, reserves its decrements,
/// and decides. From the second step on, [AllReplicas#awaitCommits] can end it.
final class ConstrainedCommit {

    /// It begins again after a wait for a parent, and after a shortage.
    private static final int MAX_ATTEMPTS = 10;

    /// With less time left and more rows to reserve, it commits through the main keyspace.
    private static final Duration MIN_TIME_TO_DECIDE = Duration.ofMillis(1_500);

    private final SqlTransaction transaction;
    private final Database database;
    private final AvailableWrites writes;
    private final ShareCommit shares;
    private final Map<Integer, List<HeldRows.HeldRow>> byTable = new TreeMap<>();

    ConstrainedCommit(SqlTransaction transaction) {
        this.transaction = transaction;
        database = transaction.database();
        writes = AvailableWrites.of(transaction);
        shares = new ShareCommit(database, writes.store);
    }

    void run(Runnable commitStore) {
        database.waitLimit().requireThread();
        for (HeldRows.HeldRow row : writes.held().all())
            if (!writes.isDiscarded(row.format().table()))
                byTable.computeIfAbsent(row.format().table().oid(), _ -> new ArrayList<>())
                        .add(row);
        for (List<HeldRows.HeldRow> rows : byTable.values())
            shares.prepareRecounts(
                    rows.getLast().format(), rows.stream().map(HeldRows.HeldRow::edit).toList());
        if (isLarge()) transaction.noteRowLock();
        if (transaction.schema().isChanging()) transaction.schema().lockVersion();
        for (int attempt = 1; !commits(commitStore); attempt++)
            if (attempt == MAX_ATTEMPTS) throw BoundedRow.overtaken();
    }

    private boolean isLarge() {
        return writes.held().all().size() > ConstraintNeeds.MAX_ROWS_ALONE
                || writes.held().all().stream()
                                .filter(row -> !row.format().constraints().bounds().isEmpty())
                                .count()
                        > ConstraintNeeds.MAX_BOUNDED_ROWS_ALONE;
    }

    private boolean commits(Runnable commitStore) {
        CommitBasis basis =
                transaction.writesBesideAvailableRows()
                        ? CommitBasis.read(database, transaction.store(), tablesToExpect())
                        : null;
        SqlCatalog catalog =
                basis == null
                        ? database.recentCatalog()
                        : transaction.schema().isChanging()
                                ? transaction.catalog()
                                : basis.catalog();
        writes.parents().requireSameChildren(catalog);
        List<AvailableWrites.Change> changes =
                writes.foundParents.withNotes(
                        writes.changesFor(catalog),
                        catalog,
                        database.store().isKnownToAllow(Feature.AVAILABLE_PARENTS));
        writes.store.writeEntries(changes.stream().map(AvailableWrites.Change::write).toList());
        writes.store.limitDecision();
        if (writes.parents().lockMarked(changes, catalog)) return false;
        try {
            List<KvCells.RowWrite> rows = new ArrayList<>();
            for (AvailableWrites.Change change : changes) {
                if (basis == null
                        && !change.format().constraints().bounds().isEmpty()
                        && writes.store.timeToDecide().compareTo(MIN_TIME_TO_DECIDE) < 0)
                    basis = replaceDeadline(catalog);
                rows.add(shares.book(change));
            }
            decide(rows, basis, commitStore);
            return true;
        } catch (ShareCommit.Shortage shortage) {
            shares.release();
            shares.overcome(shortage, changes);
            return false;
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNKNOWN_COMMIT) shares.release();
            throw failure;
        }
    }

    /// Whoever waits for the reservations so far changes the guard only after the deadline. So a
    /// guard that was read before then can take its place.
    private CommitBasis replaceDeadline(SqlCatalog used) {
        transaction.noteRowLock();
        var basis = CommitBasis.read(database, transaction.store(), tablesToExpect());
        if (writes.store.timeToDecide().isNegative()
                || !tablesToExpect().stream()
                        .allMatch(oid -> used.entry(oid).equals(basis.catalog().entry(oid))))
            throw BoundedRow.overtaken();
        return basis;
    }

    /// A schema change has locked the whole catalog.
    private Set<Integer> tablesToExpect() {
        Set<Integer> oids = new TreeSet<>();
        if (transaction.schema().isChanging()) return oids;
        oids.addAll(byTable.keySet());
        oids.addAll(writes.parents().tableOids);
        return oids;
    }

    private void decide(
            List<KvCells.RowWrite> rows, @Nullable CommitBasis basis, Runnable commitStore) {
        if (basis == null) {
            commitStore.run();
            if (!rows.isEmpty()) writes.store.write(rows, database.reads());
            return;
        }
        if (transaction.schema().isChanging()) basis.lock(transaction.store());
        else basis.expect(transaction.store());
        writes.parents().commit(() -> writes.writeWith(rows, commitStore));
    }

    /// `format` takes the names of the table and of the constraint.
    static SqlException violation(
            SqlState state,
            String format,
            Database database,
            TableDefinition table,
            String constraint) {
        return new SqlException(state, SqlErrors.format(format, table.name(), constraint))
                .withTable(
                        database.cachedCatalog().entry(table.schemaOid()).orElse(null)
                                        instanceof SchemaDefinition schema
                                ? schema.name()
                                : "",
                        table.name())
                .withConstraint(constraint);
    }
}
