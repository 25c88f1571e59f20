package io.capstan.checker.history;

/// One operation of a history, for explanations; the checkers read the columns of [History].
///
/// @param index number of the operation in its history, by order of invocation, from 0
/// @param process the client's logical thread
/// @param first what was read or written, or what a compare-and-set expected
/// @param second what a compare-and-set sets; nil for other kinds
/// @param invoked number of the invoking event
/// @param completed number of the completing event, or [History#NEVER]
public record HistoryOperation(
        int index,
        Value process,
        RegisterOperationKind kind,
        Value key,
        Value first,
        Value second,
        OperationOutcome outcome,
        int invoked,
        int completed) {

    /// The operation in words: `read 3`, `write 3`, `cas 3 -> 4`; `read ?` if the outcome is
    /// unknown.
    public String description() {
        return switch (kind) {
            case READ -> outcome == OperationOutcome.OK ? "read " + first : "read ?";
            case WRITE -> "write " + first;
            case CAS -> "cas " + first + " -> " + second;
        };
    }
}
