package io.capstan.sql.schema;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.EnumType;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What some [Publication]s together send of one table that stores rows.
///
/// @param shown the table itself, or the partitioned table in whose name its changes are sent
/// @param columns those of `shown` that are sent, in their order
/// @param filters has a key for each published action. A row is sent if it passes any of the
///   expressions, which are over `shown`, or if there is none.
public record PublishedTable(
        TableDefinition stored,
        TableDefinition shown,
        List<TableColumn> columns,
        Map<Publication.Action, List<StoredExpression>> filters) {

    /// In the order of oids. Unknown names are ignored.
    public static List<PublishedTable> in(SqlCatalog catalog, List<String> publicationNames) {
        return among(catalog, publicationNames, catalog.tables());
    }

    /// The same for one table.
    public static Optional<PublishedTable> find(
            SqlCatalog catalog, List<String> publicationNames, int tableOid) {
        List<TableDefinition> table = catalog.among(TableDefinition.class, List.of(tableOid));
        return among(catalog, publicationNames, table).stream().findFirst();
    }

    private static List<PublishedTable> among(
            SqlCatalog catalog, List<String> publicationNames, List<TableDefinition> tables) {
        List<Publication> publications =
                catalog.objects(Publication.class).stream()
                        .filter(publication -> publicationNames.contains(publication.name()))
                        .toList();
        if (publications.isEmpty()) return List.of();
        List<PublishedTable> found = new ArrayList<>();
        for (TableDefinition table : tables) {
            if (table.isPartitioned()) continue;
            List<Publication> including =
                    publications.stream().filter(each -> each.includes(catalog, table)).toList();
            if (!including.isEmpty()) found.add(of(catalog, table, including));
        }
        return List.copyOf(found);
    }

    /// Whether one published key tells which of its rows is which in a `later` definition.
    public boolean keepsKey(SqlCatalog catalog, PublishedTable later, SqlCatalog laterCatalog) {
        ReplicaIdentity key = ReplicaIdentity.of(catalog, shown);
        return key.isKey()
                && shown.oid() == later.shown.oid()
                && key.equals(ReplicaIdentity.of(laterCatalog, later.shown))
                && sends(key.columns())
                && later.sends(key.columns())
                && key.columns().stream()
                        .allMatch(number -> keepsValues(number, catalog, later, laterCatalog));
    }

    private boolean keepsValues(
            int shownNumber, SqlCatalog catalog, PublishedTable later, SqlCatalog laterCatalog) {
        TableColumn column = storedColumn(shownNumber);
        return printAlike(column.type(), later.storedColumn(shownNumber).type())
                && lastConversion(catalog, column).equals(lastConversion(laterCatalog, column));
    }

    private Optional<String> lastConversion(SqlCatalog catalog, TableColumn column) {
        return ObjectProperty.CONVERTED_KEYS.of(catalog, stored.oid()).stream()
                .filter(word -> word.startsWith(column.number() + " "))
                .findFirst();
    }

    /// The table's [ObjectProperty#CONVERTED_KEYS] just after a conversion of this column.
    public static List<String> withConversion(SqlCatalog catalog, int tableOid, int column) {
        List<String> words = new ArrayList<>(ObjectProperty.CONVERTED_KEYS.of(catalog, tableOid));
        words.removeIf(word -> word.startsWith(column + " "));
        words.add(column + " " + catalog.table(tableOid).storage().id());
        return words;
    }

    /// A partition has the columns of its parent under other numbers.
    public TableColumn storedColumn(int shownNumber) {
        String name = shown.column(shownNumber).name();
        return stored.columns().stream()
                .filter(column -> column.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// False if a value that stays as it is gets another text, because a label of an enum was
    /// renamed, or a composite type has other fields.
    public static boolean printAlike(SqlType earlier, SqlType later) {
        return !earlier.contains(
                old -> later.contains(now -> old.oid() == now.oid() && isRedefined(old, now)));
    }

    private static boolean isRedefined(SqlType old, SqlType now) {
        if (old.definition() instanceof EnumType before
                && now.definition() instanceof EnumType after)
            return !texts(after).entrySet().containsAll(texts(before).entrySet());
        return old.fields().size() != now.fields().size();
    }

    private static Map<Integer, String> texts(EnumType type) {
        Map<Integer, String> byOid = new TreeMap<>();
        type.labels().forEach(label -> byOid.put(label.oid(), label.text()));
        return byOid;
    }

    private boolean sends(List<Integer> columnNumbers) {
        return columns.stream().map(TableColumn::number).toList().containsAll(columnNumbers);
    }

    /// Whether a subscriber with this index checks each change against it.
    public static boolean isCheckedAtEachRow(IndexDefinition index) {
        return (index.isUnique() || index.isExclusion())
                && !index.isHidden()
                && !index.isDeferrable()
                && index.isMaintained();
    }

    /// Whether its later storage has other rows, and not copies of the same ones.
    public boolean isEmptiedOrFilled(SqlCatalog catalog, SqlCatalog laterCatalog) {
        return Publication.isTruncated(catalog, laterCatalog, stored.oid())
                || laterCatalog.hasFilled(stored.oid(), stored.storage().id());
    }

    /// As in PostgreSQL, all publications add their actions, but only those that show the topmost
    /// table decide the columns and rows.
    private static PublishedTable of(
            SqlCatalog catalog, TableDefinition table, List<Publication> including) {
        TableDefinition shown =
                including.stream()
                        .map(publication -> publication.shownFor(catalog, table))
                        .min(Comparator.comparingInt(each -> catalog.ancestors(each).size()))
                        .orElseThrow();
        List<Publication> deciding =
                including.stream()
                        .filter(each -> each.shownFor(catalog, table).oid() == shown.oid())
                        .toList();
        Map<Publication.Action, List<StoredExpression>> filters = new TreeMap<>();
        for (Publication publication : including)
            for (Publication.Action action : publication.actions())
                filters.computeIfAbsent(action, _ -> filtersOf(catalog, shown, deciding, action));
        return new PublishedTable(
                table,
                shown,
                columnsOf(catalog, shown, deciding),
                Collections.unmodifiableMap(filters));
    }

    private static List<StoredExpression> filtersOf(
            SqlCatalog catalog,
            TableDefinition shown,
            List<Publication> deciding,
            Publication.Action action) {
        if (action == Publication.Action.TRUNCATE) return List.of();
        List<StoredExpression> anyOf = new ArrayList<>();
        for (Publication publication : deciding) {
            if (!publication.actions().contains(action)) continue;
            Optional<StoredExpression> filter = filterIn(catalog, publication, shown);
            if (filter.isEmpty()) return List.of();
            anyOf.add(filter.get());
        }
        return anyOf.stream().distinct().toList();
    }

    /// A publication that has the table's whole schema sends all its rows.
    public static Optional<StoredExpression> filterIn(
            SqlCatalog catalog, Publication publication, TableDefinition shown) {
        return publication.hasAllIn(catalog, shown.schemaOid())
                ? Optional.empty()
                : publication.member(catalog, shown.oid()).map(PublicationTable::filter);
    }

    private static List<TableColumn> columnsOf(
            SqlCatalog catalog, TableDefinition shown, List<Publication> deciding) {
        List<TableColumn> columns = columnsIn(catalog, deciding.getFirst(), shown);
        if (deciding.stream().allMatch(each -> columnsIn(catalog, each, shown).equals(columns)))
            return columns;
        throw SqlErrors.of(
                SqlState.FEATURE_NOT_SUPPORTED,
                "cannot use different column lists for table \"%s.%s\" in different publications",
                catalog.schema(shown.schemaOid()).name(),
                shown.name());
    }

    private static List<TableColumn> columnsIn(
            SqlCatalog catalog, Publication publication, TableDefinition shown) {
        List<Integer> listed =
                publication
                        .member(catalog, shown.oid())
                        .map(PublicationTable::columns)
                        .orElse(List.of());
        return shown.columns().stream()
                .filter(column -> !(column.defaultValue() instanceof ColumnDefault.Generated))
                .filter(column -> listed.isEmpty() || listed.contains(column.number()))
                .toList();
    }
}
