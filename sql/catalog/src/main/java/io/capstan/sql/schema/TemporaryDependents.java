package io.capstan.sql.schema;

import io.capstan.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/// What depends on a session's temporary objects without being temporary itself: routines,
/// operators, domains, views and defaults.
///
/// PostgreSQL drops these when the session ends. Here they stay in the session's memory, and the
/// stored catalog is from the start what PostgreSQL's becomes. So they also end with a node that
/// crashes, and no other session, dump or backup meets them.
///
/// Other dependents, such as columns, indexes, checks, triggers and policies, would have to bind
/// every writer of their table. They remain in the catalog, which then cannot be committed.
public record TemporaryDependents(List<CatalogEntry> entries, List<Default> defaults) {
    public static final TemporaryDependents NONE = new TemporaryDependents(List.of(), List.of());

    /// The default of a column that has none in the stored catalog.
    public record Default(int relationOid, int column, SqlType type, ColumnDefault value) {}

    /// Finds them in an edited catalog. `changes` lead to it from one that has none.
    public static TemporaryDependents in(CatalogChanges changes) {
        SqlCatalog catalog = changes.after();
        Set<Integer> oids = new TreeSet<>();
        IntPredicate ends = oid -> SchemaDefinition.isOfThisSession(oid) || oids.contains(oid);
        List<CatalogEntry> entries = new ArrayList<>();
        List<Default> defaults = new ArrayList<>();
        Deque<CatalogEntry> pending = new ArrayDeque<>(changes.later(CatalogEntry.class));
        // A view's bindings are an entry of their own.
        for (ObjectComment property : changes.later(ObjectComment.class))
            catalog.entry(property.objectOid()).ifPresent(pending::add);
        while (!pending.isEmpty()) {
            CatalogEntry entry = pending.remove();
            if (ends.test(entry.oid()) || SchemaDefinition.isTemporary(entry.oid())) continue;
            List<ObjectUse> uses = ObjectUse.recordedIn(entry, catalog, ends);
            if (ends.test(parentOf(entry)) || uses.stream().anyMatch(use -> ends(entry, use))) {
                entries.add(entry);
                for (int oid : oidsOf(entry)) {
                    oids.add(oid);
                    pending.addAll(catalog.usersOf(CatalogEntry.class, oid));
                }
            } else
                for (TableColumn column : CatalogTypes.columnsOf(entry))
                    if (uses.stream()
                            .anyMatch(use ->
                                    use.part() == ObjectUse.Part.DEFAULT
                                            && use.id() == column.number()))
                        defaults.add(
                                new Default(
                                        entry.oid(),
                                        column.number(),
                                        column.type(),
                                        column.defaultValue()));
        }
        defaults.removeIf(each -> oids.contains(each.relationOid()));
        return new TemporaryDependents(List.copyOf(entries), defaults.stream().distinct().toList());
    }

    /// Whether the whole entry goes with what it uses there, and other sessions can do without it.
    private static boolean ends(CatalogEntry entry, ObjectUse use) {
        return switch (entry) {
            case RoutineDefinition _, OperatorDefinition _ -> true;
            case DomainDefinition domain ->
                    domain.without(SchemaObject.Dependency.on(use.usedOid())).isEmpty();
            case ViewDefinition _ -> use.part() != ObjectUse.Part.DEFAULT;
            default -> false;
        };
    }

    private static int parentOf(CatalogEntry entry) {
        if (entry instanceof ObjectComment comment) return comment.objectOid();
        return entry instanceof SchemaObject object ? object.parentOid() : 0;
    }

    private static List<Integer> oidsOf(CatalogEntry entry) {
        List<Integer> oids = new ArrayList<>(List.of(entry.oid()));
        if (entry instanceof SchemaObject object) oids.addAll(object.partOids());
        return oids;
    }

    /// Those of the entries and of their parts.
    public List<Integer> oids() {
        return entries.stream().flatMap(entry -> oidsOf(entry).stream()).toList();
    }

    public SqlCatalog removedFrom(SqlCatalog catalog) {
        SqlCatalog rest =
                catalog.replacing(entries.stream().map(CatalogEntry::oid).toList(), List.of());
        for (Default each : defaults)
            rest = withDefault(rest, each.relationOid(), each.column(), ColumnDefault.NONE);
        return rest;
    }

