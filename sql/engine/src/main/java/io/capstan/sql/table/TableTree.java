package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.partition.PartitionKeys;
import io.capstan.sql.partition.PartitionMap;
import io.capstan.sql.plan.Hierarchy;
import io.capstan.sql.relation.Index;
import io.capstan.sql.relation.IndexRange;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.relation.ScanPages;
import io.capstan.sql.relation.StatementContext;
import io.capstan.sql.relation.TableReader;
import io.capstan.sql.relation.TableStatistics;
import io.capstan.sql.relation.Traffic;
import io.capstan.sql.schema.TableDefinition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The tables below one that a statement names without ONLY. A row is known by the oid of its table
/// and its `ctid` there, which the named table shows as two more columns.
public final class TableTree {
    /// The size of a tree is estimated from so many of its tables.
    private static final int SAMPLED_TABLES = 16;

    private final StoredTable root;
    private final CatalogNamespace names;
    private final Map<Integer, MemberTable> members = new LinkedHashMap<>();
    private final List<TableDefinition> withRows;

    TableTree(StoredTable root, CatalogNamespace names) {
        this.root = root;
        this.names = names;
        withRows =
                names.catalog().withDescendants(root.definition()).stream()
                        .filter(table -> !table.isPartitioned())
                        .toList();
    }

    /// The tables that can have rows.
    public List<TableDefinition> withRows() {
        return withRows;
    }

    public MemberTable member(int oid) {
        return members.computeIfAbsent(
                oid,
                _ ->
                        new MemberTable(
                                root,
                                (StoredTable) names.relation(names.catalog().table(oid)),
                                true));
    }

    /// The table of a row that ends with its `tableoid` and `ctid`.
    public MemberTable memberOf(@Nullable Object[] row) {
        return member(((Long) Objects.requireNonNull(row[row.length - 2])).intValue());
    }

    /// The key of such a row in its table.
    public Bytes keyOf(@Nullable Object[] row) {
        return new RowLocations(memberOf(row).own())
                .keyOf((Bytes) Objects.requireNonNull(row[row.length - 1]));
    }

    Hierarchy hierarchy() {
        if (root.definition().isPartitioned()) return node(root.definition());
        return new Hierarchy.Branch(
                withRows.size(), i -> node(withRows.get(i)), List.of(), (_, _) -> {});
    }

    private Hierarchy node(TableDefinition table) {
        if (!table.isPartitioned()) {
            MemberTable located = member(table.oid());
            return new Hierarchy.Member(new MemberTable(root, located.own(), false), located);
        }
        PartitionMap map = names.partitions(table);
        List<Expression> keys =
                PartitionKeys.bind(table, names).parts().stream()
                        .map(RowExpression::expression)
                        .toList();
        return new Hierarchy.Branch(
                map.partitions().size(), i -> node(map.partitions().get(i)), keys, map::select);
    }

    public TableStatistics statistics(Function<TableDefinition, TableStatistics> ofTable) {
        int step = Math.max(1, Math.ceilDiv(withRows.size(), SAMPLED_TABLES));
        long rows = 0;
        long analyzedMicros = 0;
        for (int i = 0; i < withRows.size(); i += step) {
            TableStatistics sampled = ofTable.apply(withRows.get(i));
            rows += sampled.rows() * step;
            analyzedMicros = Math.max(analyzedMicros, sampled.analyzedMicros());
        }
        return new TableStatistics(rows, analyzedMicros, List.of());
    }

    TableReader reader(StatementContext context) {
        return new Locker(context);
    }

    /// The planner reads each table on its own, so this only locks.
    private final class Locker implements TableReader {
        private final StatementContext context;

        Locker(StatementContext context) {
            this.context = context;
        }

        @Override
        public List<@Nullable Object @Nullable []> lock(List<Object[]> locations, RowLock lock) {
            Map<MemberTable, List<Integer>> byTable = new LinkedHashMap<>();
            for (int i = 0; i < locations.size(); i++)
                byTable.computeIfAbsent(memberOf(locations.get(i)), _ -> new ArrayList<>()).add(i);
            List<@Nullable Object @Nullable []> rows =
                    Arrays.asList(new @Nullable Object[locations.size()] @Nullable []);
            byTable.forEach((member, positions) -> {
                List<Bytes> keys = positions.stream().map(i -> keyOf(locations.get(i))).toList();
                List<@Nullable Object @Nullable []> locked =
                        member.up(readerOf(member).lockKeys(keys, lock));
                for (int i = 0; i < keys.size(); i++) rows.set(positions.get(i), locked.get(i));
            });
            return rows;
        }

        private StoredTableReader readerOf(MemberTable member) {
            return (StoredTableReader) member.own().reader(context);
        }

        @Override
        public boolean mayReplaceMovedRow(List<@Nullable Object[]> rows) {
            Map<MemberTable, List<Bytes>> keys = new LinkedHashMap<>();
            for (@Nullable Object[] row : rows)
                keys.computeIfAbsent(memberOf(row), _ -> new ArrayList<>()).add(keyOf(row));
            return keys.entrySet().stream()
                    .anyMatch(each -> readerOf(each.getKey()).store().anyMoved(each.getValue()));
        }

        @Override
        public void prepareToLock() {
            ((TableContext) context).transaction().protection().dependOnLocks(root.definition());
        }

        @Override
        public TableReader counting(Traffic traffic, StatementContext statement) {
            return this;
        }

        @Override
        public RowCursor scan(BitSet columns, int expectedRows) {
            throw readAsWhole();
        }

        @Override
        public ScanPages pages(
                Index index, List<IndexRange> ranges, BitSet columns, int expectedRows) {
            throw readAsWhole();
        }

        @Override
        public List<@Nullable Object @Nullable []> lookup(
                Index index, List<Object[]> keys, BitSet columns) {
            throw readAsWhole();
        }

        private RuntimeException readAsWhole() {
            return new IllegalStateException(
                    "table " + root.name() + " is read together with its descendants");
        }
    }
}
