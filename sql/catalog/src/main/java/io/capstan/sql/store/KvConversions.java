package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.request.Expiry;
import io.capstan.core.shard.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What moving the rows of a table to another keyspace needs, while its writers go on.
public interface KvConversions {
    /// The state of a row; a null `value` says that it is deleted.
    ///
    /// @param isFirst whether it is certain that no earlier state of the row was delivered
    record Change(Bytes key, @Nullable Bytes value, boolean isFirst, Expiry expiry) {
        public Change(Bytes key, @Nullable Bytes value, boolean isFirst) {
            this(key, value, isFirst, Expiry.NONE);
        }
    }

    /// The rows of a range, and then their changes. Only the states of one row come in order.
    interface Changes extends AutoCloseable {
        /// Returns once `rows` has got what was written before this call. Without isolation that is
        /// certain only behind a confirmed fence. `onIdle` gets what the call waits for, if that is
        /// known, and may end it by throwing.
        void catchUp(Consumer<List<Change>> rows, Consumer<Optional<String>> onIdle);

        @Override
        void close();
    }

    /// The [TableFence] of a keyspace without isolation, as it was last read or written.
    interface Fence {
        TableFence.Stage stage();

        /// Takes the next step. Fails with a conflict if somebody else has taken one.
        void set(TableFence.Stage next);

        /// What keeps the last step from holding everywhere, in words that follow "waiting for".
        Optional<String> obstacle();
    }

    boolean canFollow(String keyspace);

    /// A keyspace without isolation must have a confirmed fence, which keeps its deletions.
    Changes follow(String keyspace, KeyRange keys);

    /// The newest values; with isolation, those of one moment.
    List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys);

    Fence fence(String keyspace);

    /// Sleeps before another attempt.
    void pause(long millis);

    /// The keyspaces whose fences have stood still for so long that their owners may be gone. One
    /// thread calls it regularly.
    List<String> stalledFences();
}
