package io.capstan.sql.table;

import io.capstan.sql.plan.ComputedIndex;
import io.capstan.sql.plan.InvertedIndex;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Column;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.ScanPages;
import io.capstan.sql.relation.SearchRadius;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.TableReader;
import io.capstan.sql.relation.TokenQuery;
import io.capstan.sql.relation.Traffic;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A partition or child, shown with the columns of a table above it. Columns correspond by name.
/// The rows end with `tableoid` and `ctid`, which have values only if it is `located`.
public final class MemberTable implements BaseTable, ComputedIndex.Owner, InvertedIndex.Owner {
    private final StoredTable own;
    private final boolean located;
    private final List<Column> columns = new ArrayList<>();

    /// For each column above and the version, its position in the table's own rows, or -1.
    private final int[] positions;

    private final List<Index> indexes = new ArrayList<>();
    private final List<ComputedIndex> computedIndexes = new ArrayList<>();
    private final List<InvertedIndex> invertedIndexes = new ArrayList<>();
    private final Map<String, Index> ownIndexes = new LinkedHashMap<>();

    MemberTable(StoredTable above, StoredTable own, boolean located) {
        this.own = own;
        this.located = located;
        TableDefinition definition = own.definition();
        IntStream declared =
                above.definition().columns().stream()
                        .mapToInt(column ->
                                definition
                                        .column(column.name())
                                        .map(found -> definition.position(found.number()))
                                        .orElse(-1));
        positions = IntStream.concat(declared, IntStream.of(definition.columns().size())).toArray();
        for (int i = 0; i < above.width(); i++)
            columns.add(
                    i < positions.length && positions[i] >= 0
                            ? own.columns().get(positions[i])
                            : above.columns().get(i));
        for (Index index : own.indexes())
            map(index)
                    .or(() -> index.primary() ? Optional.of(unsearchable(index)) : Optional.empty())
                    .ifPresent(indexes::add);
        for (ComputedIndex computed : own.computedIndexes())
            map(computed).ifPresent(computedIndexes::add);
        for (InvertedIndex inverted : own.invertedIndexes())
            map(inverted.definition())
                    .ifPresent(index ->
                            invertedIndexes.add(
                                    new InvertedIndex(index, inverted.parts(), inverted.metric())));
    }

    private Optional<ComputedIndex> map(ComputedIndex computed) {
        return map(computed.index())
                .map(index -> new ComputedIndex(index, computed.keys(), computed.predicate()));
    }

    /// Empty if the index has a column that the table above lacks.
    private Optional<Index> map(Index index) {
        ownIndexes.put(index.name(), index);
        List<Index.Part> parts = new ArrayList<>();
        for (Index.Part part : index.parts()) {
            int position =
                    part.isExpression()
                            ? -1
                            : IntStream.range(0, positions.length)
                                    .filter(i -> positions[i] == part.column())
                                    .findFirst()
                                    .orElse(-1);
            if (position < 0 && !part.isExpression()) return Optional.empty();
            parts.add(
                    new Index.Part(
                            position, part.descending(), part.nullsFirst(), part.ignoresLocale()));
        }
        return Optional.of(
                new Index(index.name(), parts, index.primary(), index.unique(), index.ordered())
                        .withBuckets(index.buckets()));
    }

    /// A primary index that serves only to read all rows.
    private Index unsearchable(Index primary) {
        return new Index(
                        primary.name(),
                        List.of(new Index.Part(columns.size() - 1, false, false)),
                        true,
                        false,
                        false)
                .withBuckets(primary.buckets());
    }

    private Index ownIndex(Index index) {
        Index found = Objects.requireNonNull(ownIndexes.get(index.name()));
        if (!index.keepsOrder()) found = found.inAnyOrder();
        return index.backward() ? found.reversed() : found;
    }

    private BitSet ownColumns(BitSet wanted) {
        var mapped = new BitSet();
        for (int i = 0; i < positions.length; i++)
            if (wanted.get(i) && positions[i] >= 0) mapped.set(positions[i]);
        if (located) own.indexes().getFirst().parts().forEach(part -> mapped.set(part.column()));
        return mapped;
    }

    public StoredTable own() {
        return own;
    }

