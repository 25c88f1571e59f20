package io.capstan.verify.judge;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.record.FaultInterval;
import io.capstan.verify.record.OutcomeCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Summarizes a run in a few lines, the verdict first.
public final class RunSummary {
    /// Maximum number of explanation lines in the terminal; the report shows all.
    private static final int MAX_STORY = 24;

    private RunSummary() {}

    public static List<String> of(RunRecord runRecord) {
        List<String> lines = new ArrayList<>();
        lines.add(runRecord.verdict().label() + ": " + runRecord.verdict().sentence());
        if (runRecord.verdict()
                instanceof RunVerdict.Violated(var _, List<String> story, var _, var _))
            story.stream().skip(1).limit(MAX_STORY).forEach(s -> lines.add("  " + s));
        lines.add("  reads   " + line(OutcomeCounts.of(runRecord.history(), true)));
        lines.add("  writes  " + line(OutcomeCounts.of(runRecord.history(), false)));
        lines.add("  faults  " + faults(runRecord.faults()));
        if (runRecord.healedNanos() > 0)
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "  healed  all clients served %.2f s after all nodes were up",
                            (runRecord.servedNanos() - runRecord.healedNanos()) / 1e9));
        runRecord.notes().forEach(note -> lines.add("  note    " + note));
        return lines;
    }

    private static String line(OutcomeCounts count) {
        return String.format(
                Locale.ROOT,
                "%,d: %,d ok, %,d found another value, %,d refused, %,d unknown (%.0f %% answered)",
                count.all(),
                count.ok(),
                count.mismatch(),
                count.refused(),
                count.unknown(),
                100 * count.answered());
    }

    private static String faults(List<FaultInterval> bands) {
        Map<FaultKind, Integer> counts = new TreeMap<>();
        bands.forEach(b -> counts.merge(b.kind(), 1, Integer::sum));
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(e -> e.getValue() + " " + e.getKey().label())
                        .collect(Collectors.joining(", "));
    }
}
