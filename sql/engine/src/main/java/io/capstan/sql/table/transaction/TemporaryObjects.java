package io.capstan.sql.table.transaction;

import io.capstan.core.format.Feature;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CatalogChanges;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.ObjectUse;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TemporaryDependents;
import io.capstan.sql.schema.TemporaryDependentsSearch;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.syntax.TableClauses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The temporary tables, views, sequences, types and functions of one session.
///
/// Their definitions are catalog entries that the session lays over the database's catalog. Like
/// their rows and counters, they exist only in its memory. So no other session, backup or cleaner
/// meets them, and they end with the session however that ends.
///
/// Invariants
/// 1. An entry is temporary exactly if its oid [says so][SchemaDefinition#isTemporary].
/// 2. No stored entry depends on a temporary one: the session keeps such [TemporaryDependents] too.
/// 3. A temporary entry may depend on a permanent one, of which other sessions know nothing; it
///    goes when that is dropped, and the first statement that would have used it
///    [fails][#requireNoneLostFor].
/// 4. Between transactions, the session holds the [TemporaryLocks] of exactly its markers.
public final class TemporaryObjects {
    /// With more entries, a statement fails with 54000.
    private static final int MAX_ENTRIES = 10_000;

    /// Ends an attempt that has guessed wrongly what its statement creates or changes.
    public static final class OtherPersistence extends RuntimeException {
        public OtherPersistence() {
            super(null, null, false, false);
        }
    }

    /// A state to which the objects can return.
    record Savepoint(List<CatalogEntry> entries, TemporaryDependents dependents, int writes) {}

    private final Database database;
    private final TemporaryLocks locks;
    private final Set<Integer> lostMarkerOids = new TreeSet<>();
    private final TemporaryRows rows = new TemporaryRows();
    private final Map<Integer, SequenceCounter> counters = new TreeMap<>();
    private Savepoint committed = new Savepoint(List.of(), TemporaryDependents.NONE, 0);
    private List<CatalogEntry> entries = List.of();
    private TemporaryDependents dependents = TemporaryDependents.NONE;

    /// Those of all entries that have been dependents since the last commit.
    private final Set<Integer> dependentOids = new TreeSet<>();

    private @Nullable SqlCatalog lastPermanent;
    private SqlCatalog combined = SqlCatalog.INITIAL;
    private int nextId = SchemaDefinition.FIRST_TEMPORARY_OID;
    private final Map<Integer, CatalogEntry> lost = new TreeMap<>();
    private final Set<Integer> reportedAsLost = new TreeSet<>();

    /// [Those][TemporaryDependents#oidsOfLossesIn] in `combined` of which the session has not
    /// heard.
    private final Set<Integer> lossesOfDependents = new TreeSet<>();

    private boolean beingEdited;
    private boolean needsCleaning;

    TemporaryObjects(Database database) {
        this.database = database;
        locks = new TemporaryLocks(database);
    }

    public TemporaryLocks locks() {
        return locks;
    }

    /// Rows count against `account`. A write beyond `limitBytes` fails with 53200.
    public void chargeTo(StatementMemory account, long limitBytes) {
        rows.chargeTo(account, limitBytes);
    }

    /// Whether the session has its schema.
    public boolean exist() {
        return !entries.isEmpty();
    }

    /// Whether the running schema statement holds no lock, and may change only temporary objects.
    public boolean areBeingEdited() {
        return beingEdited;
    }

    public void setBeingEdited(boolean edited) {
        beingEdited = edited;
    }

    /// Ends the attempt of the running schema statement unless it is for such objects.
    public void requireAttemptFor(boolean temporaryObjects) {
        if (beingEdited != temporaryObjects) throw new OtherPersistence();
    }

    int newId() {
        if (!SchemaDefinition.isTemporary(nextId))
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the session has used up its oids for temporary objects")
                    .withHint("Connect again.");
        return nextId++;
    }

    /// The session's view of a catalog. It is the same instance for as long as neither changes.
    public SqlCatalog over(SqlCatalog permanent) {
        if (entries.isEmpty()) return permanent;
        if (!permanent.equals(lastPermanent)) {
            combined = dependents.addedTo(permanent, entries, lostMarkerOids);
            lossesOfDependents.clear();
            lossesOfDependents.addAll(dependents.oidsOfLossesIn(combined, permanent));
            lossesOfDependents.removeAll(lostMarkerOids);
            lossesOfDependents.removeAll(reportedAsLost);
            for (CatalogEntry entry : entries)
                if (combined.entry(entry.oid()).isPresent()) lost.remove(entry.oid());
                else if (!reportedAsLost.contains(entry.oid()) && lost.size() < MAX_ENTRIES)
                    lost.put(entry.oid(), entry);
            lastPermanent = permanent;
        }
        return combined;
    }

    public boolean mayHaveLostAny() {
        return !lost.isEmpty() || locks.holdsAny() || !lossesOfDependents.isEmpty();
    }

