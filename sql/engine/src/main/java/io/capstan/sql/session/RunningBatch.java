package io.capstan.sql.session;

import io.capstan.sql.dml.BatchRules;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.BatchScan;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.write.RowChange;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One batch of a [BatchedStatement] while it is planned and runs. It fails as soon as a function,
/// a trigger or a foreign key does what could make a batch depend on earlier ones.
///
/// Triggers may read anything: they see earlier changes in one transaction too.
final class RunningBatch {
    /// The other tables that the batches of one statement have read outside triggers, and written.
    record OtherTables(Set<Integer> readOids, Set<Integer> writtenOids) {
        OtherTables() {
            this(new TreeSet<>(), new TreeSet<>());
        }
    }

    private final SessionContext context;
    private final BatchScan scan;
    private final OtherTables others;

    RunningBatch(SessionContext context, BatchScan scan, OtherTables others) {
        this.context = context;
        this.scan = scan;
        this.others = others;
    }

    /// Null for other tables, and for the statements of routines.
    @Nullable BatchScan scanOf(int tableOid) {
        return scan.isTarget(tableOid) && !context.routines().isRunning() ? scan : null;
    }

    void beforeRead(TableDefinition table) {
        if (context.deferredChecks().triggers().depth() > 0) return;
        if (!scan.isTarget(table.oid())) note(table, others.readOids(), others.writtenOids());
        else if (context.routines().isRunning()) throw BatchRules.readsTarget(table.name());
    }

    void rowChanged(StoredTable table, RowChange change) {
        if (!scan.isTarget(table.oid()))
            note(table.definition(), others.writtenOids(), others.readOids());
        else if (!scan.allows(table, change.before(), change.after()))
            throw BatchRules.refusal(
                    "a trigger, function or foreign key changes a key of \"%s\", or a row outside the batch",
                    table.name());
    }

    private static void note(TableDefinition table, Set<Integer> used, Set<Integer> forbidden) {
        used.add(table.oid());
        if (forbidden.contains(table.oid()))
            throw BatchRules.refusal(
                    "it reads \"%s\", which its triggers, functions or foreign keys change",
                    table.name());
    }
}
