package io.capstan.sim.detection;

import java.util.ArrayList;
import java.util.List;

/// How well a detector did, over one run or several.
///
/// - `firstDetectionNanos`: from each crash until the first node considered the crashed one dead.
///   `fullDetectionNanos`: until every stable node did. `missed`: crashes that some node had not
///   detected when the crashed node restarted.
/// - `falseSuspicions`, `falseDeaths`: how often a node suspected another, or considered it dead,
///   although that one had been running without a pause for [#GRACE_NANOS].
/// - `nodeSeconds`: the running time of all nodes together.
public final class DetectionScore {
    /// For this long after a pause or a restart a node may rightly be suspected.
    static final long GRACE_NANOS = 30_000_000_000L;

    final List<Long> firstDetectionNanos = new ArrayList<>();
    final List<Long> fullDetectionNanos = new ArrayList<>();
    int missed;
    long falseSuspicions;
    long falseDeaths;
    long messages;
    double nodeSeconds;

    void add(DetectionScore other) {
        firstDetectionNanos.addAll(other.firstDetectionNanos);
        fullDetectionNanos.addAll(other.fullDetectionNanos);
        missed += other.missed;
        falseSuspicions += other.falseSuspicions;
        falseDeaths += other.falseDeaths;
        messages += other.messages;
        nodeSeconds += other.nodeSeconds;
    }

    public int crashes() {
        return fullDetectionNanos.size() + missed;
    }

    public int missed() {
        return missed;
    }

    public double falseSuspicionsPerHour() {
        return falseSuspicions * 3_600 / nodeSeconds;
    }

    public double falseDeathsPerHour() {
        return falseDeaths * 3_600 / nodeSeconds;
    }

    public double messagesPerSecond() {
        return messages / nodeSeconds;
    }

    /// Seconds until the first node detected a crash; `part` is the quantile over all crashes.
    public double firstDetectionSeconds(double part) {
        return seconds(firstDetectionNanos, part);
    }

    /// Seconds until all nodes had detected a crash; `part` is the quantile over all crashes.
    public double fullDetectionSeconds(double part) {
        return seconds(fullDetectionNanos, part);
    }

    private static double seconds(List<Long> nanos, double part) {
        if (nanos.isEmpty()) return Double.NaN;
        List<Long> sorted = nanos.stream().sorted().toList();
        int at = (int) Math.ceil(part * sorted.size()) - 1;
        return sorted.get(Math.max(0, at)) / 1e9;
    }
}
