package io.capstan.checker.history;

/// Who ran an operation, when, and with which outcome.
///
/// Times are event numbers or readings of one clock. An operation precedes another if it completed
/// strictly before the other was invoked.
///
/// @param completed [#NEVER] if the outcome is unknown, whatever is passed
/// @param invokedLine the source line of the invocation; 0 if there is none
/// @param completedLine the source line of the completion; 0 if there is none
public record OperationSpan(
        Value process,
        OperationOutcome outcome,
        long invoked,
        long completed,
        long invokedLine,
        long completedLine) {
    /// Later than every event.
    public static final long NEVER = Long.MAX_VALUE;

    public OperationSpan {
        if (outcome == OperationOutcome.INFO) completed = NEVER;
        if (completed < invoked) {
            throw new IllegalArgumentException(
                    "an operation invoked at " + invoked + " cannot complete at " + completed);
        }
    }

    /// The span of an operation that was not read from a file.
    public static OperationSpan of(
            long process, OperationOutcome outcome, long invoked, long completed) {
        return new OperationSpan(Value.of(process), outcome, invoked, completed, 0, 0);
    }

    public boolean isOk() {
        return outcome == OperationOutcome.OK;
    }

    public boolean isFailed() {
        return outcome == OperationOutcome.FAIL;
    }

    public boolean precedes(OperationSpan other) {
        return completed < other.invoked;
    }

    /// `4..5`, or `4..` if the outcome is unknown.
    public String events() {
        return invoked + ".." + (completed == NEVER ? "" : completed);
    }

    /// The events, the outcome unless it is OK, and the lines: `4..5, failed; lines 5 and 6`.
    public String describe() {
        String end =
                switch (outcome) {
                    case OK -> "";
                    case FAIL -> ", failed";
                    case INFO -> ", outcome unknown";
                };
        return events() + end + lines();
    }

    private String lines() {
        if (invokedLine == 0) return "";
        return completedLine <= invokedLine
                ? "; line " + invokedLine
                : "; lines " + invokedLine + " and " + completedLine;
    }
}
