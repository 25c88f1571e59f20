package io.capstan.sql.table.largeobject;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.table.transaction.TransactionChunks;
import java.util.BitSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The descriptors that `lo_open` has given out in one transaction. A rollback restores them, so a
/// statement that the node repeats reads and writes at the same positions.
public final class OpenLargeObjects {
    /// An object with a position in it.
    ///
    /// @param opened the object as it was then
    /// @param snapshot the exported snapshot that has this state, if the descriptor keeps to it
    public record Descriptor(
            LargeObject opened, OptionalLong snapshot, boolean writes, long position) {}

    private final TransactionChunks undoLog;
    private final Map<Integer, Descriptor> byNumber = new TreeMap<>();
    private final BitSet used = new BitSet();

    OpenLargeObjects(TransactionChunks undoLog) {
        this.undoLog = undoLog;
    }

    /// Takes the lowest free number: dumps rely on getting 0.
    public int add(Descriptor descriptor) {
        int number = used.nextClearBit(0);
        change(number, descriptor);
        return number;
    }

    public Descriptor get(int number) {
        Descriptor found = byNumber.get(number);
        if (found != null) return found;
        throw SqlErrors.of(SqlState.UNDEFINED_OBJECT, "invalid large-object descriptor: %s", number)
                .because(SqlException.Reason.NOT_OF_CATALOG);
    }

    public void move(int number, long position) {
        Descriptor old = get(number);
        change(number, new Descriptor(old.opened(), old.snapshot(), old.writes(), position));
    }

    public void close(int number) {
        var _ = get(number);
        change(number, null);
    }

    public void closeAllOf(long oid) {
        for (int number : used.stream().toArray())
            if (get(number).opened().oid() == oid) close(number);
    }

    private void change(int number, @Nullable Descriptor descriptor) {
        Descriptor before = byNumber.get(number);
        undoLog.onRollback(() -> set(number, before));
        set(number, descriptor);
    }

    private void set(int number, @Nullable Descriptor descriptor) {
        byNumber.compute(number, (_, _) -> descriptor);
        used.set(number, descriptor != null);
    }
}
