package io.capstan.sqlstore;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.Partitioning;
import io.capstan.sql.layout.VersionCopy;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Where the shards of a keyspace began when the node last looked. If that has changed since,
/// transactions only visit more shards than they need to.
final class ShardStarts {
    static final ShardStarts UNSPLIT = new ShardStarts(Partitioning.RANGE);

    /// A hashed shard that is much smaller than the average may get no copies.
    private static final int TRIES_PER_SHARD = 32;

    private final Partitioning partitioning;
    private final NavigableSet<Bytes> starts = new TreeSet<>(List.of(Bytes.EMPTY));

    /// By the start of a hashed shard, followed by the original.
    private final Map<List<Bytes>, Optional<Bytes>> hashedCopyKeys = new ConcurrentHashMap<>();

    ShardStarts(Partitioning partitioning) {
        this.partitioning = partitioning;
    }

    /// Their routing keys. Nobody adds any once other threads know the object.
    NavigableSet<Bytes> starts() {
        return starts;
    }

    /// An earlier listing of the same shards has already found keys for them.
    ShardStarts orSame(@Nullable ShardStarts earlier) {
        return earlier != null && earlier.starts.equals(starts) ? earlier : this;
    }

    boolean isSplit() {
        return starts.size() > 1;
    }

    /// The start of the shard that has this key.
    Bytes of(Bytes key) {
        return Objects.requireNonNull(starts.floor(partitioning.routingKey(key)));
    }

    /// The key of the original's copy in the shard of `near`. Empty if the original itself is
    /// there, or the shard has no room for that key.
    Optional<Bytes> copyKey(Bytes original, Bytes near) {
        return copyKeyIn(of(near), original);
    }

    /// The keys of its copies in all shards.
    List<Bytes> copyKeys(Bytes original) {
        return starts.stream().flatMap(start -> copyKeyIn(start, original).stream()).toList();
    }

    private Optional<Bytes> copyKeyIn(Bytes start, Bytes original) {
        if (start.equals(of(original))) return Optional.empty();
        if (partitioning == Partitioning.HASH)
            return hashedCopyKeys.computeIfAbsent(
                    List.of(start, original), _ -> searchHashed(original, start));
        Bytes key = VersionCopy.key(original, start);
        return key.length() <= RequestLimits.MAX_KEY_BYTES && of(key).equals(start)
                ? Optional.of(key)
                : Optional.empty();
    }

    /// All nodes try the same keys in the same order, so they share one copy.
    private Optional<Bytes> searchHashed(Bytes original, Bytes start) {
        return IntStream.range(0, TRIES_PER_SHARD * starts.size())
                .mapToObj(number -> VersionCopy.hashedKey(original, number))
                .filter(key -> of(key).equals(start))
                .findFirst();
    }
}