    /// Fails once, whatever the statement uses. What has lost one part loses all.
    public void requireNoDependentLost() {
        if (lossesOfDependents.isEmpty()) return;
        for (int oid : lossesOfDependents)
            if (dependents.markerOids().contains(oid)) {
                locks.release(oid);
                lostMarkerOids.add(oid);
            } else reportedAsLost.add(oid);
        lossesOfDependents.clear();
        lastPermanent = null;
        throw TemporaryLocks.loss();
    }

    /// Fails once if the relation was hidden by a lost one of its name, or has lost a part.
    public void requireNoneLostFor(Relation relation, SqlTransaction transaction) {
        SqlCatalog catalog = transaction.catalog();
        List<Integer> oids = new ArrayList<>(List.of(relation.oid()));
        if (catalog.entry(relation.oid()).orElse(null) instanceof TableDefinition table)
            catalog.withDescendants(table).forEach(each -> oids.add(each.oid()));
        failIfLost(
                oids.stream()
                        .distinct()
                        .flatMap(oid -> dependents.markerOf(oid).stream())
                        .map(TemporaryParts::oid)
                        .filter(oid -> locks.giveUpIfLost(oid, transaction))
                        .toList());
        for (CatalogEntry entry : List.copyOf(lost.values())) {
            String name =
                    entry instanceof RelationDefinition old
                                    && old.name().equals(relation.name())
                                    && !SchemaDefinition.isTemporary(relation.oid())
                            ? old.name()
                            : entry instanceof SchemaObject part
                                            && part.parentOid() == relation.oid()
                                    ? part.name()
                                    : "";
            if (name.isEmpty()) continue;
            lost.remove(entry.oid());
            reportedAsLost.add(entry.oid());
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "temporary object \"%s\" is gone, because another session has dropped an object that it used",
                            name)
                    .because(SqlException.Reason.NOT_OF_CATALOG)
                    .withHint("Create it again, or repeat the statement to do without it.");
        }
    }

    private void failIfLost(List<Integer> markerOids) {
        if (markerOids.isEmpty()) return;
        lostMarkerOids.addAll(markerOids);
        lastPermanent = null;
        throw TemporaryLocks.loss();
    }

    /// Verifies the locks of the session's markers, and takes those of its new ones.
    public void beforeCommit(SqlTransaction transaction) {
        failIfLost(locks.giveUpLostAtCommit(transaction));
        if (transaction.schema().isChanging())
            for (int oid : dependents.markerOids())
                if (!lostMarkerOids.contains(oid)) locks.hold(oid);
    }

    /// Keeps the temporary entries of an edited catalog and their dependents, and returns the rest.
    /// `earlier` was the rest before the edit.
    SqlCatalog takeFrom(SqlCatalog changed, SqlCatalog earlier) {
        requireNoDependentLost();
        SqlCatalog edited =
                changed.hasTemporaryParts() && !beingEdited
                        ? locks.admit(changed.changesSince(over(earlier)))
                        : changed;
        boolean hasSchema = edited.entry(SchemaDefinition.TEMPORARY.oid()).isPresent();
        if (!hasSchema && entries.isEmpty()) return edited;
        List<CatalogEntry> own = edited.temporaryEntries();
        TemporaryDependents found = dependentsIn(edited.changesSince(earlier), !beingEdited);
        if (own.size() + found.entries().size() > MAX_ENTRIES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can have at most %s temporary objects",
                    MAX_ENTRIES);
        SqlCatalog permanent =
                beingEdited
                        ? earlier
                        : found.removedFrom(edited)
                                .replacing(own.stream().map(CatalogEntry::oid).toList(), List.of());
        replace(own, found);
        dependentOids.addAll(found.oids());
        combined = edited;
        lastPermanent = permanent;
        return permanent;
    }

    private TemporaryDependents dependentsIn(CatalogChanges changes, boolean storesMarkers) {
        TemporaryDependents found =
                new TemporaryDependentsSearch(changes, database.keyspace())
                        .run((oid, needed) -> {
                            Optional<TemporaryParts> known =
                                    dependents
                                            .markerOf(oid)
                                            .filter(old -> !lostMarkerOids.contains(old.oid()));
                            if (!storesMarkers) return known.orElse(needed);
                            return needed.withOid(
                                    known.map(TemporaryParts::oid).orElseGet(database::newId));
                        });
        if (storesMarkers) return found;
        // The session has yet to learn that another has removed these markers.
        List<TemporaryDependents.Marked> marked = new ArrayList<>(found.marked());
        for (TemporaryDependents.Marked old : dependents.marked())
            if (changes.before().entry(old.marker().oid()).isEmpty()) marked.add(old);
        return new TemporaryDependents(found.entries(), marked);
    }

    @SuppressWarnings("ReferenceEquality") // most statements change nothing, and must not compare
    private void replace(List<CatalogEntry> changed, TemporaryDependents itsDependents) {
        if (changed == entries && itsDependents == dependents) return;
        entries = changed;
        dependents = itsDependents;
        lossesOfDependents.clear();
        lastPermanent = null;
        needsCleaning = true;
    }

    /// Refuses to commit changes of the permanent catalog that use what ends with the session.
    void requireNoUseIn(CatalogChanges changes) {
        if (!exist()) return;
        SqlCatalog catalog = changes.after();
        List<CatalogEntry> users = new ArrayList<>(changes.later(CatalogEntry.class));
        dependentOids.forEach(oid -> users.addAll(catalog.usersOf(CatalogEntry.class, oid)));
        IntPredicate ends =
                oid ->
                        SchemaDefinition.isOfThisSession(oid)
                                || (dependentOids.contains(oid) && !catalog.hasObjectOrPart(oid));
        var descriptions = new ObjectDescriptions(catalog, List.of());
        for (CatalogEntry user : users)
            for (ObjectUse use : ObjectUse.recordedIn(user, catalog, ends))
                throw cannotDepend(descriptions.of(use));
        CatalogEntry user = dependents.userOfColumns(catalog).orElse(null);
        if (user != null) throw cannotDepend(descriptions.of(user));
        if (!changes.later(TemporaryParts.class).isEmpty())
            database.store()
                    .require(
                            Feature.TEMPORARY_PARTS,
                            "a part of a permanent object that uses a temporary object beyond its transaction");
    }

    private static SqlException cannotDepend(String user) {
        return SqlErrors.of(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "%s cannot depend on a temporary object beyond its transaction",
                        user)
                .because(SqlException.Reason.NOT_OF_CATALOG)
                .withHint("Make that object permanent, or drop what uses it before the commit.");
    }

    RowStore rows() {
        return rows;
    }

    /// What the rows or index entries with this storage id take.
    public long bytesOf(int storageId) {
        return rows.bytesOf(storageId);
    }

    SequenceCounter counter(SequenceDefinition sequence) {
        return counters.getOrDefault(sequence.counterId(), SequenceCounter.decode(sequence, null));
    }

    void setCounter(SequenceDefinition sequence, SequenceCounter counter) {
        counters.put(sequence.counterId(), counter);
    }

    Savepoint savepoint() {
        return new Savepoint(entries, dependents, rows.savepoint());
    }

    void rollbackTo(Savepoint savepoint) {
        replace(savepoint.entries(), savepoint.dependents());
        rows.rollbackTo(savepoint.writes());
    }

    void rollback() {
        rollbackTo(committed);
        releaseUnusedLocks();
    }

    private void releaseUnusedLocks() {
        if (locks.holdsAny()) locks.releaseAllBut(dependents.markerOids());
    }

    /// DISCARD TEMP, which a rollback undoes. The schema stays.
    public void discard() {
        lost.clear();
        reportedAsLost.clear();
        if (exist()) replace(List.of(SchemaDefinition.TEMPORARY), TemporaryDependents.NONE);
    }

    /// The tables of which a commit drops or empties.
    public static List<TableDefinition> tablesWith(
            TableClauses.OnCommit action, SqlCatalog catalog) {
        return catalog.temporaryEntries().stream()
                .map(CatalogEntry::oid)
                .filter(oid -> ObjectProperty.ON_COMMIT.of(catalog, oid).contains(action.name()))
                .flatMap(oid -> catalog.entry(oid).stream())
                .map(TableDefinition.class::cast)
                .toList();
    }

    /// Call it once the store has committed. It cannot fail.
    public void commit(SqlCatalog permanent) {
        boolean hasWritten = rows.savepoint() > 0;
        rows.commit();
        if (needsCleaning || hasWritten) {
            clean(permanent);
            committed = savepoint();
            dependentOids.clear();
            dependentOids.addAll(dependents.oids());
            lostMarkerOids.retainAll(dependents.markerOids());
            releaseUnusedLocks();
        }
        needsCleaning = false;
    }

    /// Carries out ON COMMIT, and frees what no definition names any more.
    private void clean(SqlCatalog permanent) {
        SqlCatalog catalog = over(permanent);
        List<TableDefinition> dropped = tablesWith(TableClauses.OnCommit.DROP, catalog);
        for (TableDefinition table : dropped) catalog = without(table, catalog);
        if (!dropped.isEmpty()) {
            catalog = dependents.withoutOrphans(catalog);
            replace(
                    catalog.temporaryEntries(),
                    dependentsIn(catalog.changesSince(permanent), false));
        }
        Set<Integer> used = new TreeSet<>();
        for (CatalogEntry entry : catalog.temporaryEntries()) {
            if (entry instanceof TableDefinition table) used.addAll(table.storageIds());
            if (entry instanceof SequenceDefinition sequence) used.add(sequence.counterId());
        }
        for (TableDefinition table : tablesWith(TableClauses.OnCommit.DELETE_ROWS, catalog))
            table.storageIds().forEach(used::remove);
        rows.retain(used);
        counters.keySet().retainAll(used);
    }

    private static SqlCatalog without(TableDefinition table, SqlCatalog catalog) {
        SqlCatalog rest = catalog.without(table.oid());
        for (SqlCatalog.Reference reference : rest.referencesTo(table.oid()))
            rest = rest.with(rest.table(reference.child().oid()).without(reference.key().oid()));
        return rest;
    }
}
