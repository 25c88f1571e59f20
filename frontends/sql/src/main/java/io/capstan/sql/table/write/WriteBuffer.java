package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.WriteTarget;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The writes of a statement to one table, over the values of the keys that it has locked. Null
/// stands for an absent row.
final class WriteBuffer {
    /// An entry of a map, and the objects around its key and value.
    private static final int ENTRY_BYTES = 128;

    private final WriteTarget target;
    private final StatementMemory memory;
    private final Map<Bytes, @Nullable Bytes> locked = new LinkedHashMap<>();
    private final Map<Bytes, @Nullable Bytes> written = new LinkedHashMap<>();
    private long writtenBytes;
    private long chargedBytes;

    WriteBuffer(StatementMemory memory, WriteTarget target) {
        this.memory = memory;
        this.target = target;
    }

    /// Locks, in one round trip, those keys that are not locked yet. They are sorted, so that two
    /// statements with the same keys do not deadlock.
    void lock(Collection<Bytes> keys) {
        var missing = new TreeSet<Bytes>();
        for (Bytes key : keys) {
            if (!locked.containsKey(key) && !written.containsKey(key)) missing.add(key);
        }
        if (missing.isEmpty()) return;
        Iterator<@Nullable Bytes> values = target.lockForWrite(List.copyOf(missing)).iterator();
        for (Bytes key : missing) locked.put(key, values.next());
        memory.chargeTransaction();
    }

    /// The key's value after the writes so far. Locks the key if necessary.
    @Nullable Bytes current(Bytes key) {
        if (written.containsKey(key)) return written.get(key);
        if (!locked.containsKey(key)) lock(List.of(key));
        return locked.get(key);
    }

    void confirmLock(Bytes key) {
        target.confirmLock(key);
    }

    boolean isWritten(Bytes key) {
        return written.containsKey(key);
    }

    void write(Bytes key, @Nullable Bytes value) {
        written.put(key, value);
        long bytes = (long) key.length() + (value == null ? 0 : value.length());
        memory.adjust(ENTRY_BYTES + bytes);
        chargedBytes += ENTRY_BYTES + bytes;
        writtenBytes += bytes;
        if (written.size() <= KvTransaction.MAX_ROWS && writtenBytes <= KvTransaction.MAX_BYTES)
            return;
        throw SqlErrors.of(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "a transaction can write at most %s rows and index entries, and %s MiB",
                        KvTransaction.MAX_ROWS,
                        KvTransaction.MAX_BYTES >> 20)
                .withHint(
                        "Split the work into several transactions. A load has no limit if the same"
                                + " READ COMMITTED transaction has just created or truncated the"
                                + " table.");
    }

    void recordMove(Bytes key) {
        target.recordMove(key);
    }

    void flush() {
        if (!written.isEmpty()) target.write(written);
        written.clear();
        locked.clear();
        writtenBytes = 0;
        memory.adjust(-chargedBytes);
        chargedBytes = 0;
        memory.chargeTransaction();
    }
}
