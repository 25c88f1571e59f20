package io.capstan.node.replica;

import io.capstan.core.id.ShardId;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.actor.Stripe;
import io.capstan.node.actor.Stripes;
import io.capstan.storage.shard.RowCache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/// The [RowCache] of each stripe. They divide one limit by their needs, so a single busy shard can
/// have nearly all of it.
///
/// Invariant: the sum of their limits is within the node's.
public final class RowCaches implements HostPart {
    private static final long DIVIDE_NANOS = 20_000_000;

    /// A stripe without work for this long keeps only the memory that no other one wants.
    private static final long IDLE_NANOS = 60_000_000_000L;

    /// Until the next division a cache may double, and grow by this much more.
    private static final long GROWTH_BYTES = 512 << 10;

    private static final class Share {
        final Stripe stripe;
        final RowCache cache;
        long idleAtNanos = Long.MIN_VALUE;
        long limitBytes;

        Share(Stripe stripe, RowCache cache) {
            this.stripe = stripe;
            this.cache = cache;
        }
    }

    private final long maxBytes;
    private final Stripes stripes;
    private final List<Share> shares;
    private long nextDivisionNanos = Long.MIN_VALUE;

    public RowCaches(long maxBytes, Stripes stripes) {
        this.maxBytes = maxBytes;
        this.stripes = stripes;
        shares =
                stripes.all().stream()
                        .map(each -> new Share(each, new RowCache(maxBytes)))
                        .toList();
    }

    RowCache of(ShardId shard) {
        return shares.get(stripes.indexOf(shard)).cache;
    }

    @Override
    public void run(CurrentTime now) {
        long nanos = now.monotonicNanos();
        if (shares.size() == 1 || nanos < nextDivisionNanos) return;
        nextDivisionNanos = nanos + DIVIDE_NANOS;
        List<Share> used = new ArrayList<>();
        List<Share> idle = new ArrayList<>();
        for (Share each : shares) {
            if (each.stripe.takeUsedFlag()) each.idleAtNanos = nanos + IDLE_NANOS;
            (nanos < each.idleAtNanos ? used : idle).add(each);
        }
        long left = divide(divide(maxBytes, used), idle);
        for (Share each : used) each.limitBytes += left / used.size();
        for (Share each : shares) each.cache.resize(each.limitBytes);
    }

    /// Small caches get what they want, and the others equal parts. Returns what is left.
    private static long divide(long bytes, List<Share> among) {
        among.sort(Comparator.comparingLong(each -> each.cache.bytes()));
        long left = bytes;
        int waiting = among.size();
        for (Share each : among) {
            each.limitBytes = Math.min(2 * each.cache.bytes() + GROWTH_BYTES, left / waiting--);
            left -= each.limitBytes;
        }
        return left;
    }

    public long bytes() {
        return sum(RowCache::bytes);
    }

    public long hits() {
        return sum(RowCache::hits);
    }

    public long misses() {
        return sum(RowCache::misses);
    }

    private long sum(ToLongFunction<RowCache> figure) {
        return shares.stream().map(each -> each.cache).mapToLong(figure).sum();
    }
}
