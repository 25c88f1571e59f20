package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import java.util.Optional;

/// An ordered key-value store. Batches are atomic. Nothing is durable until it is flushed; a crash
/// keeps some prefix of the written batches.
public interface KvStore {
    /// The result of a write.
    enum WriteResult {
        DONE,
        /// The store is too busy: nothing was written, try again later.
        STALLED,
        /// No space left: nothing was written.
        FULL
    }

    /// Read access to the store itself or to a snapshot of it.
    interface View {
        Optional<Bytes> get(Bytes key);

        /// A cursor over the keys in [from, until), ascending; an empty `until` means no bound. The
        /// caller must close it.
        Cursor scan(Bytes from, Bytes until);

        /// Like [#scan], descending.
        default Cursor scanBackward(Bytes from, Bytes until) {
            return new ReversedCursor(scan(from, until));
        }

        /// Like [#scan], for the versions of one row, which a store can find with filters. A key's
        /// *stem* is all but its last 8 bytes. The keys that have the stem of `from` must be the
        /// only ones that begin with it, and the range must end after them and before any other.
        default Cursor scanVersions(Bytes from, Bytes until) {
            return scan(from, until);
        }
    }

    /// Iterates over rows, as they were when the cursor was created.
    interface Cursor extends AutoCloseable {
        /// Moves to the next row; false at the end.
        boolean next();

        /// Lets [#next] go on at the first row from `key` on, which is after the present one. False
        /// if this cursor cannot; then nothing has changed, and the caller opens another.
        default boolean skipTo(Bytes key) {
            return false;
        }

        Bytes key();

        Bytes value();

        /// Like [#key], for the inner loop of a long scan.
        default void keyTo(ReusedBytes target) {
            target.set(key());
        }

        default void valueTo(ReusedBytes target) {
            target.set(value());
        }

        /// Moves on, and copies each row, until `target` is full. False if it has met the end.
        default boolean copyNext(CopiedRows target) {
            while (!target.isFull()) {
                if (!next()) return false;
                target.add(this);
            }
            return true;
        }

        @Override
        void close();
    }

    /// A view that does not change. Any thread may read it while the store is written. The caller
    /// must close it, and before the store.
    interface Snapshot extends View, AutoCloseable {
        @Override
        void close();
    }

    /// Thrown by a read of [#inMemory] that would have to wait for the disk.
    final class NotInMemory extends RuntimeException {
        private static final long serialVersionUID = 1;

        public NotInMemory() {
            super(null, null, false, false);
        }
    }

    /// Thrown by any read or write that meets data which the device has changed or lost. It ends
    /// the host, whose turn may be half done. The store's owner learns of it also if the caller
    /// catches it, repairs the store, and starts another host.
    final class Damaged extends RuntimeException {
        private static final long serialVersionUID = 1;

        public Damaged(String what) {
            super("the store is damaged: " + what, null, false, false);
        }
    }

    View latest();

    /// Like [#latest], but `get` and `next` may throw [NotInMemory]. After an ordinary read of the
    /// same keys, on any thread, they are unlikely to. Empty if no read waits.
    default Optional<View> inMemory() {
        return Optional.empty();
    }

    /// The same for reads that nobody needs. A scan also gives up where it would pass many deleted
    /// keys.
    default Optional<View> forReadAhead() {
        return inMemory();
    }

    Snapshot snapshot();

    /// Like [#snapshot], for rows that are read only once: they push no others out of memory.
    default Snapshot uncachedSnapshot() {
        return snapshot();
    }

    WriteResult write(KvBatch batch);

    /// Starts to make everything written so far durable. The host learns of the completion as
    /// `flushed(ticket)`.
    void flush(long ticket);

    /// From now on only programs that support this cluster version open the store; durable when
    /// this returns. False where there was no room: try again later. A store that never meets an
    /// older program has nothing to do.
    default boolean requireVersion(int version) {
        return true;
    }

    /// Most keys in [from, until) have been deleted, and no further write may ever reach them. The
    /// store frees their space in the background.
    default void compact(Bytes from, Bytes until) {}

    /// About how many bytes the keys in [from, until) and their values take. A store that is too
    /// large to count them estimates.
    default long estimatedBytes(Bytes from, Bytes until) {
        return countBytes(latest(), from, until, Long.MAX_VALUE);
    }

    /// A rougher estimate, which reads no key and may lack the latest writes. Any thread may ask.
    /// It is 0 if the store has no files.
    default long roughBytes(Bytes from, Bytes until) {
        return 0;
    }

    /// Reads the keys in [from, until) and counts their bytes and those of their values, until they
    /// reach `limit`.
    static long countBytes(View view, Bytes from, Bytes until, long limit) {
        long bytes = 0;
        try (Cursor cursor = view.scan(from, until)) {
            while (bytes < limit && cursor.next())
                bytes += cursor.key().length() + cursor.value().length();
        }
        return bytes;
    }

    /// How far the store's background work is behind the writes: from 0, when it keeps up, to 1,
    /// when writes are about to be STALLED. It is cheap to ask.
    default double backlog() {
        return 0;
    }

    /// The approximate number of bytes that are written but not yet durable.
    long unflushedBytes();
}
