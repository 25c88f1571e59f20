package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.replication.PendingChange.Row;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.table.write.UniqueValues;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The unique indexes and exclusion constraints of a published table, other than its primary key,
/// that a subscriber checks at each row. It does not check deferrable ones.
final class UniqueIndexes {
    private final StreamedTable table;
    private final FunctionContext functions;
    private final List<IndexDefinition> indexes;

    /// Their positions in the stored table.
    private final BitSet columns = new BitSet();

    /// By the oid of the index.
    private final Map<Integer, Optional<UniqueValues>> bound = new TreeMap<>();

    UniqueIndexes(StreamedTable table, FunctionContext functions) {
        this.table = table;
        this.functions = functions;
        indexes =
                table.stored().indexes().stream()
                        .filter(index ->
                                !index.isPrimary() && PublishedTable.isCheckedAtEachRow(index))
                        .toList();
        List<TableColumn> all = table.stored().columns();
        for (IndexDefinition index : indexes)
            for (int i = 0; i < all.size(); i++)
                if (index.uses(all.get(i).number())) columns.set(i);
    }

    boolean use(int storedPosition) {
        return columns.get(storedPosition);
    }

    /// Whether an update may have taken or released a value.
    boolean areChanged(Row before, Row after, HybridTime time) {
        if (indexes.isEmpty()) return false;
        @Nullable Object[] old = decode(before, time.previous());
        @Nullable Object[] current = decode(after, time);
        return columns.stream().anyMatch(i -> !Objects.equals(old[i], current[i]));
    }

    /// Whether it may have done so with a value that [#valuesOf] does not tell. `before` is a row
    /// of the `earlier` table.
    boolean hasUnknownChange(UniqueIndexes earlier, Row before, Row after, HybridTime time) {
        for (IndexDefinition index : indexes) {
            IndexDefinition old = earlier.withOid(index.oid()).orElse(null);
            // It may stand for one of the earlier table that the subscriber still has.
            if (old == null) return true;
            if (bind(index).flatMap(now -> earlier.bind(old).filter(now::hasFormatOf)).isPresent())
                continue;
            if (!earlier.valuesIn(old, before, time.previous())
                    .equals(valuesIn(index, after, time))) return true;
        }
        return false;
    }

    /// Whether [#valuesOf] leaves out some index.
    boolean haveUnknownValues() {
        return indexes.stream().anyMatch(index -> bind(index).isEmpty());
    }

    private List<@Nullable Object> valuesIn(IndexDefinition index, Row row, HybridTime time) {
        @Nullable Object[] values = decode(row, time);
        List<@Nullable Object> used = new ArrayList<>();
        columns.stream()
                .filter(i -> index.uses(table.stored().columns().get(i).number()))
                .forEach(i -> used.add(values[i]));
        return used;
    }

    /// See [UniqueValues].
    List<Bytes> valuesOf(Row row, HybridTime time) {
        if (indexes.isEmpty()) return List.of();
        @Nullable Object[] values = decode(row, time);
        return indexes.stream()
                .flatMap(index -> bind(index).map(each -> each.of(values)).stream())
                .toList();
    }

    /// Whether an update that keeps this value may still make room for another row, as it does if
    /// it changes the range in an exclusion constraint.
    boolean movesWithin(
            Bytes value, UniqueIndexes earlier, Row before, Row after, HybridTime time) {
        IndexDefinition index = withOid(value.intAt(0)).orElseThrow();
        return index.isExclusion()
                && !earlier.valuesIn(index, before, time.previous())
                        .equals(valuesIn(index, after, time));
    }

    private Optional<IndexDefinition> withOid(int oid) {
        return indexes.stream().filter(index -> index.oid() == oid).findFirst();
    }

    private Optional<UniqueValues> bind(IndexDefinition index) {
        return bound.computeIfAbsent(
                index.oid(), _ -> UniqueValues.of(table.catalog, table.stored(), index, functions));
    }

    private @Nullable Object[] decode(Row row, HybridTime time) {
        return table.decodeStored(row.key(), row.value(), time, columns);
    }
}