    /// The catalog with these and with the session's `temporary` entries, except for what has lost
    /// something that it needs, or its place to another session's definition.
    public SqlCatalog addedTo(SqlCatalog stored, List<CatalogEntry> temporary) {
        SqlCatalog all =
                stored.withAll(temporary)
                        .withAll(
                                entries.stream().filter(entry -> hasPlace(entry, stored)).toList());
        for (Default each : defaults)
            if (CatalogTypes.columnsOf(all.entry(each.relationOid()).orElse(null)).stream()
                    .anyMatch(column ->
                            column.number() == each.column()
                                    && column.type().oid() == each.type().oid()
                                    && column.defaultValue().equals(ColumnDefault.NONE)))
                all = withDefault(all, each.relationOid(), each.column(), each.value());
        return withoutOrphans(all);
    }

    private static boolean hasPlace(CatalogEntry entry, SqlCatalog stored) {
        if (entry instanceof RelationDefinition view)
            return stored.entry(view.schemaOid()).isPresent()
                    && stored.relation(view.schemaOid(), view.name()).isEmpty();
        if (!(entry instanceof SchemaObject object) || object.schemaOid() == 0) return true;
        return stored.entry(object.schemaOid()).isPresent()
                && stored.named(object.getClass(), object.schemaOid(), object.name()).stream()
                        .noneMatch(other ->
                                other.identityArguments().equals(object.identityArguments()));
    }

    /// Removes from a session's catalog what `DROP ... CASCADE` would have removed together with
    /// the entries that it lacks.
    public SqlCatalog withoutOrphans(SqlCatalog catalog) {
        Set<Integer> own = new TreeSet<>(oids());
        Set<Integer> users = new TreeSet<>(own);
        defaults.forEach(each -> users.add(each.relationOid()));
        catalog.temporaryEntries().forEach(entry -> users.add(entry.oid()));
        SqlCatalog rest = catalog;
        for (SqlCatalog before = null; !rest.equals(before); ) {
            before = rest;
            for (CatalogEntry entry : rest.among(CatalogEntry.class, users))
                rest = withoutOrphans(entry, rest, own);
        }
        return rest;
    }

    private static SqlCatalog withoutOrphans(
            CatalogEntry entry, SqlCatalog catalog, Set<Integer> own) {
        IntPredicate isSessions = oid -> SchemaDefinition.isOfThisSession(oid) || own.contains(oid);
        if (isSessions.test(entry.oid()) && isOrphan(entry, catalog, isSessions))
            return catalog.without(entry.oid());
        for (ObjectUse use :
                ObjectUse.recordedIn(
                        entry,
                        catalog,
                        oid -> isSessions.test(oid) && !catalog.hasObjectOrPart(oid))) {
            if (use.part() == ObjectUse.Part.DEFAULT)
                return withDefault(catalog, entry.oid(), use.id(), ColumnDefault.NONE);
            if (!isSessions.test(entry.oid())) continue;
            if (!(entry instanceof TableDefinition table) || use.part() == ObjectUse.Part.WHOLE)
                return catalog.without(entry.oid());
            if (use.part() != ObjectUse.Part.COLUMN) return catalog.with(table.without(use.id()));
            // The keys of the rows still hold such a column.
            if (table.primaryKey().filter(key -> key.uses(use.id())).isEmpty())
                return catalog.with(table.withoutColumnAndItsUses(use.id()));
        }
        return catalog;
    }

    private static boolean isOrphan(
            CatalogEntry entry, SqlCatalog catalog, IntPredicate isSessions) {
        IntPredicate gone = oid -> !catalog.hasObjectOrPart(oid);
        return switch (entry) {
            case SchemaObject object ->
                    gone.test(object.parentOid())
                            || object.dependencies().stream()
                                    .anyMatch(used -> gone.test(used.oid()));
            case ViewDefinition view ->
                    view.dependencies().stream().anyMatch(read -> gone.test(read.oid()));
            case TableDefinition table -> table.traits().parentOids().stream().anyMatch(gone::test);
            case SequenceDefinition sequence ->
                    sequence.owner() != null && gone.test(sequence.owner().tableOid());
            case ObjectComment comment ->
                    isSessions.test(comment.objectOid()) && gone.test(comment.objectOid());
            case SchemaDefinition _ -> false;
        };
    }

    private static SqlCatalog withDefault(
            SqlCatalog catalog, int relationOid, int column, ColumnDefault value) {
        return catalog.with(
                catalog.entry(relationOid).orElseThrow() instanceof ViewDefinition view
                        ? view.with(view.columns().get(column - 1).withDefault(value))
                        : catalog.table(relationOid)
                                .with(
                                        catalog.table(relationOid)
                                                .column(column)
                                                .withDefault(value)));
    }
}
