package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.ProgramRows;
import org.jspecify.annotations.Nullable;

/// What the parts of a database share during one run of its program: rows, state and budget.
final class Storage {
    /// So many units of [#spend] make one step of the program's budget.
    static final int UNITS_PER_STEP = 16;

    /// Changes that are spread over a large collection cost far more than their number says. So a
    /// run pays these steps for each page that it changes, after the first so many.
    private static final int STEPS_PER_FURTHER_PAGE = 10;

    private static final int CHEAP_PAGES = 1_024;

    /// About what the objects around a key or an item take in memory, with its place in a reply.
    static final int OBJECT_BYTES = 128;

    final ProgramRows rows;
    final State state;
    final Database.Mode mode;
    final Garbage garbage;

    /// Null for a call without any, and once the commands have run.
    @Nullable Limits limits;

    /// Whether [#writtenBytes] leaves out the rows that are replaced. That costs a read for each.
    boolean countsGrowth;

    private long heldBytes;
    private long unpaidUnits;
    private long writtenBytes;
    private int changedPages;

    Storage(ProgramRows rows, Database.Mode mode) {
        this.rows = rows;
        this.mode = mode;
        state = new State(rows);
        garbage = new Garbage(rows, state);
    }

    long nowMillis() {
        return rows.time().millis();
    }

    void spend(long units) {
        unpaidUnits += units;
        if (unpaidUnits < UNITS_PER_STEP) return;
        rows.spend(unpaidUnits / UNITS_PER_STEP);
        unpaidUnits %= UNITS_PER_STEP;
        hold(0);
    }

    /// Counts memory that the run may keep until it ends, and checks the limits.
    void hold(long bytes) {
        heldBytes += bytes;
        requireRoom(0);
    }

    long heldBytes() {
        return heldBytes;
    }

    void requireRoom(long bytes) {
        if (limits == null) return;
        if (heldBytes + bytes > limits.memoryBytes()) throw limits.memoryExceeded();
        if (rows.usedSteps() > rows.scaled(limits.steps())) throw limits.stepsExceeded();
    }

    void spendOnChangedPage() {
        if (++changedPages > CHEAP_PAGES) rows.spend(STEPS_PER_FURTHER_PAGE);
    }

    void requireWritable() {
        if (mode != Database.Mode.COMMAND) throw new Database.NeedsCommand();
    }

    /// The numbers follow the clock, so none is used again after a restore or a loss of rows.
    long nextNumber() {
        requireWritable();
        state.lastNumber = Math.max(state.lastNumber + 1, HistoryEpoch.firstNumber(rows.time()));
        return state.lastNumber;
    }

    void put(Bytes key, Bytes value) {
        writtenBytes += MemoryOptions.ROW_OVERHEAD + key.length() + value.length();
        if (countsGrowth)
            rows.value(key)
                    .ifPresent(old ->
                            writtenBytes -=
                                    MemoryOptions.ROW_OVERHEAD + key.length() + old.length());
        rows.put(key, value);
    }

    /// What no eviction removes may take only a part of a memory table.
    long limitBytes(long onDisk) {
        return state.roomBytes == 0 ? onDisk : Math.min(onDisk, 2 * state.roomBytes);
    }

    long writtenBytes() {
        return writtenBytes;
    }
}
