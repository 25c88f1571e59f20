package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.layout.ShortenedKeys;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.type.KeyEncoding;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the matches of a [ProgramJoin] in its [JoinPartner], at the shard. Like a [MergeJoin], it
/// holds only the rows of one key.
final class PartnerSearch {
    private final ProgramJoin join;
    private final JoinPartner partner;
    private final RowProgramRunner.Partner stored;
    private final StoredRow row;
    private final Execution execution;
    private final MemoryBudget memory;
    private final List<@Nullable Object[]> group = new ArrayList<>();
    private Bytes groupKey = Bytes.EMPTY;

    PartnerSearch(
            ProgramJoin join,
            JoinPartner partner,
            RowProgramRunner.Partner stored,
            Execution execution) {
        this.join = join;
        this.partner = partner;
        this.stored = stored;
        this.execution = execution;
        row = new StoredRow(partner.columns(), false, stored);
        memory = execution.memory().newShare();
    }

    /// Those of the current left row.
    Cursor matches() {
        WireWriter out = new WireWriter().i32(partner.storageId());
        for (Expression key : join.match().probeKeys()) {
            Object value = key.evaluate(execution);
            if (value == null) return Cursor.EMPTY;
            KeyEncoding.write(out, key.type(), value);
        }
        Bytes key = out.take();
        if (!key.equals(groupKey)) readGroup(key);
        if (group.isEmpty()) return Cursor.EMPTY;
        Cursor rows = Cursor.over(RowCursor.of(group), join.slots(), execution);
        return () -> Filter.nextMatch(rows, join.match().residual(), execution);
    }

    private void readGroup(Bytes key) {
        if (key.length() >= ShortenedKeys.HEAD_BYTES)
            throw SqlException.unsupported("searching a long key at a shard");
        groupKey = key;
        group.clear();
        memory.releaseAll();
        execution.set(join.numberSlot(), 0);
        for (stored.seek(key); row.next(); ) {
            for (int i = 0; i < partner.columns().size(); i++)
                execution.set(partner.columns().get(i).slot(), row.decode(i));
            if (!Filter.allHold(partner.conditions(), execution)) continue;
            group.add(join.slots().save(execution));
            memory.reserve(group.getLast());
        }
    }
}
