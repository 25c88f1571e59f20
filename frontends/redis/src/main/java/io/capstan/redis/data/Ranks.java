package io.capstan.redis.data;

/// The ranks from `from` to before `until` in a list or sorted set.
public record Ranks(long from, long until) {
    public static final Ranks NONE = new Ranks(0, 0);

    public Ranks {
        until = Math.max(from, until);
    }

    /// The range between two indexes, both included. A negative index counts from the end.
    public static Ranks between(long first, long last, long size) {
        return new Ranks(
                Math.clamp(first < 0 ? first + size : first, 0, size),
                Math.clamp(last < 0 ? last + size : last, -1, size - 1) + 1);
    }

    public long size() {
        return until - from;
    }

    /// The same ranks, counted from the other end of so many elements.
    public Ranks mirrored(long size) {
        return new Ranks(size - until, size - from);
    }

    /// Skips `offset` ranks at one end, and keeps `count`, or all if that is negative.
    public Ranks limited(long offset, long count, boolean fromEnd) {
        if (offset < 0 || offset >= size()) return NONE;
        long kept = count < 0 ? size() - offset : Math.min(count, size() - offset);
        long first = fromEnd ? until - offset - kept : from + offset;
        return new Ranks(first, first + kept);
    }
}
