package io.capstan.verify.judge;

import io.capstan.recording.judge.RunVerdict;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.record.FaultInterval;
import java.util.List;

/// The record of a run: what clients did, which faults occurred, and the verdict.
///
/// - `faults`: the faults, by start time.
/// - `healedNanos`: when all faults had ended and all nodes were running again.
/// - `servedNanos`: when every client had been served again; equal to `healedNanos` if this was not
///   tested.
/// - `notes`: further remarks for the reader, one sentence each.
public record RunRecord(
        RunHistory history,
        List<FaultInterval> faults,
        long healedNanos,
        long servedNanos,
        RunVerdict verdict,
        List<String> notes) {
    public RunRecord {
        faults = List.copyOf(faults);
        notes = List.copyOf(notes);
    }
}
