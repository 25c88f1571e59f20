package io.capstan.sql.binder;

import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.FromItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The names that a [QueryPrinter] gives to tables and columns. Every item of FROM gets one that no
/// enclosing query uses.
final class PrintedNames {
    /// How the reader of the result knows the relations.
    ///
    /// @param current a relation with the names that it and its columns have for the reader
    /// @param isVisible whether the reader finds it without its schema
    /// @param storesText whether the result is bound and printed again, and so needs every alias
    record Reader(
            UnaryOperator<Relation> current, Predicate<Relation> isVisible, boolean storesText) {
        static Reader withSearchPathOf(Namespace session) {
            return new Reader(
                    relation -> relation,
                    relation ->
                            session.relation(null, relation.name())
                                    .filter(found -> found.oid() == relation.oid())
                                    .isPresent(),
                    false);
        }

        static Reader forStorage(UnaryOperator<Relation> current) {
            return new Reader(current, _ -> false, true);
        }
    }

    private final QueryMeaning meaning;
    private final Reader reader;
    private final Map<FromItem, String> itemNames = new LinkedHashMap<>();
    private final List<String> takenNames = new ArrayList<>();
    private final List<String> commonTables = new ArrayList<>();

    PrintedNames(QueryMeaning meaning, Reader reader) {
        this.meaning = meaning;
        this.reader = reader;
    }

    /// The names that `statement` takes are free again after it.
    void inScope(Runnable statement) {
        int taken = takenNames.size();
        int common = commonTables.size();
        statement.run();
        takenNames.subList(taken, takenNames.size()).clear();
        commonTables.subList(common, commonTables.size()).clear();
    }

    /// Takes a name for a table that the text does not show.
    void reserve(String name) {
        takenNames.add(name);
    }

    boolean needsEveryAlias() {
        return storesText();
    }

    boolean storesText() {
        return reader.storesText();
    }

    boolean anyTable() {
        return !takenNames.isEmpty();
    }

    void addCommonTable(String name) {
        commonTables.add(name);
    }

    String of(FromItem item) {
        return Identifiers.quote(QueryMeaning.require(itemNames, item));
    }

    String currentName(Relation relation) {
        return reader.current().apply(relation).name();
    }

    void name(FromItem item) {
        if (item instanceof FromItem.Join join) {
            name(join.left());
            name(join.right());
            if (join.alias() == null) return;
        }
        ScopeTable table = QueryMeaning.require(meaning.tables, item);
        Relation relation = table.relation();
        itemNames.put(
                item,
                claim(
                        item.alias() == null && relation != null
                                ? reader.current().apply(relation).name()
                                : table.name(),
                        takenNames));
    }

    private static String claim(String wanted, List<String> taken) {
        String name = wanted;
        for (int i = 1; taken.contains(name); i++) name = wanted + "_" + i;
        taken.add(name);
        return name;
    }

    List<String> columnNames(FromItem item) {
        List<String> unique = new ArrayList<>();
        List<NamedValue> bound = QueryMeaning.require(meaning.tables, item).columns();
        List<String> own = ownColumnNames(item);
        int aliased = item.alias() == null ? 0 : item.alias().columns().size();
        for (int i = 0; i < bound.size(); i++) {
            String old = bound.get(i).name();
            // USING finds its columns by name on both sides, so a rename must not change those.
            boolean stays =
                    i < aliased
                            || meaning.joinColumns.contains(old)
                            || meaning.joinColumns.contains(own.get(i));
            claim(stays ? old : own.get(i), unique);
        }
        return unique;
    }

    /// The names that the item's columns have without a list of aliases.
    List<String> ownColumnNames(FromItem item) {
        ScopeTable table = QueryMeaning.require(meaning.tables, item);
        if (table.relation() == null)
            return table.columns().stream().map(NamedValue::name).toList();
        List<Column> current = reader.current().apply(table.relation()).columns();
        return table.columns().stream()
                .map(bound ->
                        current.stream()
                                .filter(column -> column.number() == bound.columnNumber())
                                .map(Column::name)
                                .findFirst()
                                .orElse(bound.name()))
                .toList();
    }

    boolean hasRenamedColumns(FromItem item) {
        if (item instanceof FromItem.Join join)
            return hasRenamedColumns(join.left()) || hasRenamedColumns(join.right());
        return !columnNames(item)
                .equals(
                        QueryMeaning.require(meaning.tables, item).columns().stream()
                                .map(NamedValue::name)
                                .toList());
    }

    String ownName(QueryMeaning.ColumnUse use) {
        return use.item() == null || use.index() < 0
                ? use.name()
                : columnNames(use.item()).get(use.index());
    }

    String column(QueryMeaning.ColumnUse use) {
        if (use.item() == null) return Identifiers.quote(use.name());
        return of(use.item())
                + "."
                + (use.index() == QueryMeaning.WHOLE_ROW ? "*" : Identifiers.quote(ownName(use)));
    }

    String rowType(QueryMeaning.ColumnUse use) {
        Relation relation =
                QueryMeaning.require(meaning.tables, Objects.requireNonNull(use.item())).relation();
        return relation == null ? "record" : relationName(relation);
    }

    String relationName(Relation bound) {
        Relation relation = reader.current().apply(bound);
        boolean visible =
                !commonTables.contains(relation.name()) && reader.isVisible().test(relation);
        return (visible ? "" : Identifiers.quote(relation.schema()) + ".")
                + Identifiers.quote(relation.name());
    }
}
