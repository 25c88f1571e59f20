package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a table through an index for one outer row. If a [Prefetch] has announced that row's key,
/// the first pass of the batch reads the rows of all its keys into a hash table. Either way the
/// rows come in the order of the index.
///
/// @param single finds the rows for one outer row alone
/// @param ranges its prefix consists of the probe keys of `match`, and its conditions and bounds
///   depend on no outer row
public record BatchedScan(
        Operator single,
        IndexScan ranges,
        HashMatch match,
        SlotList slots,
        int stateSlot,
        int memorySlot)
        implements Operator {
    private static final class Batch {
        final Map<List<@Nullable Object>, @Nullable Object[]> prefixes = new LinkedHashMap<>();
        @Nullable JoinTable rows;
    }

    void announce(ReadAheadBatches outerRows, Execution execution) {
        var batch = new Batch();
        for (int i = 0; i < outerRows.size(); i++) {
            outerRows.load(i);
            List<@Nullable Object> key = match.probeKey(execution);
            if (!key.contains(null))
                batch.prefixes.put(key, Expressions.evaluate(match.probeKeys(), execution));
        }
        execution.set(stateSlot, outerRows.size() > 1 ? batch : null);
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        if (!(execution.get(stateSlot) instanceof Batch batch))
            return single.open(execution, demand);
        List<@Nullable Object> key = match.probeKey(execution);
        if (key.contains(null)) return Cursor.EMPTY;
        if (!batch.prefixes.containsKey(key)) return single.open(execution, demand);
        if (batch.rows == null) batch.rows = read(batch, execution);
        return batch.rows.probe(key);
    }

    private JoinTable read(Batch batch, Execution execution) {
        var rows = new JoinTable(slots, match, execution.renewMemory(memorySlot), execution);
        Cursor found = ranges.scanAll(batch.prefixes.values(), execution);
        while (found.next()) {
            @Nullable Object[] row = slots.save(execution, match.buildKeys());
            rows.add(row);
        }
        rows.finish();
        return rows;
    }

    @Override
    public boolean isReplayable() {
        return single.isReplayable() && ranges.isReplayable() && match.isReplayable();
    }

    @Override
    public ExplainDescription describe() {
        return single.describe();
    }
}
