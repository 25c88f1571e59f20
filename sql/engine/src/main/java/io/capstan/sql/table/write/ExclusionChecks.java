package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.BackwardCursor;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.RowStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the rows of one [Exclusion], in the way of [DeferrableKeys]: a check locks the row's
/// group, and then reads it with a scan that the commit verifies. So of two writers in one group,
/// the second waits for the first and sees its row.
public final class ExclusionChecks {
    /// The store also reads the entries that the transaction has deleted.
    private static final int ENTRIES_PER_PAGE = 16;

    private static final RowLock SHARED = new RowLock(false, RowLock.WaitPolicy.WAIT);

    private final Exclusion exclusion;
    private final WriteContext context;
    private final StoredTable table;
    private final Execution execution;

    /// The rows that ON CONFLICT has let pass, which the store does not show yet.
    private final List<Exclusion.Member> admitted = new ArrayList<>();

    private ExclusionChecks(WritableTable table, int indexOid, WriteContext context) {
        this.exclusion =
                table.exclusions().stream()
                        .filter(each -> each.definition().oid() == indexOid)
                        .findFirst()
                        .orElseThrow();
        this.context = context;
        this.table = table.stored();
        execution = table.start(context);
    }

    public static ExclusionChecks of(
            TableDefinition table, IndexDefinition index, WriteContext context) {
        return new ExclusionChecks(context.writable(table), index.oid(), context);
    }

    /// The key of each check is the key of a row.
    static void verify(List<KeyCheck> checks, WriteContext context) {
        Map<TableLink, List<Bytes>> rows = new LinkedHashMap<>();
        for (KeyCheck check : checks)
            rows.computeIfAbsent(check.link(), _ -> new ArrayList<>())
                    .add((Bytes) Objects.requireNonNull(check.key()[0]));
        rows.forEach(
                (link, keys) -> of(link.child(), link.referencedIndex(), context).verify(keys));
    }

    private void verify(List<Bytes> rowKeys) {
        List<Exclusion.Member> members = members(rowKeys);
        if (members.isEmpty()) return;
        var _ =
                rows().lockForWrite(
                                members.stream()
                                        .map(exclusion::groupOf)
                                        .distinct()
                                        .sorted()
                                        .toList());
        context.transaction().advanceSnapshot();
        // PostgreSQL blames the later of two rows.
        for (Exclusion.Member member : members.reversed()) verify(member);
    }

    private void verify(Exclusion.Member member) {
        for (Exclusion.Member other = firstConflict(member, rows()::scan);
                other != null;
                other = firstConflict(member, rows()::scan)) {
            // Another transaction may be about to delete or change it.
            var _ = rows().lock(List.of(other.rowKey()), SHARED);
            context.transaction().advanceSnapshot();
            Exclusion.Member again = firstConflict(member, rows()::scan);
            if (again != null && again.rowKey().equals(other.rowKey())) break;
        }
        Exclusion.Member other = firstConflict(member, rows()::scanVerified);
        if (other == null) return;
        context.transaction().rowLocks().confirmLocks(table.definition());
        throw violation(
                "conflicting key value violates exclusion constraint \"%s\"",
                member, "existing key", other);
    }

    private Exclusion.@Nullable Member firstConflict(
            Exclusion.Member member, Function<KvScan, KvPage> source) {
        return firstConflict(member, source, other -> !other.rowKey().equals(member.rowKey()));
    }

    private Exclusion.@Nullable Member firstConflict(
            Exclusion.Member member,
            Function<KvScan, KvPage> source,
            Predicate<Exclusion.Member> counts) {
        Bytes group = exclusion.groupOf(member);
        var entries =
                new KvCursor(
                        source,
                        scan(
                                exclusion.onlyNeighboursConflict()
                                        ? entryBefore(member, group)
                                        : group,
                                group.prefixEnd()));
        for (var page = entries.nextPage(); !page.isEmpty(); page = entries.nextPage()) {
            for (Exclusion.Member other : membersOf(page))
                if (conflict(member, other) && counts.test(other)) return other;
            if (exclusion.onlyNeighboursConflict()
                    && page.getLast().key().compareTo(member.entryKey()) > 0) break;
        }
        return null;
    }

