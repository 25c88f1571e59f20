package io.capstan.sql.session;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.write.RowRules;
import io.capstan.sql.table.write.StatementWrites;
import io.capstan.sql.table.write.WritableTable;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the rows of a routine's repeated INSERT in batches, since each write of a unique key
/// costs a round trip. That is what loops and the triggers of audit tables do most.
///
/// A routine cannot tell the difference, except that a duplicate key fails its statement a little
/// later, and sequences may have advanced by then:
/// 1. A row gets its defaults and passes its checks at once, with the settings and the role of that
///    moment. Only the write waits.
/// 2. The rows are written before any other statement, notice, exception block or function with an
///    effect, and when their routine or a series of triggers ends.
/// 3. No exception block is open, so no handler can see what the routine has done since.
/// 4. The INSERT reads nothing, and its table has no triggers, policies or foreign keys from or to
///    it.
/// 5. It has run once in the ordinary way, so a change of its table fails the transaction in either
///    case. On the event loop it need not have: a thread repeats whatever fails there.
final class HeldInserts {
    /// With so many rows or bytes, they are written.
    private static final int MAX_ROWS = 4000;

    private static final long MAX_HEAP_BYTES = 2 << 20;

    /// Further statements run in the ordinary way.
    private static final int MAX_PLANS = 16;

    @SuppressWarnings("ArrayRecordComponent") // rows are never compared
    private record Row(WritableTable table, @Nullable Object[] values) {}

    private final SessionContext context;
    private final List<RowPlan> known = new ArrayList<>();
    private List<Row> rows = new ArrayList<>();
    private long heapBytes;

    HeldInserts(SessionContext context) {
        this.context = context;
    }

    /// The plan has run in the ordinary way.
    void ran(RowPlan plan) {
        if (plan.independentTarget() != null && known.size() < MAX_PLANS && !known.contains(plan))
            known.add(plan);
    }

    boolean takes(RowPlan plan) {
        return context.deadline().maySuspend()
                ? plan.isReplayable() && plan.independentTarget() != null
                : known.contains(plan);
    }

    /// Returns the number of rows.
    int add(RowPlan plan, @Nullable Object[] parameters) {
        WritableTable table = Objects.requireNonNull(plan.independentTarget());
        List<@Nullable Object[]> added = plan.newRows(parameters);
        Invariant.check(rows.size() < MAX_ROWS, "too many rows wait for their write");
        var rules = new RowRules(table, context);
        for (@Nullable Object[] row : added) {
            rules.validate(row);
            rows.add(new Row(table, row));
            for (Object value : row) heapBytes += Values.sizeBytes(value);
        }
        if (rows.size() >= MAX_ROWS || heapBytes >= MAX_HEAP_BYTES) write();
        return added.size();
    }

    void write() {
        if (rows.isEmpty()) return;
        List<Row> all = rows;
        discard();
        if (all.stream().anyMatch(row -> mayHaveEarlierWrites(row.table.definition())))
            context.statement().publishWrites();
        OpenStatement.Enclosing enclosing = context.statement().openNested(false);
        try {
            insert(all, context.writes());
        } finally {
            context.statement().closeNested(enclosing);
        }
    }

    /// Publishing the statement's own writes costs it a read of their rows.
    private boolean mayHaveEarlierWrites(TableDefinition table) {
        return context.view().isUsed(table.oid()) || !table.traits().parentOids().isEmpty();
    }

    /// One round trip for each table takes the locks. Then the first duplicate is the one that
    /// fails.
    private static void insert(List<Row> all, StatementWrites writes) {
        Map<WritableTable, List<@Nullable Object[]>> byTable = new LinkedHashMap<>();
        for (Row row : all)
            byTable.computeIfAbsent(row.table, _ -> new ArrayList<>()).add(row.values);
        byTable.forEach((WritableTable table, List<@Nullable Object[]> batch) ->
                writes.writer(table).lockKeysOf(batch, List.of()));
        for (Row row : all) writes.writer(row.table).insertValidated(row.values);
        byTable.keySet().forEach(table -> writes.writer(table).endBatch());
        writes.finish();
    }

    /// Runs the work, and then writes the rows. Their errors come before one of the work.
    <T extends @Nullable Object> T writeAfter(Supplier<T> work) {
        try {
            T result = work.get();
            write();
            return result;
        } catch (SqlException error) {
            if (error.state() != SqlState.QUERY_CANCELED) write();
            throw error;
        } finally {
            discard();
        }
    }

    private void discard() {
        if (!rows.isEmpty()) rows = new ArrayList<>();
        heapBytes = 0;
    }

    /// A statement of the client begins, or a routine has undone or committed its writes.
    void forgetPlans() {
        known.clear();
    }
}
