package io.capstan.recording.judge;

import io.capstan.checker.linearizability.Counterexample;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.HistorySlice;
import java.util.List;

/// A counter-example with the run's own operations in the same order, which have times.
public record TimedCounterexample(Counterexample example, List<ClientOperation> operations) {
    public TimedCounterexample {
        operations = List.copyOf(operations);
    }

    /// Adds the operations to a counter-example that was found in this part of a run.
    static TimedCounterexample of(Counterexample example, HistorySlice excerpt) {
        return new TimedCounterexample(
                example,
                example.operations().stream()
                        .map(operation -> excerpt.operations().get(operation.index()))
                        .toList());
    }
}