    private Bytes entryBefore(Exclusion.Member member, Bytes group) {
        List<KvPage.Entry> earlier =
                new BackwardCursor(rows()::scan, scan(group, member.entryKey())).nextPage();
        return earlier.isEmpty() ? group : earlier.getFirst().key();
    }

    boolean hasConflict(Exclusion.Member member) {
        return firstConflict(member, rows()::scan) != null;
    }

    /// For ON CONFLICT DO NOTHING: whether the row conflicts with one in the snapshot or an
    /// admitted one, which nobody has removed since.
    public boolean excludes(@Nullable Object[] row, TableWriter writer) {
        Exclusion.Member member = exclusion.member(row, table.keyOf(row), execution);
        if (member == null) return false;
        Predicate<Exclusion.Member> remains =
                other -> conflict(member, member(other.rowKey(), writer.newest(other.rowKey())));
        return admitted.stream().anyMatch(other -> conflict(member, other) && remains.test(other))
                || firstConflict(member, rows()::scan, remains) != null;
    }

    private boolean conflict(Exclusion.Member member, Exclusion.@Nullable Member other) {
        return other != null && exclusion.conflict(member, other, context.functions());
    }

    private Exclusion.@Nullable Member member(Bytes key, @Nullable Bytes stored) {
        return stored == null
                ? null
                : exclusion.member(table.decode(key, stored, context), key, execution);
    }

    public void admit(@Nullable Object[] row) {
        Exclusion.Member member = exclusion.member(row, table.keyOf(row), execution);
        if (member == null) return;
        execution.memory().reserve(member.values());
        admitted.add(member);
    }

    /// Checks the constraints whose storage has just been filled. Writers are excluded.
    public static void validate(
            WriteContext context, TableDefinition table, List<Integer> storageIds) {
        for (IndexDefinition index : table.indexes())
            if (index.isExclusion() && storageIds.contains(index.storageId()))
                of(table, index, context).validate();
    }

    private void validate() {
        Bytes prefix = StorageKeys.prefix(exclusion.definition().storageId());
        List<Exclusion.Member> earlier = new ArrayList<>();
        MemoryBudget memory = execution.memory().newShare();
        new KvCursor(rows()::scan, scan(prefix, prefix.prefixEnd()))
                .forEachPage(page -> {
                    for (Exclusion.Member member : membersOf(page)) {
                        for (Exclusion.Member other : earlier)
                            if (exclusion.conflict(other, member, context.functions()))
                                throw violation(
                                        "could not create exclusion constraint \"%s\"",
                                        other, "key", member);
                        if (exclusion.onlyNeighboursConflict()
                                || (!earlier.isEmpty()
                                        && !exclusion
                                                .groupOf(earlier.getFirst())
                                                .equals(exclusion.groupOf(member)))) {
                            earlier.clear();
                            memory.releaseAll();
                        }
                        memory.reserve(member.values());
                        earlier.add(member);
                    }
                });
        memory.releaseAll();
    }

    private List<Exclusion.Member> membersOf(List<KvPage.Entry> page) {
        return members(page.stream().map(entry -> table.rowKey(entry.value())).toList());
    }

    private List<Exclusion.Member> members(List<Bytes> rowKeys) {
        List<Exclusion.Member> members = new ArrayList<>();
        Iterator<@Nullable Bytes> stored = rows().getAll(rowKeys).iterator();
        for (Bytes key : rowKeys) {
            Exclusion.Member member = member(key, stored.next());
            if (member != null) members.add(member);
        }
        return members;
    }

    private KvScan scan(Bytes from, Bytes until) {
        return new KeyFormat.Span(from, until).scan(table.definition(), ENTRIES_PER_PAGE);
    }

    private RowStore rows() {
        return context.transaction().rows(table.definition());
    }

    private SqlException violation(
            String message, Exclusion.Member one, String otherRole, Exclusion.Member other) {
        var errors = new ConstraintErrors(table, context.functions());
        String name = exclusion.definition().name();
        return SqlErrors.of(SqlState.EXCLUSION_VIOLATION, message, name)
                .withDetail(
                        "Key "
                                + exclusion.describe(one, errors)
                                + " conflicts with "
                                + otherRole
                                + " "
                                + exclusion.describe(other, errors)
                                + ".")
                .withTable(table.schema(), table.name())
                .withConstraint(name);
    }
}
