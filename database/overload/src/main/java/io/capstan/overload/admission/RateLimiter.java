package io.capstan.overload.admission;

import io.capstan.core.catalog.RateLimit;
import io.capstan.core.id.TableId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Enforces an operator's [RateLimit]s at one node. Each is a token bucket that holds a second's
/// worth of requests, kept as the time at which it is full again.
///
/// The generic cell rate algorithm (ITU-T I.371).
final class RateLimiter {
    private static final long SECOND = 1_000_000_000;

    /// Requests that cannot be refused may take tokens of this much of the future.
    private static final long MAX_DEBT_NANOS = 5 * SECOND;

    static final class Bucket {
        final RateLimit limit;
        private long fullAtNanos = Long.MIN_VALUE;

        private Bucket(RateLimit limit) {
            this.limit = limit;
        }

        /// How long a request must wait for its token.
        long waitNanos(long now) {
            return Math.max(0, Math.max(fullAtNanos, now) + cost() - now - SECOND);
        }

        private void take(long now) {
            fullAtNanos = Math.min(Math.max(fullAtNanos, now) + cost(), now + MAX_DEBT_NANOS);
        }

        private long cost() {
            return SECOND / limit.perSecond();
        }
    }

    private Map<RateLimit, Bucket> buckets = new LinkedHashMap<>();

    /// The limits of all users and those of each one, for each table that has any.
    private final Map<TableId, Map<String, List<Bucket>>> byTableAndUser = new LinkedHashMap<>();

    private final Map<String, List<Bucket>> byUser = new LinkedHashMap<>();

    /// A limit that stays the same keeps its tokens.
    void set(List<RateLimit> limits, SortedMap<TableId, String> tables) {
        Map<RateLimit, Bucket> before = buckets;
        buckets = new LinkedHashMap<>();
        byTableAndUser.clear();
        byUser.clear();
        for (RateLimit limit : limits) {
            Bucket bucket = before.containsKey(limit) ? before.get(limit) : new Bucket(limit);
            buckets.put(limit, bucket);
            if (limit.table().isEmpty()) add(byUser, bucket);
            else
                tables.forEach((id, name) -> {
                    if (limit.covers(name))
                        add(byTableAndUser.computeIfAbsent(id, t -> new LinkedHashMap<>()), bucket);
                });
        }
    }

    private static void add(Map<String, List<Bucket>> users, Bucket bucket) {
        users.computeIfAbsent(bucket.limit.user(), user -> new ArrayList<>()).add(bucket);
    }

    /// The bucket that makes a request wait longest; null if it need not wait.
    @Nullable Bucket emptiest(TableId table, String user, long now) {
        return buckets.isEmpty() ? null : visit(table, user, false, now);
    }

    boolean isEmpty() {
        return buckets.isEmpty();
    }

    /// Takes a token from every bucket of the request.
    void charge(TableId table, String user, long now) {
        if (!buckets.isEmpty()) visit(table, user, true, now);
    }

    private @Nullable Bucket visit(TableId table, String user, boolean takes, long now) {
        Bucket emptiest = visit(byUser.get(user), null, takes, now);
        Map<String, List<Bucket>> ofTable = byTableAndUser.get(table);
        if (ofTable == null) return emptiest;
        emptiest = visit(ofTable.get(""), emptiest, takes, now);
        return user.isEmpty() ? emptiest : visit(ofTable.get(user), emptiest, takes, now);
    }

    private static @Nullable Bucket visit(
            @Nullable List<Bucket> some, @Nullable Bucket soFar, boolean takes, long now) {
        Bucket emptiest = soFar;
        for (int i = 0; some != null && i < some.size(); i++) {
            Bucket each = some.get(i);
            if (takes) each.take(now);
            else if (each.waitNanos(now) > (emptiest == null ? 0 : emptiest.waitNanos(now)))
                emptiest = each;
        }
        return emptiest;
    }
}
