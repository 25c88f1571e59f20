package io.capstan.server.port.store;

import java.util.ArrayDeque;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;

/// A pool of iterators for point reads: creating one costs more than looking up a row with it.
///
/// An iterator sees the state as of its creation, and keeps the memory tables and files of that
/// moment alive. So no iterator outlives the next write, and no idle one outlives [#closeIdle].
final class IteratorPool {
    /// Idle iterators that are kept; further ones are closed when returned.
    private static final int MAX_IDLE = 16;

    private final RocksDB db;
    private final ReadOptions reads;
    private final ArrayDeque<NativeIterator> idle = new ArrayDeque<>(MAX_IDLE);
    private long version;

    IteratorPool(RocksDB db, ReadOptions reads) {
        this.db = db;
        this.reads = reads;
    }

    /// The number of writes that an iterator acquired now can see. Pass it back when returning the
    /// iterator.
    synchronized long version() {
        return version;
    }

    synchronized NativeIterator acquire() {
        NativeIterator known = idle.poll();
        return known != null ? known : new NativeIterator(db, reads);
    }

    /// Returns an iterator; `seen`: the value of [#version] when it was acquired.
    synchronized void release(NativeIterator used, long seen) {
        if (seen == version && !used.hasFailed && idle.size() < MAX_IDLE) idle.push(used);
        else used.close();
    }

    /// A write makes the idle iterators stale: closes them.
    synchronized void invalidate() {
        version++;
        closeIdle();
    }

    /// Closes the idle iterators.
    synchronized void closeIdle() {
        for (NativeIterator each = idle.poll(); each != null; each = idle.poll()) each.close();
    }
}
