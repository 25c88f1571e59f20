package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.MemberTable;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.TableTree;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.type.Tids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the rows of a table with partitions or children, by handing each to the writer of the
/// table that has it. An update that takes a row out of its partition's bounds deletes it there and
/// inserts it into another.
///
/// Rows have the columns of the named table, followed by `tableoid` and `ctid`. Writing a row fills
/// in these two.
final class TreeWriter extends TableWriter {
    private final WritableTable root;
    private final TableTree tree;
    private final WriteContext context;
    private final @Nullable Function<@Nullable Object[], MemberTable> routing;
    private final Map<MemberTable, TableWriter> writers = new LinkedHashMap<>();
    private final Map<MemberTable, WritableTable> tables = new LinkedHashMap<>();

    TreeWriter(
            WritableTable root,
            WriteBuffer unused,
            ForeignKeyChecks foreignKeys,
            WriteContext context) {
        super(root, new RowRules(root, context), unused, foreignKeys, context);
        this.root = root;
        this.context = context;
        tree = root.stored().tree();
        routing = root.definition().isPartitioned() ? root.routing().start(context) : null;
    }

    private TableWriter writer(MemberTable member) {
        return writers.computeIfAbsent(member, _ -> context.writes().writer(table(member)));
    }

    private WritableTable table(MemberTable member) {
        return tables.computeIfAbsent(member, _ -> context.writable(member.own().definition()));
    }

    /// A row that is updated stays in its child, whereas a new one goes to the parent itself.
    private MemberTable target(@Nullable Object[] row, @Nullable MemberTable source) {
        if (routing == null) return source != null ? source : tree.member(root.definition().oid());
        if (!rules().fitsPartition(row)) throw rules().violations().outsidePartition(row);
        return routing.apply(row);
    }

    private @Nullable Object[] newRow(MemberTable member, @Nullable Object[] shown) {
        return complete(member, shown, writer(member).rules().newRow());
    }

    private @Nullable Object[] complete(
            MemberTable member, @Nullable Object[] shown, @Nullable Object[] own) {
        writer(member).rules().complete(member.down(shown, own));
        return own;
    }

    /// The row as its own table has it. Only a child can have columns that must be read for this.
    private @Nullable Object[] oldRow(MemberTable member, @Nullable Object[] shown) {
        StoredTable own = member.own();
        if (hasMoreColumns(member)) return writer(member).current(tree.keyOf(shown));
        @Nullable Object[] row = member.down(shown, new Object[own.width()]);
        if (own.hasRowId())
            row[row.length - 1] =
                    Tids.key((Bytes) Objects.requireNonNull(shown[root.stored().width() - 1]));
        return row;
    }

    private boolean hasMoreColumns(MemberTable member) {
        return member.own().definition().columns().size() > root.definition().columns().size();
    }

    private Map<MemberTable, List<Bytes>> keysByTable(Stream<@Nullable Object[]> rows) {
        Map<MemberTable, List<Bytes>> keys = new LinkedHashMap<>();
        rows.forEach(row ->
                keys.computeIfAbsent(tree.memberOf(row), _ -> new ArrayList<>())
                        .add(tree.keyOf(row)));
        return keys;
    }

    @Override
    public boolean hasWritten(@Nullable Object[] row) {
        @Nullable Object[] own = ownPart(row);
        return writer(tree.memberOf(own)).hasWritten(tree.keyOf(own));
    }

    /// The columns of FROM or USING may follow.
    private @Nullable Object[] ownPart(@Nullable Object[] row) {
        return Arrays.copyOf(row, root.stored().width());
    }

    @Override
    public void lookUp(List<@Nullable Object[]> rows) {
        keysByTable(rows.stream().map(this::ownPart))
                .forEach((member, keys) -> {
                    writer(member).lookUpKeys(keys);
                    if (hasMoreColumns(member)) writer(member).lockAll(keys);
                });
    }

    @Override
    public void endBatch() {
        writers.values().forEach(TableWriter::endBatch);
    }

    @Override
    public void apply(List<RowChange> changes) {
        Map<WritableTable, List<RowChange>> byTable = new LinkedHashMap<>();
        for (RowChange change : changes) {
            var _ =
                    split(
                            change,
                            (_, _) -> true,
                            (table, own) ->
                                    byTable.computeIfAbsent(table, _ -> new ArrayList<>())
                                            .add(own));
        }
        byTable.forEach((table, own) -> context.writes().writer(table).apply(own));
    }

    /// A row that moves fires the triggers of an update and a delete where it was, and those of an
    /// insert where it arrives.
    @Override
    boolean split(
            RowChange change,
            BiPredicate<WritableTable, RowChange> triggers,
            BiConsumer<WritableTable, RowChange> parts) {
        @Nullable Object[] before = change.before();
        @Nullable Object[] after = change.after();
        if (before == null) return insert(change.result(), triggers, parts);
        MemberTable source = tree.memberOf(before);
        @Nullable Object[] old = oldRow(source, before);
        var own = new RowChange(old, after == null ? null : complete(source, after, old.clone()));
        if (!triggers.test(table(source), own)) return false;
        if (after != null) show(source, own.result(), after);
        if (after == null || target(after, source).equals(source)) {
            parts.accept(table(source), own);
            return true;
        }
        if (!triggers.test(table(source), new RowChange(old, null))) return false;
        parts.accept(table(source), new RowChange(old, null, own.after()));
        return insert(after, triggers, parts);
    }

