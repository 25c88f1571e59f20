package io.capstan.sql.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What depends on a session's temporary objects without being temporary itself: whole entries, and
/// the columns, defaults, checks and indexes of others.
///
/// PostgreSQL drops these when the session ends. Here they stay in the session's memory, and the
/// stored catalog is from the start what PostgreSQL's becomes. So they also end with a node that
/// crashes, and no dump or backup meets them. Until then, [TemporaryParts] keep other sessions from
/// using a relation or type without its parts.
public record TemporaryDependents(List<CatalogEntry> entries, List<Marked> marked) {
    public static final TemporaryDependents NONE = new TemporaryDependents(List.of(), List.of());

    /// An entry as the session has it, and as it is stored.
    public record Marked(CatalogEntry whole, @Nullable CatalogEntry rest, TemporaryParts marker) {
        private boolean fits(SqlCatalog stored) {
            return stored.entry(marker.oid()).equals(Optional.of(marker))
                    && (rest == null ? hasPlace(whole, stored) : isStoredAs(rest, stored));
        }
    }

    /// Whether the catalog has the entry, apart from its version and from those of its types.
    public static boolean isStoredAs(CatalogEntry entry, SqlCatalog catalog) {
        return catalog.entry(entry.oid())
                .map(CatalogCodec::encode)
                .equals(Optional.of(CatalogCodec.encode(withVersionIn(catalog, entry))));
    }

    private static CatalogEntry withVersionIn(SqlCatalog catalog, CatalogEntry entry) {
        return entry instanceof TableDefinition table
                        && catalog.entry(table.oid()).orElse(null) instanceof TableDefinition stored
                ? table.withVersion(stored.version())
                : entry;
    }

    /// Those of the entry and of its parts.
    static List<Integer> oidsOf(CatalogEntry entry) {
        List<Integer> oids = new ArrayList<>(List.of(entry.oid()));
        if (entry instanceof SchemaObject object) oids.addAll(object.partOids());
        if (entry instanceof TableDefinition table) {
            table.indexes().forEach(index -> oids.add(index.oid()));
            oids.addAll(table.constraintOids().values());
        }
        return oids;
    }

    /// Those that the stored catalog lacks.
    public List<Integer> oids() {
        List<Integer> oids = new ArrayList<>();
        entries.forEach(entry -> oids.addAll(oidsOf(entry)));
        for (Marked each : marked) {
            oids.addAll(oidsOf(each.whole()));
            if (each.rest() != null) oids.removeAll(oidsOf(each.rest()));
        }
        return oids;
    }

    public List<Integer> markerOids() {
        return marked.stream().map(each -> each.marker().oid()).toList();
    }

    public Optional<TemporaryParts> markerOf(int oid) {
        return marked.stream()
                .filter(each -> each.whole().oid() == oid)
                .map(Marked::marker)
                .findFirst();
    }

    static List<TableColumn> lostColumns(CatalogEntry whole, @Nullable CatalogEntry rest) {
        List<TableColumn> lost = new ArrayList<>(CatalogTypes.columnsOf(whole));
        for (TableColumn kept : CatalogTypes.columnsOf(rest))
            lost.removeIf(column -> column.number() == kept.number());
        return lost;
    }

    /// The catalog to store, with the markers.
    public SqlCatalog removedFrom(SqlCatalog catalog) {
        List<Integer> removed = new ArrayList<>(entries.stream().map(CatalogEntry::oid).toList());
        List<CatalogEntry> added = new ArrayList<>();
        for (Marked each : marked) {
            added.add(each.marker());
            if (each.rest() == null) removed.add(each.whole().oid());
            else added.add(each.rest());
        }
        return catalog.replacing(removed, added);
    }

