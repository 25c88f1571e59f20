package io.capstan.sql.system;

import io.capstan.sql.relation.VirtualTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the rows of a system table by a [key][SystemKey]: it shows the table's source only the
/// entries that can have such a row.
final class SystemTableSearch implements VirtualTable.Search {
    /// After so many lookups, all rows are computed at once.
    private static final int MAX_LOOKUPS = 128;

    private final SystemTable<?> table;
    private final CatalogObjects objects;
    private final BitSet columns;
    private final Map<Integer, Map<@Nullable Object, List<@Nullable Object[]>>> allByColumn =
            new TreeMap<>();
    private int lookups;

    SystemTableSearch(SystemTable<?> table, CatalogObjects objects, BitSet columns) {
        this.table = table;
        this.objects = objects;
        this.columns = columns;
    }

    @Override
    public List<@Nullable Object[]> all() {
        return table.rows(objects, columns, 0, _ -> true);
    }

    @Override
    public List<@Nullable Object[]> withValues(int column, Set<Object> values) {
        SystemKey key = Objects.requireNonNull(table.keyAt(column));
        if (key == SystemKey.LARGE_OBJECT)
            return LargeObjectTables.pagesOf(values).rows(objects, columns, column, _ -> true);
        Set<Integer> oids = new TreeSet<>();
        if (allByColumn.isEmpty()
                && ++lookups <= MAX_LOOKUPS
                && values.stream().allMatch(value -> key.collect(value, objects.catalog(), oids))) {
            for (Object value : values)
                if (value instanceof String name)
                    SystemCatalog.named(name).forEach(builtIn -> oids.add(builtIn.oid()));
            return table.rows(objects.listingOnly(oids), columns, column, values::contains);
        }
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (Object value : values)
            rows.addAll(
                    allByColumn
                            .computeIfAbsent(column, this::groupedBy)
                            .getOrDefault(value, List.of()));
        return rows;
    }

    @Override
    public List<@Nullable Object[]> withNames(int column, Predicate<String> test) {
        if (table.keyAt(column) != SystemKey.RELATION_NAME) return all();
        Set<Object> names = new LinkedHashSet<>();
        objects.relations().map(RelationInfo::name).filter(test).forEach(names::add);
        return withValues(column, names);
    }

    private Map<@Nullable Object, List<@Nullable Object[]>> groupedBy(int column) {
        Map<@Nullable Object, List<@Nullable Object[]>> groups = new LinkedHashMap<>();
        for (@Nullable Object[] row : all())
            groups.computeIfAbsent(row[column], _ -> new ArrayList<>()).add(row);
        return groups;
    }
}
