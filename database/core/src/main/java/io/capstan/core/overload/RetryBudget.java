package io.capstan.core.overload;

import io.capstan.core.Invariant;

/// Limits retries to a share of the requests that succeed, so that they cannot multiply the load on
/// a system that is already too slow. One thread at a time.
///
/// It is a bucket of tokens, full at first. A retry takes one. Ten successes add one, and so does
/// time, slowly, so that a caller whose requests all fail can still find out when that has ended.
///
/// The lower part of the bucket is a reserve for attempts that got no answer. A refusal for
/// overload takes a token from the upper part whether it is retried or not. So when more than a
/// tenth of the requests are refused, none is retried. (gRPC's retry throttling has the same rule.)
public final class RetryBudget {

    private static final int SUCCESSES_PER_TOKEN = 10;
    private static final long TOKEN = 1_000_000_000L;

    /// Longer pauses would fill any bucket, and overflow the product with the rate.
    private static final long MAX_REFILL_NANOS = 3_600 * 1_000_000_000L;

    private final long capacity;
    private final long reserve;
    private final int tokensPerSecond;
    private long balance;
    private long refilledNanos;
    private long granted;
    private long denied;

    /// `reserve` of the `capacity` tokens are only for [#allowsRetryAfterSilence].
    public RetryBudget(int capacity, int reserve, int tokensPerSecond) {
        Invariant.check(
                reserve >= 0 && reserve <= capacity && tokensPerSecond > 0,
                "a budget of %s with a reserve of %s that grows by %s",
                capacity,
                reserve,
                tokensPerSecond);
        this.capacity = capacity * TOKEN;
        this.reserve = reserve * TOKEN;
        this.tokensPerSecond = tokensPerSecond;
        balance = this.capacity;
    }

    public void succeeded() {
        balance = Math.min(capacity, balance + TOKEN / SUCCESSES_PER_TOKEN);
    }

    /// An attempt has timed out. Takes a token if there is one.
    public boolean allowsRetryAfterSilence(long nowNanos) {
        refill(nowNanos);
        boolean allowed = balance >= TOKEN;
        if (allowed) balance -= TOKEN;
        return count(allowed);
    }

    /// An attempt was refused for overload. Takes a token, or what there is above the reserve.
    public boolean allowsRetryAfterRefusal(long nowNanos) {
        refill(nowNanos);
        long above = Math.max(0, balance - reserve);
        balance -= Math.min(above, TOKEN);
        return count(above >= TOKEN);
    }

    /// The whole tokens at this time.
    public long tokens(long nowNanos) {
        return balanceAt(nowNanos) / TOKEN;
    }

    /// How many retries it has allowed so far.
    public long granted() {
        return granted;
    }

    /// How many retries it has denied so far.
    public long denied() {
        return denied;
    }

    private boolean count(boolean allowed) {
        if (allowed) granted++;
        else denied++;
        return allowed;
    }

    private void refill(long nowNanos) {
        balance = balanceAt(nowNanos);
        refilledNanos = nowNanos;
    }

    private long balanceAt(long nowNanos) {
        long elapsed = Math.clamp(nowNanos - refilledNanos, 0, MAX_REFILL_NANOS);
        return Math.min(capacity, balance + elapsed * tokensPerSecond);
    }
}
