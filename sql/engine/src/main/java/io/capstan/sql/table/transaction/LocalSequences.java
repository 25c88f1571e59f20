package io.capstan.sql.table.transaction;

import io.capstan.sql.schema.ColumnDefault;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.type.SqlType;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The sequences of a catalog whose values each node [reserves ahead][SequenceBlocks]: those that
/// serve a table which must take inserts without the catalog's leader.
///
/// @param spans by the oid of the sequence: how far one block moves its counter at most
public record LocalSequences(long catalogVersion, SortedMap<Integer, Long> spans) {
    private static final long BIGINT_SPAN = 1_000_000;

    /// A restart loses a block, and an `integer` must outlast tens of thousands of those.
    private static final long INTEGER_SPAN = 50_000;

    public static LocalSequences of(SqlCatalog catalog) {
        SortedMap<Integer, Long> spans = new TreeMap<>();
        if (catalog.tablesWithPolicy().stream().anyMatch(LocalSequences::worksAlone))
            for (SequenceDefinition sequence : catalog.sequences())
                if (!sequence.options().cycle() && isLocal(sequence, catalog))
                    spans.put(sequence.oid(), span(sequence, catalog));
        return new LocalSequences(catalog.version(), spans);
    }

    /// What a new catalog or a `setval` means for other nodes.
    public enum Change {
        /// A node that may be cut off next needs them.
        OTHER_DEFINITIONS,
        VOIDS_VALUES,
        /// Those of [NodeCaches].
        VOIDS_CACHES
    }

    static Set<Change> between(SqlCatalog before, SqlCatalog after) {
        Set<Change> changes = EnumSet.noneOf(Change.class);
        List<RelationDefinition> old = definitions(before);
        if (!old.equals(definitions(after))) changes.add(Change.OTHER_DEFINITIONS);
        for (RelationDefinition each : old)
            if (each instanceof SequenceDefinition sequence && hasOtherCounter(after, sequence))
                changes.add(Change.VOIDS_VALUES);
        for (SequenceDefinition sequence :
                after.changesSince(before).earlier(SequenceDefinition.class))
            if (sequence.options().isCachedByNodes() && hasOtherCounter(after, sequence))
                changes.add(Change.VOIDS_CACHES);
        return changes;
    }

    private static boolean hasOtherCounter(SqlCatalog catalog, SequenceDefinition sequence) {
        return catalog.entry(sequence.oid()).isPresent()
                && !CounterRows.hasCounter(catalog, sequence);
    }

    private static List<RelationDefinition> definitions(SqlCatalog catalog) {
        return Stream.<RelationDefinition>concat(
                        catalog.tablesWithPolicy().stream().filter(LocalSequences::worksAlone),
                        of(catalog).spans().keySet().stream().map(catalog::sequence))
                .toList();
    }

    public static boolean worksAlone(TableDefinition table) {
        TableStorage storage = table.storage();
        return !storage.keyspace().transactional() || storage.isRegional();
    }

    /// Hibernate ties its sequences to their tables only by a name, if at all. But it takes ranges
    /// of them, so their values have no order that could be lost.
    private static boolean isLocal(SequenceDefinition sequence, SqlCatalog catalog) {
        List<TableDefinition> users =
                possibleUsers(sequence, catalog)
                        .filter(table -> columnsFrom(sequence, table).findAny().isPresent())
                        .toList();
        if (users.isEmpty())
            users =
                    catalog.tables().stream()
                            .filter(table -> isNamedAfter(sequence, table))
                            .toList();
        return users.isEmpty()
                ? sequence.options().increment() > 1
                : users.stream()
                        .flatMap(table -> catalog.withDescendants(table).stream())
                        .anyMatch(LocalSequences::worksAlone);
    }

    static Stream<TableDefinition> possibleUsers(SequenceDefinition sequence, SqlCatalog catalog) {
        return Stream.concat(
                catalog.usersOf(TableDefinition.class, sequence.oid()).stream(),
                Stream.ofNullable(sequence.owner())
                        .flatMap(owner ->
                                catalog.object(TableDefinition.class, owner.tableOid()).stream()));
    }

    /// Whether the column of a table that [#worksAlone] gets reserved values, which have no order.
    public static boolean fills(TableDefinition table, TableColumn column, SqlCatalog catalog) {
        boolean isKey =
                column.type().isInteger()
                        && table.declaredPrimaryKey()
                                .filter(key -> key.columns().equals(List.of(column.number())))
                                .isPresent();
        return catalog.sequences().stream()
                .filter(sequence -> !sequence.options().cycle())
                .anyMatch(sequence ->
                        columnsFrom(sequence, table).anyMatch(column::equals)
                                || (isKey
                                        && (isNamedAfter(sequence, table)
                                                || isForAnyTable(sequence, column, catalog))));
    }

    /// As Hibernate's named generators are.
    private static boolean isForAnyTable(
            SequenceDefinition sequence, TableColumn key, SqlCatalog catalog) {
        return sequence.owner() == null
                && sequence.options().increment() > 1
                && key.defaultValue() instanceof ColumnDefault.None
                && catalog.tables().stream().noneMatch(table -> isNamedAfter(sequence, table));
    }

    private static boolean isNamedAfter(SequenceDefinition sequence, TableDefinition table) {
        return sequence.schemaOid() == table.schemaOid()
                && (sequence.name().equalsIgnoreCase(table.name() + "_seq")
                        || sequence.name().equalsIgnoreCase(table.name() + "_id_seq"));
    }

    private static long span(SequenceDefinition sequence, SqlCatalog catalog) {
        List<SqlType> types =
                possibleUsers(sequence, catalog)
                        .flatMap(table -> columnsFrom(sequence, table))
                        .map(TableColumn::type)
                        .distinct()
                        .toList();
        return types.equals(List.of(SqlType.INT8)) ? BIGINT_SPAN : INTEGER_SPAN;
    }

    private static Stream<TableColumn> columnsFrom(
            SequenceDefinition sequence, TableDefinition table) {
        return table.columns().stream()
                .filter(column ->
                        draws(column.defaultValue(), sequence.oid())
                                || Objects.equals(
                                        sequence.owner(),
                                        new SequenceDefinition.Owner(
                                                table.oid(), column.number())));
    }

    private static boolean draws(ColumnDefault source, int sequenceOid) {
        return switch (source) {
            case ColumnDefault.Identity identity -> identity.sequenceOid() == sequenceOid;
            case ColumnDefault.Value value ->
                    value.sequenceOid() == sequenceOid
                            || value.expression().bindings().objects().contains(sequenceOid);
            case ColumnDefault.None _, ColumnDefault.Generated _ -> false;
        };
    }
}
