package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.table.ChunkReader;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes the entries of stored rows in some indexes of a table. It decodes only their columns,
/// and takes the keys of the rows as they are stored.
final class RowEntries {
    private final WritableTable table;
    private final RowRules rules;
    private final ChunkReader chunks;
    private final List<BoundIndex> indexes;
    private final BitSet columns = new BitSet();

    RowEntries(
            WritableTable table,
            RowRules rules,
            ChunkReader chunks,
            Predicate<IndexDefinition> isWanted) {
        this.table = table;
        this.rules = rules;
        this.chunks = chunks;
        indexes =
                table.indexes().stream()
                        .filter(index -> isWanted.test(index.definition()))
                        .toList();
        for (BoundIndex index : indexes) {
            if (index.definition().expressions().isEmpty()) include(index.definition().columns());
            else includeAllColumns();
        }
    }

    /// Makes it decode the columns with these numbers too.
    void include(List<Integer> numbers) {
        numbers.forEach(number -> columns.set(table.definition().position(number)));
    }

    void includeAllColumns() {
        columns.set(0, table.stored().width());
    }

    List<BoundIndex> indexes() {
        return indexes;
    }

    @Nullable Object[] decode(Bytes key, Bytes value) {
        return chunks.decode(table.stored().format(), key, value, columns);
    }

    void addTo(List<BoundIndex.Entry> entries, Bytes key, Bytes value) {
        @Nullable Object[] row = decode(key, value);
        for (BoundIndex index : indexes) rules.addEntries(index, row, key, entries);
    }
}
