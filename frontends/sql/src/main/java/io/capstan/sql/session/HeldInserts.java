package io.capstan.sql.session;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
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
/// Nothing can tell the difference, except that a violated constraint fails the statement a little
/// later:
/// 1. The rows are written before any other statement, notice or exception block, and when their
///    routine or a series of triggers ends.
/// 2. No exception block is open, so no handler can see what the routine has done since.
/// 3. The INSERT reads nothing, and its table has no triggers, policies or foreign keys from or to
///    it.
/// 4. It has run once in the ordinary way, so a change of its table fails the transaction in either
///    case.
final class HeldInserts {
    /// With so many rows or bytes, they are written.
    private static final int MAX_ROWS = 4000;

    private static final long MAX_HEAP_BYTES = 2 << 20;

    /// Further statements run in the ordinary way.
    private static final int MAX_PLANS = 16;

    private final SessionContext context;
    private final List<RowPlan> known = new ArrayList<>();
    private Map<WritableTable, List<@Nullable Object[]>> rows = new LinkedHashMap<>();
    private int rowCount;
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
        return known.contains(plan);
    }

    /// Returns the number of rows.
    int add(RowPlan plan, @Nullable Object[] parameters) {
        List<@Nullable Object[]> added = plan.newRows(parameters);
        rows.computeIfAbsent(
                        Objects.requireNonNull(plan.independentTarget()), _ -> new ArrayList<>())
                .addAll(added);
        rowCount += added.size();
        for (@Nullable Object[] row : added)
            for (Object value : row) heapBytes += Values.sizeBytes(value);
        if (rowCount >= MAX_ROWS || heapBytes >= MAX_HEAP_BYTES) write();
        return added.size();
    }

    void write() {
        if (rowCount == 0) return;
        Map<WritableTable, List<@Nullable Object[]>> all = rows;
        discard();
        context.publishWrites();
        SessionContext.Enclosing enclosing = context.beginNested(false);
        try {
            all.forEach((WritableTable table, List<@Nullable Object[]> batch) ->
                    context.writes().writer(table).insert(batch));
            context.writes().finish();
        } finally {
            context.endNested(enclosing);
        }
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
        if (rowCount > 0) rows = new LinkedHashMap<>();
        rowCount = 0;
        heapBytes = 0;
    }

    /// A statement of the client begins, or a routine has undone or committed its writes.
    void forgetPlans() {
        known.clear();
    }
}
