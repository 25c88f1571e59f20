package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.StatementView;
import io.capstan.sql.table.TableContext;
import io.capstan.sql.table.transaction.HiddenWrites;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.WriteTarget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The writes of a statement to one table, over the values of the keys that it has locked. Null
/// stands for an absent row.
///
/// When they are many, it stages them between two batches. It answers as if it still had them, and
/// asks the store for the keys that a batch needs.
final class WriteBuffer {
    /// An entry of a map, and the objects around its key and value.
    private static final int ENTRY_BYTES = 128;

    /// It stages when its writes take this much, however few they are.
    private static final long STAGING_BYTES = 32 << 20;

    /// After the first time, and when the node's memory runs short, so many writes are enough.
    private static final int LEAST_STAGED_ROWS = 12_000;

    private static final int USUAL_KEYS = 4;

    /// The keys that this batch has looked for among the staged writes, and those that it has
    /// found.
    private static final class StagedKeys {
        final Set<Bytes> lookedUp = new LinkedHashSet<>();
        final Map<Bytes, @Nullable Bytes> found = new LinkedHashMap<>();
    }

    private final WriteTarget target;
    private final TableDefinition table;
    private final SqlTransaction transaction;
    private final StatementView view;
    private final @Nullable HiddenWrites hidden;
    private final StatementMemory memory;
    private final Map<Bytes, @Nullable Bytes> locked = new LinkedHashMap<>(USUAL_KEYS);
    private final Map<Bytes, @Nullable Bytes> written = new LinkedHashMap<>(USUAL_KEYS);

    /// Null unless it has staged writes that are still hidden.
    private @Nullable StagedKeys staged;

    /// The keys whose writes the transaction has had before the statement's end.
    private @Nullable Set<Bytes> published;

    private long writtenBytes;
    private long chargedBytes;

    WriteBuffer(TableContext context, TableDefinition table, List<Integer> storageIds) {
        this.table = table;
        transaction = context.transaction();
        view = context.view();
        memory = context.memory();
        target = transaction.writeTarget(table, storageIds);
        hidden = target.hiddenWrites().orElse(null);
    }

    /// Locks, in one round trip, those keys that are not locked yet. They are sorted, so that two
    /// statements with the same keys do not deadlock.
    void lock(Collection<Bytes> keys) {
        if (keys.isEmpty()) return;
        lookUp(keys);
        var missing = new TreeSet<Bytes>();
        for (Bytes key : keys) {
            if (!locked.containsKey(key) && !hasWriteOf(key)) missing.add(key);
        }
        if (missing.isEmpty()) return;
        Iterator<@Nullable Bytes> values = target.lockForWrite(List.copyOf(missing)).iterator();
        for (Bytes key : missing) locked.put(key, values.next());
        memory.chargeTransaction();
    }

    /// Takes back the locks that it has got on those of the keys that it has not written.
    void unlock(List<Bytes> keys) {
        List<Bytes> unused =
                keys.stream().filter(key -> locked.containsKey(key) && !isWritten(key)).toList();
        unused.forEach(locked::remove);
        target.undoLock(unused);
    }

    /// Saves [#isWritten] a round trip for each of these keys.
    void lookUp(Collection<Bytes> keys) {
        if (staged == null) return;
        List<Bytes> unknown = new ArrayList<>();
        for (Bytes key : keys)
            if (!written.containsKey(key) && staged.lookedUp.add(key)) unknown.add(key);
        if (!unknown.isEmpty()) staged.found.putAll(Objects.requireNonNull(hidden).of(unknown));
    }

    boolean hasStaged() {
        return staged != null;
    }

    /// False if no key [#isWritten].
    boolean hasWrites() {
        return !written.isEmpty() || staged != null || published != null;
    }

    private boolean hasWriteOf(Bytes key) {
        return written.containsKey(key) || (staged != null && staged.found.containsKey(key));
    }

