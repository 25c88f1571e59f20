package io.capstan.sql.api;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableStorage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The committed past of one database, as it is stored. It checks no rights. A call throws [Gap] if
/// a part of that past is gone, and a `KvException` for what may pass.
public interface SqlHistory {
    /// What the open feeds of one reader hold at most.
    int BUFFER_BYTES = 4 << 20;

    /// Some changes can no longer be known. The message says why.
    final class Gap extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public Gap(String why) {
            super(why);
        }
    }

    /// A stored row before and after a commit; null where there is none.
    record Change(Bytes key, HybridTime time, @Nullable Bytes before, @Nullable Bytes after) {}

    interface Changes extends AutoCloseable {
        /// Waits for about `timeout`. The changes of different rows have no order.
        List<Change> next(Duration timeout);

        /// All changes up to this time were returned.
        HybridTime resolved();

        @Override
        void close();
    }

    interface Catalogs extends AutoCloseable {
        /// The catalog after the last commit that [#advance] has returned.
        SqlCatalog catalog();

        /// Goes to the next commit that has changed the catalog, and returns its time, which may be
        /// later than `time`. Empty only if no further one lies up to `time`.
        Optional<HybridTime> advance(HybridTime time);

        boolean isBeingRestored();

        @Override
        void close();
    }

    /// Tells the database from others that have had its name.
    long databaseId();

    /// The last time of a millisecond. Every acknowledged commit lies up to it, and every commit
    /// that begins after the call lies beyond it.
    HybridTime settle();

    Catalogs catalogs(HybridTime start);

    /// The changes after `start`, and the pieces of the database's transient rows. There may be
    /// changes of other keys among them.
    Changes changes(List<TableStorage> storages, HybridTime start);

    /// The rows as of this time, as inserts. They are complete once [Changes#resolved] has reached
    /// it.
    Changes rowsAt(TableStorage storage, HybridTime time);

    /// The content of a value that a row had at this time.
    Bytes read(String keyspace, ChunkedValue value, HybridTime time);
}
