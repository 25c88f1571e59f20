package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.table.StoredTable;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What a [TableCheck] has found, with the words for it. Rows with the same problem are counted,
/// and only the first is described.
public final class TableDamage {
    /// In the order in which to repair them.
    public enum Kind {
        UNREADABLE_ROW,
        DUPLICATE_KEY,
        MISSING_ENTRY,
        SURPLUS_ENTRY,
        SURPLUS_CHUNK,
        NULL_VALUE,
        FAILED_CHECK,
        MISSING_PARENT
    }

    /// `object` is the index, constraint or column; `example` is one of the `count` rows.
    public record Problem(
            String table,
            String object,
            Kind kind,
            long count,
            @Nullable String example,
            String advice) {}

    private record Place(String object, Kind kind) {}

    private final StoredTable table;
    private final RowRules rules;
    private final Map<Place, Problem> problems = new LinkedHashMap<>();

    TableDamage(StoredTable table, RowRules rules) {
        this.table = table;
        this.rules = rules;
    }

    List<Problem> problems() {
        return problems.values().stream().sorted(Comparator.comparing(Problem::kind)).toList();
    }

    void unreadableRow(Bytes key) {
        add(
                new Place(table.name(), Kind.UNREADABLE_ROW),
                1,
                () -> "key \\x" + HexFormat.of().formatHex(key.toArray()),
                "restore the database from a backup");
    }

    void duplicate(IndexDefinition index, KeyedRow row) {
        add(
                new Place(index.name(), Kind.DUPLICATE_KEY),
                1,
                () -> rules.describeKey(index, row.values()) + " in " + describe(row),
                "change or delete these rows, then " + reindex(index));
    }

    void missingEntry(IndexDefinition index, KeyedRow row) {
        add(new Place(name(index), Kind.MISSING_ENTRY), 1, () -> describe(row), reindex(index));
    }

    void surplusEntries(IndexDefinition index, long count) {
        add(new Place(name(index), Kind.SURPLUS_ENTRY), count, () -> null, reindex(index));
    }

    void surplusChunks(long count) {
        add(
                new Place(table.name(), Kind.SURPLUS_CHUNK),
                count,
                () -> null,
                "they only take space; TRUNCATE or a rewrite by ALTER TABLE frees it");
    }

    void nullValue(TableColumn column, KeyedRow row) {
        addViolation(new Place(column.name(), Kind.NULL_VALUE), row);
    }

    void failedCheck(CheckConstraint check, KeyedRow row) {
        addViolation(new Place(check.name(), Kind.FAILED_CHECK), row);
    }

    private void addViolation(Place place, KeyedRow row) {
        add(place, 1, () -> describe(row), "change or delete these rows");
    }

    /// A parent without a primary key of these columns is found only through its index.
    void missingParent(TableLink link, KeyedRow row) {
        IndexDefinition index = link.referencedIndex();
        add(
                new Place(link.key().name(), Kind.MISSING_PARENT),
                1,
                () ->
                        rules.violations().describe(link.key().columns(), row.values())
                                + " in "
                                + describe(row),
                (index.isPrimary() ? "" : "if " + index.name() + " is intact, ")
                        + "add the parents to "
                        + link.parent().name()
                        + ", or change or delete these rows");
    }

    private void add(Place place, long count, Supplier<@Nullable String> example, String advice) {
        Problem known = problems.get(place);
        problems.put(
                place,
                new Problem(
                        qualified(table.name()),
                        place.object(),
                        place.kind(),
                        known == null ? count : known.count() + count,
                        known == null ? example.get() : known.example(),
                        advice));
    }

    private String describe(KeyedRow row) {
        List<Integer> columns =
                table.definition()
                        .primaryKey()
                        .map(IndexDefinition::columns)
                        .orElseGet(() ->
                                table.definition().columns().stream()
                                        .map(TableColumn::number)
                                        .toList());
        return "row " + rules.violations().describe(columns, row.values());
    }

    private String name(IndexDefinition index) {
        if (!index.isHidden()) return index.name();
        String columns =
                index.columns().stream()
                        .map(number -> table.definition().column(number).name())
                        .collect(Collectors.joining(", ", "(", ")"));
        return index.kind() == IndexDefinition.Kind.REFERENCING
                ? "index of the foreign key " + columns
                : "index of the referenced key " + columns;
    }

    private String reindex(IndexDefinition index) {
        return index.isHidden()
                ? "REINDEX TABLE " + qualified(table.name())
                : "REINDEX INDEX " + qualified(index.name());
    }

    private String qualified(String name) {
        return Identifiers.quote(table.schema()) + "." + Identifiers.quote(name);
    }
}
