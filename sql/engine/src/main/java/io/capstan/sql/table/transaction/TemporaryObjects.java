package io.capstan.sql.table.transaction;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.ObjectComment;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.TableClauses;
import java.util.List;
import java.util.Map;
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
/// 2. No permanent entry depends on a temporary one. A temporary one may depend on a permanent one,
///    of which other sessions know nothing; it goes when that is dropped, and the first statement
///    that would have used it [fails][#requireNoneLostFor].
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
    record Savepoint(List<CatalogEntry> entries, int writes) {}

    private final TemporaryRows rows = new TemporaryRows();
    private final Map<Integer, SequenceCounter> counters = new TreeMap<>();
    private List<CatalogEntry> committed = List.of();
    private List<CatalogEntry> entries = List.of();
    private @Nullable SqlCatalog lastPermanent;
    private SqlCatalog combined = SqlCatalog.INITIAL;
    private int nextId = SchemaDefinition.TEMPORARY.oid() + 1;
    private final Map<Integer, CatalogEntry> lost = new TreeMap<>();
    private final Set<Integer> reportedAsLost = new TreeSet<>();
    private boolean beingEdited;
    private boolean needsCleaning;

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
            combined = withoutOrphans(permanent.withAll(entries));
            for (CatalogEntry entry : entries)
                if (combined.entry(entry.oid()).isPresent()) lost.remove(entry.oid());
                else if (!reportedAsLost.contains(entry.oid()) && lost.size() < MAX_ENTRIES)
                    lost.put(entry.oid(), entry);
            lastPermanent = permanent;
        }
        return combined;
    }

    public boolean hasLostAny() {
        return !lost.isEmpty();
    }

    /// Fails once if the relation was hidden by a lost one of its name, or has lost a trigger or
    /// policy.
    public void requireNoneLostFor(Relation relation) {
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

    /// Keeps the temporary entries of an edited catalog, and returns the rest. That is `unchanged`
    /// unless it is null.
    SqlCatalog takeFrom(SqlCatalog edited, @Nullable SqlCatalog unchanged) {
        boolean hasSchema = edited.entry(SchemaDefinition.TEMPORARY.oid()).isPresent();
        if (!hasSchema && entries.isEmpty()) return edited;
        List<CatalogEntry> own = edited.temporaryEntries();
        if (own.size() > MAX_ENTRIES)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a session can have at most %s temporary objects",
                    MAX_ENTRIES);
        SqlCatalog permanent =
                unchanged != null
                        ? unchanged
                        : edited.replacing(own.stream().map(CatalogEntry::oid).toList(), List.of());
        replace(own);
        combined = edited;
        lastPermanent = permanent;
        return permanent;
    }

    @SuppressWarnings("ReferenceEquality") // most statements change nothing, and must not compare
    private void replace(List<CatalogEntry> changed) {
        if (changed == entries) return;
        entries = changed;
        lastPermanent = null;
        needsCleaning = true;
    }

    private static SqlCatalog withoutOrphans(SqlCatalog catalog) {
        SqlCatalog rest = catalog;
        for (boolean found = true; found; ) {
            found = false;
            for (CatalogEntry entry : rest.temporaryEntries()) {
                if (!isOrphan(entry, rest)) continue;
                rest = rest.without(entry.oid());
                found = true;
            }
        }
        return rest;
    }

    private static boolean isOrphan(CatalogEntry entry, SqlCatalog catalog) {
        IntPredicate gone = oid -> catalog.entry(oid).isEmpty();
        if (entry instanceof SchemaObject object)
            return (object.parentOid() != 0 && !catalog.hasObjectOrPart(object.parentOid()))
                    || object.dependencies().stream()
                            .anyMatch(used -> !catalog.hasObjectOrPart(used.oid()));
        if (entry instanceof ViewDefinition view)
            return view.dependencies().stream().anyMatch(read -> gone.test(read.oid()));
        if (entry instanceof TableDefinition table)
            return table.traits().parentOids().stream().anyMatch(gone::test);
        return entry instanceof SequenceDefinition sequence
                && sequence.owner() != null
                && gone.test(sequence.owner().tableOid());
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
        return new Savepoint(entries, rows.savepoint());
    }

    void rollbackTo(Savepoint savepoint) {
        replace(savepoint.entries());
        rows.rollbackTo(savepoint.writes());
    }

    void rollback() {
        rollbackTo(new Savepoint(committed, 0));
    }

    /// DISCARD TEMP, which a rollback undoes. The schema stays.
    public void discard() {
        lost.clear();
        reportedAsLost.clear();
        if (exist()) replace(List.of(SchemaDefinition.TEMPORARY));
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
        if (needsCleaning || hasWritten) clean(permanent);
        committed = entries;
        needsCleaning = false;
    }

    /// Carries out ON COMMIT, and frees what no definition names any more.
    private void clean(SqlCatalog permanent) {
        SqlCatalog catalog = over(permanent);
        List<TableDefinition> dropped = tablesWith(TableClauses.OnCommit.DROP, catalog);
        for (TableDefinition table : dropped) catalog = without(table, catalog);
        if (!dropped.isEmpty()) {
            catalog = withoutOrphans(catalog);
            replace(catalog.temporaryEntries());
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
        for (CatalogEntry entry : rest.temporaryEntries())
            if (entry instanceof ObjectComment comment && isPartOf(table, comment.objectOid()))
                rest = rest.without(comment.oid());
        return rest;
    }

    private static boolean isPartOf(TableDefinition table, int oid) {
        return oid == table.oid()
                || table.constraintOids().containsValue(oid)
                || table.allIndexes().stream().anyMatch(index -> index.oid() == oid);
    }
}
