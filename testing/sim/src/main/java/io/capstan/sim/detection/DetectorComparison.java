package io.capstan.sim.detection;

import java.time.Duration;
import java.util.Locale;

/// A table of all detectors at several loss rates, one line each.
///
/// - `seeds`: how many runs each detector has at each loss rate, with the seeds from 1 on.
public record DetectorComparison(int nodes, Duration length, int seeds) {
    public static String header() {
        return line("", "", "FIRST", "NODE", "ALL", "NODES", "", "FALSE", "FALSE", "")
                + "\n"
                + line(
                        "DETECTOR",
                        "LOSS",
                        "median",
                        "p99",
                        "median",
                        "p99",
                        "MISSED",
                        "SUSPECTED",
                        "DEAD",
                        "MESSAGES");
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "%-16s %5s  %6s %6s  %6s %6s  %7s  %9s %9s  %9s", cells)
                .stripTrailing();
    }

    /// The combined score of all seeds for one detector at one loss rate.
    public DetectionScore score(FailureDetector detector, double loss) {
        DetectionScore score = new DetectionScore();
        for (long seed = 1; seed <= seeds; seed++)
            score.add(detector.run(new DetectorConditions(nodes, length, loss, seed)));
        return score;
    }

    public static String row(FailureDetector detector, double loss, DetectionScore score) {
        return line(
                detector.title(),
                String.format(Locale.ROOT, "%.0f %%", loss * 100),
                seconds(score.firstDetectionSeconds(0.5)),
                seconds(score.firstDetectionSeconds(0.99)),
                seconds(score.fullDetectionSeconds(0.5)),
                seconds(score.fullDetectionSeconds(0.99)),
                score.missed() + "/" + score.crashes(),
                String.format(Locale.ROOT, "%.3f", score.falseSuspicionsPerHour()),
                String.format(Locale.ROOT, "%.3f", score.falseDeathsPerHour()),
                String.format(Locale.ROOT, "%.1f", score.messagesPerSecond()));
    }

    private static String seconds(double seconds) {
        return Double.isNaN(seconds) ? "-" : String.format(Locale.ROOT, "%.1f s", seconds);
    }
}