    /// The catalog with these and with the session's `temporary` entries, and without their
    /// markers. It lacks what has lost something that it needs, its marker, or its place to another
    /// session's definition.
    public SqlCatalog addedTo(
            SqlCatalog stored, List<CatalogEntry> temporary, Set<Integer> lostMarkerOids) {
        List<CatalogEntry> added = new ArrayList<>(temporary);
        entries.stream().filter(entry -> hasPlace(entry, stored)).forEach(added::add);
        List<Integer> markers = new ArrayList<>();
        for (Marked each : marked)
            if (each.fits(stored) && !lostMarkerOids.contains(each.marker().oid())) {
                markers.add(each.marker().oid());
                added.add(withVersionIn(stored, each.whole()));
            } else
                added.removeIf(entry ->
                        entry instanceof SchemaObject part
                                && part.parentOid() == each.whole().oid());
        return withoutOrphans(stored.replacing(markers, added));
    }

    /// What the session must not silently go on without in `combined`, which [#addedTo] has made of
    /// `stored`: the markers of what has lost a part, and the entries whose names others have
    /// taken.
    public List<Integer> oidsOfLossesIn(SqlCatalog combined, SqlCatalog stored) {
        Set<Integer> bereft = new TreeSet<>();
        List<Integer> oids = new ArrayList<>();
        for (CatalogEntry entry : entries) {
            if (combined.entry(entry.oid()).isPresent()) continue;
            if (hasLostName(entry, stored)) oids.add(entry.oid());
            if (entry instanceof SchemaObject part && part.concernsWriters())
                bereft.add(part.parentOid());
        }
        for (Marked each : marked) {
            int oid = each.whole().oid();
            boolean isLoss =
                    each.rest() == null
                            ? hasLostName(each.whole(), stored)
                            : stored.entry(oid).isPresent()
                                    && (bereft.contains(oid)
                                            || !isStoredAs(each.whole(), combined));
            if (isLoss) oids.add(each.marker().oid());
        }
        return oids;
    }

    /// A stored entry that would not survive the end of the columns.
    public Optional<CatalogEntry> userOfColumns(SqlCatalog stored) {
        List<Marked> narrowed = marked.stream().filter(each -> each.marker().hasColumns()).toList();
        List<TableColumn> lost =
                narrowed.stream()
                        .flatMap(each -> lostColumns(each.whole(), each.rest()).stream())
                        .toList();
        List<CatalogEntry> users = new ArrayList<>();
        for (Marked each : narrowed) {
            int oid = each.whole().oid();
            for (int type : oidsOf(each.whole()))
                for (CatalogEntry user : stored.usersOfRowType(type))
                    if (!canLoseFields(user, oid, stored) || mentions(user, lost, stored))
                        users.add(user);
            Stream.concat(
                            stored.storedQueries().stream().filter(view -> view.reads(oid)),
                            stored.usersOf(SchemaObject.class, oid).stream())
                    .filter(user -> mentions(user, lost, stored))
                    .forEach(users::add);
            if (each.whole() instanceof TableDefinition table
                    && each.rest() instanceof TableDefinition rest) {
                if (!table.foreignKeys().equals(rest.foreignKeys())) users.add(table);
                for (SqlCatalog.Reference from : stored.referencesTo(oid))
                    if (!stored.hasObjectOrPart(from.key().parentIndexOid()))
                        users.add(from.child());
            }
            for (SequenceDefinition sequence : stored.sequencesOf(oid))
                if (stored.table(oid).position(Objects.requireNonNull(sequence.owner()).column())
                        < 0) users.add(sequence);
        }
        return users.stream().findFirst();
    }

    /// A key would keep the fields, and the callers of a routine would not meet a marker.
    private boolean canLoseFields(CatalogEntry user, int typeOid, SqlCatalog stored) {
        if (user instanceof ViewDefinition) return true;
        if (markerOf(user.oid()).filter(TemporaryParts::hasColumns).isEmpty()) return false;
        return !(user instanceof TableDefinition table)
                || table.columns().stream()
                        .filter(column ->
                                stored.types().entryOf(column.type()).equals(stored.entry(typeOid)))
                        .allMatch(column ->
                                !table.isPartitioned()
                                        && table.allIndexes().stream()
                                                .noneMatch(index -> index.uses(column.number())));
    }

