package io.capstan.server.port.store;

import io.capstan.core.Bytes;
import io.capstan.kernel.port.KvStore;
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
    private @Nullable Bytes key;
    private boolean started;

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
        if (started) {
            if (key == null) return false;
            key = null;
            rows.step(backward);
        }
        started = true;
        if (rows.isOnRow(failures)) key = rows.key();
        return key != null;
    }

    @Override
    public boolean skipTo(Bytes target) {
        if (backward || !open.contains(this)) return false;
        rows.seek(target);
        started = false;
        key = null;
        return true;
    }

    @Override
    public Bytes key() {
        Bytes here = key;
        if (here == null) throw new IllegalStateException("the cursor is not on a row");
        return here;
    }

    @Override
    public Bytes value() {
        if (key == null) throw new IllegalStateException("the cursor is not on a row");
        return rows.value();
    }

    @Override
    public void close() {
        started = true;
        key = null;
        if (open.remove(this)) release.run();
    }
}
