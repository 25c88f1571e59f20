package io.capstan.sql.table.write;

import io.capstan.sql.schema.WriteOperation;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The changes to one stored table: BEFORE triggers, checks, the write, and the events for AFTER
/// triggers, in that order.
public final class TableChanges implements RowChanges {
    private final WritableTable table;
    private final @Nullable IdentityCheck identity;
    private final WriteContext context;
    private final StatementWrites writes;
    private final List<RowCheck> checks;
    private final WriteOperation operation;
    private @Nullable TriggeredChanges triggered;
    private @Nullable RowRules rules;
    private @Nullable Consumer<List<@Nullable Object[]>> load;

    /// Fires the BEFORE STATEMENT triggers. `assigned` has the positions of the columns that an
    /// UPDATE names.
    public TableChanges(
            WritableTable table,
            WriteOperation operation,
            WriteContext context,
            List<Integer> assigned,
            List<RowCheck> checks) {
        this.table = table;
        this.context = context;
        this.writes = context.writes();
        this.checks = checks;
        this.operation = operation;
        identity = table.identityCheck(operation);
        if (identity != null) identity.atStart();
        triggered =
                table.hasTriggers()
                        ? new TriggeredChanges(table, operation, context, assigned, checks)
                        : null;
    }

    @Override
    public @Nullable Object[] newRow() {
        return rules().newRow();
    }

    @Override
    public void complete(@Nullable Object[] row) {
        if (triggered == null || table.stored().hasDescendants()) rules().complete(row);
        else rules().applyDefaults(row);
    }

    public void applyDefault(@Nullable Object[] row, int position) {
        rules().applyDefault(row, position);
    }

    private RowRules rules() {
        if (rules == null) rules = new RowRules(table, context);
        return rules;
    }

    @Override
    public void start(boolean manyInserts) {
        if (manyInserts && triggered == null) load = writes.inserter(table, true);
        else if (rules == null) rules = writer().rules();
        else writer();
    }

    public TableWriter writer() {
        return writes.writer(table);
    }

    @Override
    public List<@Nullable RowChange> apply(List<RowChange> changes) {
        if (identity != null) identity.beforeChanges(table.stored().tree(), changes);
        if (triggered != null) return triggered.apply(changes);
        write(changes);
        return Collections.<@Nullable RowChange>unmodifiableList(changes);
    }

    @Override
    public void inSeries(Runnable work) {
        if (triggered == null)
            triggered = new TriggeredChanges(table, operation, context, List.of(), checks);
        triggered.inSeries(work);
    }

    public boolean hasTriggers() {
        return triggered != null;
    }

    /// Fires the BEFORE triggers of a new row, which may change it. False if one has cancelled it.
    public boolean prepare(RowChange insert) {
        return triggered == null || triggered.prepare(insert);
    }

    /// Carries out changes that are [prepared][#prepare].
    public void write(List<RowChange> changes) {
        if (triggered != null) {
            triggered.writePrepared(changes);
            return;
        }
        for (RowCheck check : checks) changes.forEach(check::beforeWrite);
        if (load == null) writer().apply(changes);
        else load.accept(changes.stream().map(RowChange::result).toList());
        if (checks.isEmpty()) return;
        for (RowChange change : changes) checks.forEach(check -> check.afterWrite(change));
    }

    @Override
    public boolean hasWritten(@Nullable Object[] row) {
        return writer().hasWritten(row);
    }

    @Override
    public void lookUp(List<@Nullable Object[]> rows) {
        writer().lookUp(rows);
    }

    @Override
    public void endBatch() {
        if (load == null) writer().endBatch();
    }
}
