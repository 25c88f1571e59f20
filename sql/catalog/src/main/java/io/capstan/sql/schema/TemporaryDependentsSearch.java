package io.capstan.sql.schema;

import io.capstan.sql.schema.TemporaryDependents.Marked;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Finds the [TemporaryDependents] in a session's catalog, as `DROP ... CASCADE` would. A use that
/// it cannot take out stays in the catalog, which then cannot be committed.
public final class TemporaryDependentsSearch {
    private final SqlCatalog catalog;
    private final String mainKeyspace;
    private final Deque<CatalogEntry> pending = new ArrayDeque<>();
    private final Set<Integer> endingOids = new TreeSet<>();
    private final Map<Integer, CatalogEntry> ending = new TreeMap<>();

    /// What remains of the entries that need a marker.
    private final Map<Integer, CatalogEntry> rests = new TreeMap<>();

    private final Set<Integer> oidsWithColumns = new TreeSet<>();

    /// `changes` lead to the catalog from one that has no dependents.
    public TemporaryDependentsSearch(CatalogChanges changes, String mainKeyspace) {
        this.mainKeyspace = mainKeyspace;
        catalog = changes.after();
        pending.addAll(changes.later(CatalogEntry.class));
        // A view's bindings are an entry of their own.
        for (ObjectComment property : changes.later(ObjectComment.class))
            catalog.entry(property.objectOid()).ifPresent(pending::add);
    }

    /// `stored` gets an entry's oid and the marker that it needs, and returns the one to store.
    public TemporaryDependents run(BiFunction<Integer, TemporaryParts, TemporaryParts> stored) {
        while (!pending.isEmpty()) visit(pending.remove());
        List<CatalogEntry> entries = new ArrayList<>();
        List<Marked> marked = new ArrayList<>();
        for (CatalogEntry entry : ending.values()) {
            int oid = entry.oid();
            if (entry instanceof TableDefinition)
                marked.add(new Marked(entry, null, stored.apply(oid, marker(entry, null))));
            else entries.add(entry);
            if (entry instanceof SchemaObject part && part.concernsWriters())
                catalog.entry(part.parentOid())
                        .ifPresent(parent -> rests.putIfAbsent(parent.oid(), parent));
        }
        rests.forEach((oid, rest) -> {
            CatalogEntry whole = catalog.entry(oid).orElseThrow();
            if (!ends(oid))
                marked.add(new Marked(whole, rest, stored.apply(oid, marker(whole, rest))));
        });
        return new TemporaryDependents(List.copyOf(entries), List.copyOf(marked));
    }

    private TemporaryParts marker(CatalogEntry whole, @Nullable CatalogEntry rest) {
        List<Integer> storageIds = new ArrayList<>();
        if (whole instanceof TableDefinition table) storageIds.addAll(table.storageIds());
        if (rest instanceof TableDefinition table) storageIds.removeAll(table.storageIds());
        return new TemporaryParts(
                0,
                rest == null ? 0 : whole.oid(),
                oidsWithColumns.contains(whole.oid()),
                catalog.childrenOf(RowPolicy.class, whole.oid()).stream()
                        .anyMatch(policy -> ends(policy.oid())),
                List.copyOf(storageIds),
                storedEntriesUsedByParts(whole, rest));
    }

    /// Directly or not: a column of a domain over a composite type also uses that type.
    private List<Integer> storedEntriesUsedByParts(
            CatalogEntry whole, @Nullable CatalogEntry rest) {
        Deque<ObjectUse> uses = new ArrayDeque<>(usesIn(whole));
        if (rest != null) uses.removeAll(usesIn(rest));
        for (SchemaObject part : catalog.childrenConcerningWriters(whole.oid()))
            if (ends(part.oid())) uses.addAll(usesIn(part));
        Set<Integer> seen = new TreeSet<>(List.of(whole.oid()));
        while (!uses.isEmpty()) {
            CatalogEntry used = catalog.entry(uses.remove().usedEntryOid()).orElse(null);
            if (used != null && seen.add(used.oid())) uses.addAll(usesIn(used));
        }
        return seen.stream()
                .filter(oid -> oid >= SqlCatalog.FIRST_USER_OID && oid != whole.oid() && !ends(oid))
                .toList();
    }

