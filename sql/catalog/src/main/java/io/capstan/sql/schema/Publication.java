package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A set of tables whose changes a replication connection can ask for. Unless it is for all tables,
/// its members are [PublicationTable]s and [PublicationSchema]s.
///
/// Invariant: every table with rows that it [includes][#includes] has transactions.
///
/// @param isViaRoot `publish_via_partition_root`
public record Publication(
        int oid, String name, boolean isForAllTables, Set<Action> actions, boolean isViaRoot)
        implements SchemaObject {
    static final int TAG = 81;

    /// A kind of change.
    public enum Action {
        INSERT,
        UPDATE,
        DELETE,
        TRUNCATE
    }

    public Publication {
        actions = Collections.unmodifiableSet(new TreeSet<>(actions));
    }

    public static Optional<Publication> named(SqlCatalog catalog, String name) {
        return catalog.named(Publication.class, 0, name).stream().findFirst();
    }

    /// Changes in each commit that truncates the table while a publication includes it.
    public static long truncations(SqlCatalog catalog, int tableOid) {
        return count(catalog, tableOid, 0);
    }

    /// Those of the [#truncations] that had `RESTART IDENTITY`.
    public static long restarts(SqlCatalog catalog, int tableOid) {
        return count(catalog, tableOid, 1);
    }

    private static long count(SqlCatalog catalog, int tableOid, int position) {
        List<String> words = ObjectProperty.TRUNCATIONS.of(catalog, tableOid);
        return position < words.size() ? Long.parseLong(words.get(position)) : 0;
    }

    /// Whether the table was truncated between the two catalogs.
    public static boolean isTruncated(SqlCatalog before, SqlCatalog after, int tableOid) {
        return before.entry(tableOid).isPresent()
                && truncations(before, tableOid) != truncations(after, tableOid);
    }

    /// Whether it is a permanent table of SQL, with or without rows of its own.
    public static boolean isPublishable(SqlCatalog catalog, TableDefinition table) {
        return !table.isMaterializedView()
                && !table.storage().isKeyValueTable()
                && TableTuning.persistence(catalog, table.oid()) == 'p';
    }

    public static List<Publication> including(SqlCatalog catalog, TableDefinition table) {
        if (!catalog.hasPublications()) return List.of();
        return catalog.objects(Publication.class).stream()
                .filter(publication -> publication.includes(catalog, table))
                .toList();
    }

    /// Whether it has the table, or a partitioned table above it.
    public boolean includes(SqlCatalog catalog, TableDefinition table) {
        return isPublishable(catalog, table)
                && (has(catalog, table)
                        || catalog.ancestors(table).stream()
                                .anyMatch(above -> has(catalog, above)));
    }

    /// Whether it has the table by its name, by its schema, or as one of all.
    public boolean has(SqlCatalog catalog, TableDefinition table) {
        return hasAllIn(catalog, table.schemaOid()) || member(catalog, table.oid()).isPresent();
    }

    public boolean hasAllIn(SqlCatalog catalog, int schemaOid) {
        return isForAllTables
                || catalog.childrenOf(PublicationSchema.class, oid).stream()
                        .anyMatch(member -> member.publishedOid() == schemaOid);
    }

    /// The table in whose name it sends the changes of one that it includes.
    public TableDefinition shownFor(SqlCatalog catalog, TableDefinition table) {
        if (!isViaRoot) return table;
        return catalog.ancestors(table).reversed().stream()
                .filter(above -> has(catalog, above))
                .findFirst()
                .orElse(table);
    }

    public Optional<PublicationTable> member(SqlCatalog catalog, int tableOid) {
        return catalog.childrenOf(PublicationTable.class, tableOid).stream()
                .filter(member -> member.publicationOid() == oid)
                .findFirst();
    }

    public List<PublicationTable> tables(SqlCatalog catalog) {
        return catalog.dependentsOf(oid).stream()
                .filter(PublicationTable.class::isInstance)
                .map(PublicationTable.class::cast)
                .toList();
    }

    public List<PublicationSchema> schemas(SqlCatalog catalog) {
        return catalog.childrenOf(PublicationSchema.class, oid);
    }

    static Publication read(int oid, WireReader in) {
        return new Publication(
                oid,
                in.text(),
                in.bool(),
                new TreeSet<>(
                        FieldCodec.readList(in, _ -> FieldCodec.readConstant(in, Action.values()))),
                in.bool());
    }

    @Override
    public void write(WireWriter out) {
        out.text(name).bool(isForAllTables);
        FieldCodec.writeList(out, List.copyOf(actions), (_, action) -> out.text(action.name()));
        out.bool(isViaRoot);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PUBLICATION;
    }

    @Override
    public Publication renamed(int newSchemaOid, String newName) {
        return new Publication(oid, newName, isForAllTables, actions, isViaRoot);
    }

    public Publication withOptions(Set<Action> newActions, boolean viaRoot) {
        return new Publication(oid, name, isForAllTables, newActions, viaRoot);
    }

    /// A slot knows only the sum of a transaction's writes to a row, in which a deletion and an
    /// insert look like an update. So it cannot leave out one of the three.
    public boolean suitsSlots() {
        return actions.containsAll(List.of(Action.INSERT, Action.UPDATE, Action.DELETE));
    }
}
