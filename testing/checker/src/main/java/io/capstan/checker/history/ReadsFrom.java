package io.capstan.checker.history;

import java.util.Arrays;
import java.util.Optional;

/// The reads-from relation: which write each read found. It is known if the value was written only
/// once to the key.
///
/// Failed writes never happened. A write of unknown outcome happened if some read found it. A read
/// cannot find a write that began after the read had ended. A history is called differentiated if
/// no key gets the same value twice, nor its initial value again (Bouajjani et al. 2017); in other
/// histories the source of some reads is ambiguous.
public final class ReadsFrom {
    /// The read found the initial value, which no operation wrote.
    public static final int INITIAL = -1;

    /// Several writes, or a write and the initial value, match the read; or the row is not a
    /// completed read.
    public static final int AMBIGUOUS = -2;

    /// No write of this value took effect, or none had begun when the read ended.
    public static final int UNWRITTEN = -3;

    private final History history;
    private final int[] origin;

    /// By write: the event by which it had certainly taken effect.
    private final int[] effective;

    /// By value: the key processed last, and the first two writes of the value to it.
    private final int[] key;

    private final int[] first;
    private final int[] second;
    private int duplicateWrite = AMBIGUOUS;

    private ReadsFrom(History history) {
        this.history = history;
        this.origin = new int[history.size()];
        this.effective = new int[history.size()];
        this.key = new int[history.valueCount()];
        this.first = new int[history.valueCount()];
        this.second = new int[history.valueCount()];
        Arrays.fill(origin, AMBIGUOUS);
        Arrays.fill(key, -1);
        Arrays.fill(effective, History.NEVER);
    }

    public static ReadsFrom of(History history) {
        ReadsFrom origins = new ReadsFrom(history);
        for (int[] rows : history.rowsByKey()) {
            origins.indexWrites(rows);
            origins.resolve(rows);
        }
        return origins;
    }

    private void indexWrites(int[] rows) {
        for (int row : rows) {
            if (history.kind(row) != RegisterOperationKind.READ
                    && history.outcome(row) != OperationOutcome.FAIL) {
                write(row, history.first(row));
            }
        }
    }

    private void write(int row, int value) {
        if (key[value] != history.keyOf(row)) {
            key[value] = history.keyOf(row);
            first[value] = row;
            second[value] = UNWRITTEN;
            return;
        }
        if (second[value] == UNWRITTEN) second[value] = row;
        if (value != history.initial() && duplicateWrite < 0) duplicateWrite = row;
    }

    private void resolve(int[] rows) {
        for (int row : rows) {
            if (history.outcome(row) != OperationOutcome.OK) continue;
            boolean reads = history.kind(row) == RegisterOperationKind.READ;
            if (reads) origin[row] = of(row, history.first(row));
            int write = reads ? origin[row] : row;
            if (write >= 0) effective[write] = Math.min(effective[write], history.completed(row));
        }
    }

    private int of(int read, int value) {
        boolean written = key[value] == history.keyOf(read) && hadBegun(first[value], read);
        if (!written) {
            return value == history.initial() ? INITIAL : UNWRITTEN;
        }
        return value == history.initial() || hadBegun(second[value], read)
                ? AMBIGUOUS
                : first[value];
    }

    private boolean hadBegun(int write, int read) {
        return write >= 0 && history.invoked(write) < history.completed(read);
    }

    /// The row of the write that a read found, or [#INITIAL], [#AMBIGUOUS] or [#UNWRITTEN].
    public int of(int read) {
        return origin[read];
    }

    /// The event by which a write had certainly taken effect: its acknowledgement, or the end of a
    /// read that found it. [History#NEVER] if there is neither.
    public int effectiveBy(int write) {
        return effective[write];
    }

    /// Why reads cannot be matched to writes: a key got the same value twice. Deletions do not
    /// count; they only make reads of nil ambiguous.
    public Optional<String> ambiguity() {
        if (duplicateWrite < 0) {
            return Optional.empty();
        }
        HistoryOperation again = history.operation(duplicateWrite);
        String where = history.isKeyed() ? " to key " + again.key() : "";
        return Optional.of(
                "value "
                        + again.first()
                        + " is written twice"
                        + where
                        + " (the second time by process "
                        + again.process()
                        + ", event "
                        + again.invoked()
                        + "), so a read of it may have found either; every write must write a"
                        + " different value");
    }
}