    private List<ObjectUse> usesIn(CatalogEntry entry) {
        return ObjectUse.recordedIn(entry, catalog, _ -> true);
    }

    private boolean ends(int oid) {
        return SchemaDefinition.isOfThisSession(oid) || endingOids.contains(oid);
    }

    /// `column` is 0 for the whole object.
    private boolean ends(int oid, int column) {
        return ends(oid)
                || (rests.containsKey(oid)
                        && TemporaryDependents.lostColumns(
                                        catalog.entry(oid).orElseThrow(), rests.get(oid))
                                .stream()
                                .anyMatch(lost -> lost.number() == column));
    }

    private void visit(CatalogEntry entry) {
        if (ends(entry.oid()) || SchemaDefinition.isTemporary(entry.oid())) return;
        List<ObjectUse> uses = ObjectUse.recordedIn(entry, catalog, this::ends);
        if (endsAsWhole(entry, uses)) {
            ending.put(entry.oid(), entry);
            endingOids.addAll(TemporaryDependents.oidsOf(entry));
            visitUsersOf(entry);
        } else if (canBeMarked(entry)) visitParts(entry, uses);
    }

    private void visitParts(CatalogEntry entry, List<ObjectUse> uses) {
        CatalogEntry rest = entry;
        for (ObjectUse use : uses) rest = TemporaryDependents.without(rest, use);
        boolean hasColumns =
                !TemporaryDependents.lostColumns(entry, rest).isEmpty()
                        || (!(entry instanceof ViewDefinition)
                                && CatalogTypes.columnsOf(entry).stream()
                                        .anyMatch(this::hasEndingFields));
        if (!hasColumns && rest.equals(entry)) return;
        boolean isNews = !rest.equals(rests.put(entry.oid(), rest));
        if (hasColumns) isNews |= oidsWithColumns.add(entry.oid());
        if (!isNews) return;
        List<Integer> parts = TemporaryDependents.oidsOf(entry);
        parts.removeAll(TemporaryDependents.oidsOf(rest));
        endingOids.addAll(parts);
        visitUsersOf(entry);
    }

    private boolean hasEndingFields(TableColumn column) {
        return catalog.types()
                .entryOf(column.type())
                .filter(type -> oidsWithColumns.contains(type.oid()))
                .isPresent();
    }

    private void visitUsersOf(CatalogEntry entry) {
        for (int oid : TemporaryDependents.oidsOf(entry))
            pending.addAll(catalog.usersOf(CatalogEntry.class, oid));
    }

    /// The writers of a table without isolation could not ask whether the session lives.
    private static boolean canBeMarked(@Nullable CatalogEntry entry) {
        return !(entry instanceof TableDefinition table)
                || table.storage().keyspace().transactional();
    }

    private boolean endsAsWhole(CatalogEntry entry, List<ObjectUse> uses) {
        return switch (entry) {
            case ObjectComment comment -> ends(comment.objectOid(), comment.column());
            case CompositeDefinition _, TableType _, SequenceDefinition _, SchemaDefinition _ ->
                    false;
            case DomainDefinition domain ->
                    uses.stream()
                            .anyMatch(use ->
                                    domain.without(SchemaObject.Dependency.on(use.usedOid()))
                                            .isEmpty());
            case SchemaObject object ->
                    canBeMarked(catalog.entry(object.parentOid()).orElse(null))
                            && (!uses.isEmpty()
                                    || ends(object.parentOid(), object.parentColumn())
                                    || object.dependencies().stream()
                                            .anyMatch(used -> ends(used.oid(), used.column())));
            case ViewDefinition _ ->
                    uses.stream().anyMatch(use -> use.part() != ObjectUse.Part.DEFAULT);
            case TableDefinition table ->
                    table.isMaterializedView()
                            && table.storage().keyspace().name().equals(mainKeyspace)
                            && uses.stream().anyMatch(use -> use.part() != ObjectUse.Part.INDEX);
        };
    }
}
