package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.spill.RowSorter;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.KeyFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Completes an index that was built from an earlier snapshot, and that every writer maintains by
/// now.
///
/// Such writers never add a wrong entry, and never leave out or remove a right one. So whatever is
/// wrong later was already wrong in the snapshot that this class reads. It sorts the entries that
/// the rows should have together with those that the index has; an entry that occurs only once is
/// missing or stale, and goes to [IndexRepair].
public final class IndexValidation {

    private final WriteContext context;
    private final WritableTable table;
    private final IndexDefinition index;
    private final RowRules rules;
    private final RowSorter entries;
    private final CommandProgress progress;

    public IndexValidation(WriteContext context, TableDefinition table, IndexDefinition index) {
        this.context = context;
        this.table = context.writable(table);
        this.index = index;
        rules = new RowRules(this.table, context);
        entries =
                new RowSorter(
                        Comparator.<@Nullable Object[], Bytes>comparing(row -> at(row, 0))
                                .thenComparing(row -> at(row, 1)),
                        rules.memory());
        progress = context.progress();
    }

    /// Fails if the index is unique and the rows are not.
    public void run() {
        long expectedRows = TableBuilder.estimatedRows(context, table.definition());
        progress.beginPhase(CommandProgress.VALIDATING_INDEX, expectedRows);
        addStoredEntries();
        progress.beginPhase(CommandProgress.VALIDATING_TABLE, expectedRows);
        new RowBatches(table.stored().scanAll(context), context.functions())
                .forEach(this::addEntriesOf);
        progress.beginPhase("index validation: sorting tuples", 0);
        repairUnmatched(entries.sorted());
    }

    private void addStoredEntries() {
        var span = KeyFormat.Span.ofPrefix(StorageKeys.prefix(index.storageId()));
        new KvCursor(
                        context.transaction().rows(table.definition())::scan,
                        span.scan(table.definition(), KvCursor.MAX_PAGE_ROWS))
                .forEachPage(page -> {
                    context.functions().checkInterrupt();
                    for (KvPage.Entry entry : page)
                        entries.add(new Object[] {entry.key().compact(), entry.value().compact()});
                    progress.advance(page.size());
                });
    }

    private void addEntriesOf(List<@Nullable Object[]> rows) {
        for (@Nullable Object[] row : rows)
            for (BoundIndex.Entry entry : rules.keyed(row).entries())
                if (entry.index().definition().oid() == index.oid())
                    entries.add(new Object[] {entry.key(), entry.value()});
        progress.advance(rows.size());
    }

    private void repairUnmatched(RowCursor sorted) {
        var repair = new IndexRepair(context, table, rules, index);
        List<KvPage.Entry> unmatched = new ArrayList<>();
        for (var entry = sorted.next(); entry != null; ) {
            context.functions().checkInterrupt();
            var following = sorted.next();
            if (Arrays.equals(entry, following)) following = sorted.next();
            else unmatched.add(new KvPage.Entry(at(entry, 0), at(entry, 1)));
            if (unmatched.size() == IndexRepair.ENTRIES_PER_TRANSACTION || following == null) {
                repair.run(unmatched);
                unmatched.clear();
            }
            entry = following;
        }
    }

    private static Bytes at(@Nullable Object[] row, int position) {
        return (Bytes) Objects.requireNonNull(row[position]);
    }
}