    /// One of the table's own rows as the table above shows it.
    public @Nullable Object[] up(@Nullable Object[] row) {
        @Nullable Object[] shown = new Object[columns.size()];
        for (int i = 0; i < positions.length; i++)
            if (positions[i] >= 0) shown[i] = row[positions[i]];
        if (located) {
            shown[shown.length - 2] = (long) own.oid();
            shown[shown.length - 1] = new RowLocations(own).of(row);
        }
        return shown;
    }

    /// Copies the values of a row of the table above into one of the table's own, and returns that.
    public @Nullable Object[] down(@Nullable Object[] shown, @Nullable Object[] row) {
        for (int i = 0; i < positions.length; i++) row[positions[i]] = shown[i];
        return row;
    }

    List<@Nullable Object @Nullable []> up(List<@Nullable Object @Nullable []> rows) {
        List<@Nullable Object @Nullable []> shown = new ArrayList<>(rows.size());
        for (@Nullable Object[] row : rows) shown.add(row == null ? null : up(row));
        return shown;
    }

    @Override
    public String schema() {
        return own.schema();
    }

    @Override
    public String name() {
        return own.name();
    }

    @Override
    public int oid() {
        return own.oid();
    }

    @Override
    public List<Column> columns() {
        return Collections.unmodifiableList(columns);
    }

    @Override
    public List<Index> indexes() {
        return Collections.unmodifiableList(indexes);
    }

    @Override
    public List<ComputedIndex> computedIndexes() {
        return Collections.unmodifiableList(computedIndexes);
    }

    @Override
    public List<InvertedIndex> invertedIndexes() {
        return Collections.unmodifiableList(invertedIndexes);
    }

    @Override
    public boolean covers(Index index, BitSet wanted) {
        return own.covers(ownIndex(index), ownColumns(wanted));
    }

    @Override
    public boolean acceptsPrograms() {
        return !located && own.acceptsPrograms();
    }

    @Override
    public boolean acceptsJoins() {
        return own.acceptsJoins();
    }

    @Override
    public boolean acceptsIndexCounts() {
        return own.acceptsIndexCounts();
    }

    @Override
    public @Nullable Object missingValue(int position) {
        return own.missingValue(positions[position]);
    }

    @Override
    public TableReader reader(StatementContext context) {
        return new Reader(own.reader(context));
    }

    private final class Reader implements TableReader {
        private final TableReader rows;

        Reader(TableReader rows) {
            this.rows = rows;
        }

        @Override
        public RowCursor scan(BitSet wanted, int expectedRows) {
            return scan(indexes.getFirst(), IndexRange.ALL, wanted, expectedRows);
        }

        @Override
        public ScanPages pages(
                Index index, List<IndexRange> ranges, BitSet wanted, int expectedRows) {
            ScanPages pages = rows.pages(ownIndex(index), ranges, ownColumns(wanted), expectedRows);
            return program -> {
                ScanPages.Page page = pages.next(program);
                if (!(page instanceof ScanPages.Rows(RowCursor stored))) return page;
                return new ScanPages.Rows(shown(stored));
            };
        }

        @Override
        public @Nullable RowCursor search(
                TokenQuery query, BitSet wanted, Runnable checkInterrupt) {
            RowCursor found = rows.search(query, ownColumns(wanted), checkInterrupt);
            return found == null ? null : shown(found);
        }

        @Override
        public RowCursor nearest(String index, Object query, SearchRadius radius, BitSet wanted) {
            return shown(rows.nearest(index, query, radius, ownColumns(wanted)));
        }

        private RowCursor shown(RowCursor stored) {
            return () -> {
                @Nullable Object[] row = stored.next();
                return row == null ? null : up(row);
            };
        }

        @Override
        public List<@Nullable Object @Nullable []> lookup(
                Index index, List<Object[]> keys, BitSet wanted) {
            return up(rows.lookup(ownIndex(index), keys, ownColumns(wanted)));
        }

        @Override
        public TableReader counting(Traffic traffic, StatementContext context) {
            return new Reader(rows.counting(traffic, context));
        }

        @Override
        public List<@Nullable Object @Nullable []> lock(List<Object[]> primaryKeys, RowLock lock) {
            return up(rows.lock(primaryKeys, lock));
        }
    }
}
