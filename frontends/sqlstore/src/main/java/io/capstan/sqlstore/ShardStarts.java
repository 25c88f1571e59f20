package io.capstan.sqlstore;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.sql.layout.VersionCopy;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/// Where the shards of an ordered keyspace began when the node last looked. If that has changed
/// since, transactions only visit more shards than they need to.
record ShardStarts(NavigableSet<Bytes> starts) {
    static final ShardStarts UNSPLIT = new ShardStarts(new TreeSet<>(List.of(Bytes.EMPTY)));

    boolean isSplit() {
        return starts.size() > 1;
    }

    /// The start of the shard that has this key.
    Bytes of(Bytes key) {
        return Objects.requireNonNull(starts.floor(key));
    }

    /// The key of the original's copy in the shard of `near`. Empty if the original itself is
    /// there, or the shard has no room for that key.
    Optional<Bytes> copyKey(Bytes original, Bytes near) {
        Bytes start = of(near);
        if (start.equals(of(original))) return Optional.empty();
        Bytes key = VersionCopy.key(original, start);
        return key.length() <= RequestLimits.MAX_KEY_BYTES && of(key).equals(start)
                ? Optional.of(key)
                : Optional.empty();
    }
}
