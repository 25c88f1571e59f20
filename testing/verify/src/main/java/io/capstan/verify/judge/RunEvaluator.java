package io.capstan.verify.judge;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.record.FaultInterval;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Determines the verdict on a whole run: first by what clients saw, then by whether they were
/// served again, then by whether the run tested anything.
///
/// The verdict is unknown if no read or no write succeeded before the cluster was healed, or if a
/// requested fault never occurred.
public final class RunEvaluator {
    private RunEvaluator() {}

    /// `seen`: the verdict on the history alone; `unserved`: the violation if some client was not
    /// served after healing; `healedNanos`: when all faults had ended.
    public static RunVerdict evaluate(
            RunVerdict seen,
            Optional<RunVerdict> unserved,
            List<FaultKind> asked,
            List<FaultInterval> bands,
            RunHistory runHistory,
            long healedNanos) {
        if (seen instanceof RunVerdict.Violated) return seen;
        if (unserved.isPresent()) return unserved.get();
        if (seen instanceof RunVerdict.Unknown) return seen;
        long reads = successes(runHistory, healedNanos, true);
        long writes = successes(runHistory, healedNanos, false);
        if (reads == 0 || writes == 0)
            return new RunVerdict.Unknown(
                    "no "
                            + (reads == 0 ? "read" : "write")
                            + " succeeded before the cluster was healed, so nothing was tested");
        List<String> missing = missing(asked, bands);
        if (!missing.isEmpty())
            return new RunVerdict.Unknown(
                    "these faults never occurred: "
                            + String.join(", ", missing)
                            + "; use a longer --duration");
        return new RunVerdict.Valid(
                String.format(
                        Locale.ROOT,
                        "%s; %d reads and %d writes succeeded during %d faults",
                        seen.sentence(),
                        reads,
                        writes,
                        bands.size()));
    }

    /// Turns a valid verdict into unknown if too few reads or writes succeeded before healing.
    public static RunVerdict requireSuccesses(
            RunVerdict seen, long required, RunHistory runHistory, long healedNanos) {
        long reads = successes(runHistory, healedNanos, true);
        long writes = successes(runHistory, healedNanos, false);
        if (!(seen instanceof RunVerdict.Valid) || Math.min(reads, writes) >= required) return seen;
        return new RunVerdict.Unknown(
                String.format(
                        Locale.ROOT,
                        "only %d reads and %d writes succeeded before the cluster was healed, and a"
                                + " verdict needs %d of each; use a longer --duration or fewer"
                                + " --faults",
                        reads,
                        writes,
                        required));
    }

    private static long successes(RunHistory runHistory, long healedNanos, boolean reads) {
        return runHistory.entries().stream()
                .map(RunHistory.Entry::operation)
                .filter(o -> o.isRead() == reads && o.invokedNanos() < healedNanos)
                .filter(o -> o.result() == ClientOperation.Result.OK)
                .count();
    }

    private static List<String> missing(List<FaultKind> asked, List<FaultInterval> bands) {
        List<String> missing = new ArrayList<>();
        for (FaultKind kind : asked)
            if (bands.stream().noneMatch(b -> b.kind() == kind)) missing.add(kind.label());
        return missing;
    }
}
