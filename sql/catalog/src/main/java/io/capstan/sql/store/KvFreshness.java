package io.capstan.sql.store;

import java.util.List;
import java.util.function.Supplier;

/// Makes the snapshots of a [KvTransaction] include every commit that was acknowledged before they
/// began.
///
/// A snapshot is *settled* once its time is known to do so. With several shards that costs a round
/// trip. A statement that can start again saves it, and a read then fails with `STALE_SNAPSHOT` if
/// the time turns out too early.
public interface KvFreshness {
    /// For a store whose snapshots are always fresh, or need not be.
    KvFreshness NONE = new KvFreshness() {};

    /// Switches it on, for snapshots that may read these keyspaces.
    default void cover(Supplier<List<String>> keyspaces) {}

    /// Says whether further reads may fail with `STALE_SNAPSHOT`. Nobody relies on the earlier
    /// reads any more.
    default void allowRestart(boolean isAllowed) {}

    default boolean isRestartAllowed() {
        return false;
    }

    /// Switches it off until [#allowRestart], for reads of which the user sees nothing.
    default void pause() {}

    /// Whether [#settle] would send a request.
    default boolean isUnsettled() {
        return false;
    }

    /// Fails with `STALE_SNAPSHOT` now, or no further read does. It can be suspended.
    default void settle() {}

    /// From now on a lock that finds a newer row is a conflict, because others share the snapshot.
    default void forbidMoveByLocks() {}

    /// Whether [#settle] would probably leave the region, and the reads do not.
    default boolean hasDistantLeaders() {
        return false;
    }
}
