package io.capstan.sql.store;

import io.capstan.core.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One keyspace, and never a later one of the same name. For work that no transaction can guard.
/// Once the keyspace is gone, reading or writing it fails.
public interface PinnedKeyspace {
    /// The newest value of a row of a transactional keyspace.
    @Nullable Bytes get(Bytes key);

    void delete(Bytes key);

    /// Whether a sink or a backup still needs its changes from before this row was written.
    default boolean isFollowedFromBefore(String keyspace, Bytes key) {
        return false;
    }

    /// Does nothing if it is gone.
    void drop();

    /// Empty if it is gone.
    Optional<String> presentName();

    /// Fails with `UNSUPPORTED` or `TOO_LARGE` if [#rename] would.
    void requireRenamable();

    /// Renames this keyspace and all whose names continue its own with a dot, atomically. Returns
    /// false if a new name is taken, and true also if the keyspace no longer had its name.
    boolean rename(String newName);
}
