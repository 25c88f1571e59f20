package io.capstan.core.statistics;

/// Requests per second, as averages in which a request loses two thirds of its weight in ten
/// seconds.
///
/// `measuredMillis`: for how long they have been counted. Counting begins anew when the node starts
/// and when the shard's bounds change, so a low load means little while this time is short.
public record Load(double readsPerSecond, double writesPerSecond, long measuredMillis) {

    public static final Load NONE = new Load(0, 0, 0);

    public double perSecond() {
        return readsPerSecond + writesPerSecond;
    }

    /// Both loads together, with the time of this one.
    public Load plus(Load other) {
        return new Load(
                readsPerSecond + other.readsPerSecond,
                writesPerSecond + other.writesPerSecond,
                measuredMillis);
    }
}
