package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.CopiedRows;
import io.capstan.kernel.port.KvStore;
import io.capstan.kernel.port.ReusedBytes;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/// Iterates over rows, as of the moment its iterator was created; it pins that state until it is
/// closed. The iterator itself knows where its range ends.
final class RocksCursor implements KvStore.Cursor, RocksStore.Resource {
    private final Set<RocksStore.Resource> open;
    private final NativeIterator rows;
    private final boolean backward;
    private final Runnable release;
    private final Function<RocksDBException, RuntimeException> failures;
    private boolean started;
    private boolean isOnRow;

    /// Null until somebody asks for it.
    private @Nullable Bytes key;

    /// `rows` has sought the first row. `release` runs when the cursor is closed.
    RocksCursor(
            NativeIterator rows,
            boolean backward,
            Runnable release,
            Set<RocksStore.Resource> open,
            Function<RocksDBException, RuntimeException> failures) {
        this.failures = failures;
        this.open = open;
        this.rows = rows;
        this.backward = backward;
        this.release = release;
        open.add(this);
    }

    @Override
    public boolean next() {
        if (started && !isOnRow) return false;
        leaveRow();
        if (started) rows.step(backward);
        started = true;
        isOnRow = rows.isOnRow(failures);
        return isOnRow;
    }

    private void leaveRow() {
        isOnRow = false;
        key = null;
    }

    @Override
    public boolean skipTo(Bytes target) {
        if (backward || !open.contains(this)) return false;
        rows.seek(target);
        started = false;
        leaveRow();
        return true;
    }

    private NativeIterator onRow() {
        if (!isOnRow) throw new IllegalStateException("the cursor is not on a row");
        return rows;
    }

    @Override
    public Bytes key() {
        if (key == null) key = onRow().key();
        return key;
    }

    @Override
    public Bytes value() {
        return onRow().value();
    }

    @Override
    public void keyTo(ReusedBytes target) {
        onRow().keyTo(target);
    }

    @Override
    public void valueTo(ReusedBytes target) {
        onRow().valueTo(target);
    }

    @Override
    public boolean copyNext(CopiedRows target) {
        while (!target.isFull()) {
            if (!next()) return false;
            rows.rowTo(target);
        }
        return true;
    }

    @Override
    public void close() {
        started = true;
        leaveRow();
        if (open.remove(this)) release.run();
    }
}
