package io.capstan.core.feed;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// What a feed delivers, and from when on. It is immutable; a method that gets an impossible value
/// throws `IllegalArgumentException`.
public final class FeedOptions {
    /// All keys, from now on, without a first scan and without previous rows.
    public static final FeedOptions DEFAULT = new FeedOptions();

    private static final Duration MIN_RESOLVED_INTERVAL = Duration.ofMillis(10);

    private KeyRange keys = KeyRange.ALL;
    private Optional<HybridTime> startTime = Optional.empty();
    private Optional<FeedCursor> cursor = Optional.empty();
    private boolean hasFirstScan;
    private boolean hasPrevious;
    private Duration resolvedInterval = Duration.ofMillis(200);
    private Duration maxLag = Duration.ofHours(1);

    private int bufferBytes = 16 << 20;

    private FeedOptions() {}

    /// Only the keys in [from, until); an empty `until` means no bound.
    public FeedOptions withKeys(Bytes from, Bytes until) {
        require(
                until.isEmpty() || from.compareTo(until) < 0,
                "the keys of a feed must end after they begin, not at " + from + " to " + until);
        require(
                Math.max(from.length(), until.length()) <= RequestLimits.MAX_KEY_BYTES,
                "a key has at most " + RequestLimits.MAX_KEY_BYTES + " bytes");
        return copy(other -> other.keys = new KeyRange(from, until));
    }

    /// Only the keys that begin with `prefix`.
    public FeedOptions withPrefix(Bytes prefix) {
        return withKeys(prefix, prefix.isEmpty() ? prefix : prefix.prefixEnd());
    }

    /// The changes after this time, instead of those from now on.
    public FeedOptions withStartTime(HybridTime time) {
        require(time.isAfter(HybridTime.ZERO), "a feed must start after the start of 1970");
        return copy(other -> other.startTime = Optional.of(time));
    }

    /// Begins with the rows as they were at the start time.
    public FeedOptions withFirstScan() {
        return copy(other -> other.hasFirstScan = true);
    }

    /// Continues an earlier feed. The cursor decides the keys, the start and what is left of the
    /// first scan.
    public FeedOptions withCursor(FeedCursor earlier) {
        return copy(other -> other.cursor = Optional.of(earlier));
    }

    /// Each change carries the row that it replaces.
    public FeedOptions withPrevious() {
        return copy(other -> other.hasPrevious = true);
    }

    @Internal
    public FeedOptions withoutPrevious() {
        return copy(other -> other.hasPrevious = false);
    }

    /// How often a shard without changes reports its resolved time: 10 ms to 10 s.
    public FeedOptions withResolvedInterval(Duration interval) {
        require(
                interval.compareTo(MIN_RESOLVED_INTERVAL) >= 0
                        && interval.compareTo(Duration.ofMillis(FeedPoll.MAX_WAIT_MILLIS)) <= 0,
                "the interval of resolved times must be within 10ms to 10s");
        return copy(other -> other.resolvedInterval = interval);
    }

    /// How far an open feed may fall behind and still hold the versions that it needs: 0 to 24 h.
    public FeedOptions withMaxLag(Duration lag) {
        require(
                !lag.isNegative() && lag.compareTo(VersionHold.MAX_AGE) <= 0,
                "the lag of a feed must be within 0s to 24h");
        return copy(other -> other.maxLag = lag);
    }

    /// For one of so many feeds that share the memory of one.
    @Internal
    public FeedOptions sharedAmong(int feeds) {
        return copy(other -> other.bufferBytes = bufferBytes / feeds);
    }

    /// The pages of all shards share so many bytes.
    int bufferBytes() {
        return bufferBytes;
    }

    public KeyRange keys() {
        return keys;
    }

    public Optional<HybridTime> startTime() {
        return startTime;
    }

    public Optional<FeedCursor> cursor() {
        return cursor;
    }

    public boolean hasFirstScan() {
        return hasFirstScan;
    }

    public boolean hasPrevious() {
        return hasPrevious;
    }

    public Duration resolvedInterval() {
        return resolvedInterval;
    }

    public Duration maxLag() {
        return maxLag;
    }

    private FeedOptions copy(Consumer<FeedOptions> change) {
        FeedOptions other = new FeedOptions();
        other.keys = keys;
        other.startTime = startTime;
        other.cursor = cursor;
        other.hasFirstScan = hasFirstScan;
        other.hasPrevious = hasPrevious;
        other.resolvedInterval = resolvedInterval;
        other.maxLag = maxLag;
        other.bufferBytes = bufferBytes;
        change.accept(other);
        return other;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }
}
