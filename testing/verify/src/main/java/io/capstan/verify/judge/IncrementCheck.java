package io.capstan.verify.judge;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.record.OutcomeCounts;
import java.util.List;
import java.util.Optional;

/// Checks that an acknowledged increment counts once, and one of unknown outcome at most once. They
/// are recorded as writes of [#KEY], which is read only after the last one.
public final class IncrementCheck {
    public static final String KEY = "counter";

    private IncrementCheck() {}

    public static RunVerdict check(RunHistory history) {
        RunHistory own = history.ofKeys(KEY);
        OutcomeCounts increments = OutcomeCounts.of(own, false);
        Optional<Long> total =
                own.entries().stream()
                        .map(RunHistory.Entry::operation)
                        .filter(operation ->
                                operation.isRead()
                                        && operation.result() == ClientOperation.Result.OK)
                        .map(read -> Long.parseLong(read.readValue().orElse("0")))
                        .findFirst();
        if (total.isEmpty()) return new RunVerdict.Unknown("the counter was not read at the end");
        String story =
                increments.ok()
                        + " acknowledged and "
                        + increments.unknown()
                        + " unknown increments gave "
                        + total.get();
        boolean isPossible =
                total.get() >= increments.ok()
                        && total.get() <= increments.ok() + increments.unknown();
        return isPossible
                ? new RunVerdict.Valid(story)
                : new RunVerdict.Violated("counting", List.of(story + "."), Optional.empty());
    }
}