    /// The catalog does not record which columns a query reads.
    private static boolean mentions(
            CatalogEntry user, List<TableColumn> columns, SqlCatalog stored) {
        for (StoredText text : StoredText.in(user, stored))
            for (TableColumn column : columns)
                if (Pattern.compile(
                                "(?i)(?<!\\w)"
                                        + Pattern.quote(column.name().replace("\"", "\"\""))
                                        + "(?!\\w)")
                        .matcher(text.sql())
                        .find()) return true;
        return false;
    }

    /// The entry without the part that has the use; the same if that part cannot go by itself.
    static CatalogEntry without(CatalogEntry entry, ObjectUse use) {
        if (entry instanceof SchemaObject object)
            return object.without(SchemaObject.Dependency.on(use.usedOid()))
                    .map(SchemaObject.Loss::rest)
                    .orElse(object);
        if (entry instanceof ViewDefinition view && use.part() == ObjectUse.Part.DEFAULT)
            return view.with(view.columns().get(use.id() - 1).withDefault(ColumnDefault.NONE));
        if (!(entry instanceof TableDefinition table)) return entry;
        TableDefinition rest =
                switch (use.part()) {
                    case DEFAULT ->
                            table.position(use.id()) < 0
                                    ? table
                                    : table.with(
                                            table.column(use.id()).withDefault(ColumnDefault.NONE));
                    case COLUMN -> withoutColumn(table, use.id());
                    case CHECK, INDEX -> table.without(use.id());
                    case VIEW, WHOLE -> table;
                };
        // The keys of the rows would still hold a column. And the steps of a concurrent index build
        // let open writers commit, which have not seen the marker.
        boolean canGo =
                table.allIndexes().stream()
                        .filter(index -> index.isPrimary() || !index.isValid())
                        .allMatch(rest.allIndexes()::contains);
        return canGo ? rest : table;
    }

    private static TableDefinition withoutColumn(TableDefinition table, int number) {
        PartitionKey key = table.traits().key();
        if (key != null && key.uses(number)) return table;
        TableDefinition rest = table.withoutColumnAndItsUses(number);
        for (TableColumn generated : table.columnsGeneratedFrom(number))
            rest = rest.withoutColumnAndItsUses(generated.number());
        return rest;
    }

    private static boolean hasPlace(CatalogEntry entry, SqlCatalog stored) {
        int schemaOid =
                entry instanceof RelationDefinition view
                        ? view.schemaOid()
                        : entry instanceof SchemaObject object ? object.schemaOid() : 0;
        return schemaOid == 0
                || (stored.entry(schemaOid).isPresent() && !hasLostName(entry, stored));
    }

    private static boolean hasLostName(CatalogEntry entry, SqlCatalog stored) {
        if (entry instanceof RelationDefinition view)
            return stored.relation(view.schemaOid(), view.name()).isPresent();
        return entry instanceof SchemaObject object
                && object.schemaOid() != 0
                && stored.named(object.getClass(), object.schemaOid(), object.name()).stream()
                        .anyMatch(other ->
                                other.identityArguments().equals(object.identityArguments()));
    }

    /// Removes from a session's catalog what `DROP ... CASCADE` would have removed together with
    /// the entries that it lacks.
    public SqlCatalog withoutOrphans(SqlCatalog catalog) {
        Set<Integer> own = new TreeSet<>(oids());
        Set<Integer> users = new TreeSet<>(own);
        marked.forEach(each -> users.add(each.whole().oid()));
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
            CatalogEntry rest = without(entry, use);
            if (!rest.equals(entry)) return catalog.with(rest);
            if (isSessions.test(entry.oid())
                    && (!(entry instanceof TableDefinition table)
                            || table.isMaterializedView()
                            || use.part() == ObjectUse.Part.WHOLE))
                return catalog.without(entry.oid());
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
}