    private boolean insert(
            @Nullable Object[] shown,
            BiPredicate<WritableTable, RowChange> triggers,
            BiConsumer<WritableTable, RowChange> parts) {
        MemberTable target = target(shown, null);
        var own = new RowChange(null, newRow(target, shown));
        if (!triggers.test(table(target), own)) return false;
        show(target, own.result(), shown);
        parts.accept(table(target), own);
        return true;
    }

    private static void show(MemberTable member, @Nullable Object[] own, @Nullable Object[] shown) {
        System.arraycopy(member.up(own), 0, shown, 0, shown.length);
    }

    /// The indexes of a partition that belong to these of the named table; all if none is given.
    private List<IndexDefinition> arbiters(MemberTable member, List<IndexDefinition> named) {
        TableDefinition table = member.own().definition();
        List<Integer> oids = named.stream().map(IndexDefinition::oid).toList();
        List<IndexDefinition> own =
                table.indexes().stream()
                        .filter(index -> index.isUnique() && index.isMaintained())
                        .filter(index ->
                                oids.isEmpty()
                                        || !Collections.disjoint(
                                                oids,
                                                context.names()
                                                        .catalog()
                                                        .withAncestors(table, index.oid())))
                        .toList();
        if (own.size() >= oids.size()) return own;
        throw new SqlException(
                SqlState.INVALID_COLUMN_REFERENCE,
                "there is no unique or exclusion constraint matching the ON CONFLICT specification");
    }

    private Map<MemberTable, List<@Nullable Object[]>> newRowsByTable(
            List<@Nullable Object[]> rows,
            BiConsumer<@Nullable Object[], @Nullable Object[]> onRow) {
        Map<MemberTable, List<@Nullable Object[]>> byTable = new LinkedHashMap<>();
        for (@Nullable Object[] row : rows) {
            MemberTable member = target(row, null);
            @Nullable Object[] own = newRow(member, row);
            byTable.computeIfAbsent(member, _ -> new ArrayList<>()).add(own);
            onRow.accept(own, row);
        }
        return byTable;
    }

    private RowStore snapshotOf(MemberTable member) {
        return context.transaction().rows(member.own().definition());
    }

    /// Locks them at once, since only their own tables can tell their keys apart.
    @Override
    public List<Bytes> visibleDuplicates(
            List<@Nullable Object[]> rows, List<IndexDefinition> indexes, RowStore snapshot) {
        newRowsByTable(rows, (_, _) -> {})
                .forEach((MemberTable member, List<@Nullable Object[]> own) ->
                        writer(member)
                                .lockKeysOf(
                                        own,
                                        writer(member)
                                                .visibleDuplicates(
                                                        own,
                                                        arbiters(member, indexes),
                                                        snapshotOf(member))));
        return List.of();
    }

    @Override
    public void lockKeysOf(List<@Nullable Object[]> rows, List<Bytes> duplicates) {
        newRowsByTable(rows, (_, _) -> {})
                .forEach((MemberTable member, List<@Nullable Object[]> own) ->
                        writer(member).lockKeysOf(own, List.of()));
    }

    @Override
    public boolean hasDuplicate(@Nullable Object[] row, List<IndexDefinition> indexes) {
        MemberTable member = target(row, null);
        return writer(member).hasDuplicate(newRow(member, row), arbiters(member, indexes));
    }

    @Override
    public @Nullable Object @Nullable [] findDuplicate(
            @Nullable Object[] row, List<IndexDefinition> indexes) {
        MemberTable member = target(row, null);
        @Nullable Object[] found =
                writer(member).findDuplicate(newRow(member, row), arbiters(member, indexes));
        return found == null ? null : member.up(found);
    }

    @Override
    public void requireInPlace(@Nullable Object[] before, @Nullable Object[] after) {
        MemberTable member = tree.memberOf(before);
        if (!writer(member)
                .rules()
                .fitsPartition(member.down(after, new Object[member.own().width()])))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED, "invalid ON UPDATE specification")
                    .withDetail(
                            "The result tuple would appear in a different partition than the original tuple.");
    }

    /// Arrays are equal only to themselves, so each row maps back to the one that it was made of.
    @Override
    @SuppressWarnings("ArrayAsKeyOfSetOrMap")
    public List<@Nullable Object[]> withoutVisibleDuplicates(
            List<@Nullable Object[]> rows, List<IndexDefinition> indexes, RowStore snapshot) {
        Map<Object, @Nullable Object[]> shown = new LinkedHashMap<>();
        Set<Object> remaining = new LinkedHashSet<>();
        newRowsByTable(rows, shown::put)
                .forEach((MemberTable member, List<@Nullable Object[]> own) ->
                        remaining.addAll(
                                writer(member)
                                        .withoutVisibleDuplicates(
                                                own,
                                                arbiters(member, indexes),
                                                snapshotOf(member))));
        shown.keySet().retainAll(remaining);
        return new ArrayList<>(shown.values());
    }
}
