package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.MemoryBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The outer rows of a hash join, in their order. If the inner side does not fit into memory, it
/// reads them ahead, so that one pass over the inner side finds the matches of many.
///
/// For example, the batch has the keys 7, 3, 9, 3, and the inner rows of 9 do not fit beside those
/// of 7 and 3. The first two rows are joined. At 9, the batch is filled up and another pass begins.
final class OuterBatches implements Cursor {
    @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
    private record Row(@Nullable Object[] values, List<@Nullable Object> key, long bytes) {}

    private final Cursor input;
    private final NestedLoop join;
    private final HashLookup inner;
    private final Execution execution;
    private final MemoryBudget memory;
    private final Deque<Row> batch = new ArrayDeque<>();
    private @Nullable HashedInput hashed;

    /// The input expects to find its last row in the slots.
    private @Nullable Row lastRead;

    private boolean finished;

    OuterBatches(Cursor input, NestedLoop join, HashLookup inner, Execution execution) {
        this.input = input;
        this.join = join;
        this.inner = inner;
        this.execution = execution;
        this.memory = execution.renewMemory(join.memorySlot());
    }

    @Override
    public boolean next() {
        if (!batch.isEmpty()) takeFirst();
        else if (!readInput()) return false;
        if (hashed == null) hashed = inner.state(execution);
        if (hashed.takesBatches() && !hashed.hasMatches()) startPass(hashed);
        return true;
    }

    private boolean readInput() {
        if (lastRead != null) join.leftSlots().load(execution, lastRead.values());
        lastRead = null;
        finished = finished || !input.next();
        return !finished;
    }

    private void takeFirst() {
        Row row = batch.removeFirst();
        memory.adjust(-row.bytes());
        join.leftSlots().load(execution, row.values());
    }

    /// The batch may use a third of the memory, and the inner rows half of the rest.
    private void startPass(HashedInput state) {
        state.clear();
        batch.addFirst(saveRow());
        if (lastRead == null) lastRead = batch.getLast();
        long maxBytes = (memory.reservedBytes() + memory.freeBytes()) / 3;
        while (memory.reservedBytes() < maxBytes && readInput()) {
            lastRead = saveRow();
            batch.addLast(lastRead);
        }
        SequencedSet<List<@Nullable Object>> keys = new LinkedHashSet<>();
        for (Row row : batch) keys.add(row.key());
        state.load(keys);
        takeFirst();
    }

    private Row saveRow() {
        long before = memory.reservedBytes();
        @Nullable Object[] values = join.leftSlots().save(execution);
        memory.reserveHashEntry(values);
        return new Row(values, inner.match().probeKey(execution), memory.reservedBytes() - before);
    }
}