    /// The key's value after the writes so far. Locks the key if necessary.
    @Nullable Bytes current(Bytes key) {
        if (written.containsKey(key)) return written.get(key);
        if (!locked.containsKey(key)) lock(List.of(key));
        return staged != null && staged.found.containsKey(key)
                ? staged.found.get(key)
                : locked.get(key);
    }

    void lockForRemoval(List<Bytes> keys) {
        if (!keys.isEmpty()) target.lockForRemoval(keys);
    }

    void announceRemoval(List<Bytes> keys) {
        if (!keys.isEmpty()) target.announceRemoval(keys);
    }

    void confirmLock(Bytes key) {
        target.confirmLock(key);
    }

    boolean isWritten(Bytes key) {
        if (hasStaged()) lookUp(List.of(key));
        return hasWriteOf(key) || (published != null && published.contains(key));
    }

    /// The change of a row must not overwrite what a function or trigger has done to it meanwhile.
    void requireUnchanged(Bytes key, String verb) {
        if (!view.isFrozen() || isWritten(key) || !view.isChanged(table, key, () -> current(key)))
            return;
        throw SqlErrors.of(
                        SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
                        "tuple to be %s was already modified by an operation triggered by the current command",
                        verb)
                .withHint(
                        "Consider using an AFTER trigger instead of a BEFORE trigger to propagate changes to other rows.");
    }

    void write(Bytes key, @Nullable Bytes value) {
        written.put(key, value);
        long bytes = (long) key.length() + (value == null ? 0 : value.length());
        memory.adjust(ENTRY_BYTES + bytes);
        chargedBytes += ENTRY_BYTES + bytes;
        writtenBytes += bytes;
        if (written.size() <= KvTransaction.MAX_ROWS && writtenBytes <= KvTransaction.MAX_BYTES)
            return;
        if (!target.limitsWrites()) return;
        throw SqlErrors.of(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "a transaction can write at most %s rows and index entries, and %s MiB",
                        KvTransaction.MAX_ROWS,
                        KvTransaction.MAX_BYTES >> 20)
                .withHint(
                        "Split the work into several transactions. Larger ones need a table with isolation, capstan.commit = '2pc', capstan.staging_threshold above 0, and cluster version "
                                + Feature.STAGED_WRITES.since()
                                + ".");
    }

    void recordMove(Bytes key) {
        target.recordMove(key);
    }

    /// No value that was locked or looked up so far is needed any more.
    void endBatch() {
        if (staged != null) staged = new StagedKeys();
        if (hidden == null || hidden.thresholdRows() == 0) return;
        if (locked.size() > LEAST_STAGED_ROWS) locked.clear();
        if (!isLarge(hidden.thresholdRows())) return;
        if (view.isFrozen()) {
            publish();
            return;
        }
        view.beforeWrite(table, written.keySet(), transaction);
        if (!hidden.add(written)) return;
        staged = new StagedKeys();
        clear();
    }

    private boolean isLarge(int thresholdRows) {
        if (written.size() >= thresholdRows || chargedBytes >= STAGING_BYTES) return true;
        return written.size() >= LEAST_STAGED_ROWS
                && (hasStaged() || 4 * chargedBytes > memory.freeBytes());
    }

    void publish() {
        if (published == null) published = new LinkedHashSet<>();
        for (Bytes key : written.keySet())
            if (published.add(key)) memory.adjust((long) ENTRY_BYTES + key.length());
        flush();
        staged = null;
    }

    void flush() {
        view.beforeWrite(table, written.keySet(), transaction);
        if (!written.isEmpty()) target.write(written);
        if (hasStaged()) Objects.requireNonNull(hidden).show();
        clear();
    }

    private void clear() {
        written.clear();
        locked.clear();
        writtenBytes = 0;
        memory.adjust(-chargedBytes);
        chargedBytes = 0;
        memory.chargeTransaction();
    }
}
