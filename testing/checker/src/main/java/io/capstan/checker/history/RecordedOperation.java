package io.capstan.checker.history;

/// An invocation with its completion, before a workload gives the function and values a meaning.
///
/// @param key the independent object that it accesses; nil if the history has only one
/// @param result the value of the completion; nil if there is none
/// @param isFinal whether one of its events is marked `:final? true`
/// @param completion where the completion stands, or the invocation if there is none
public record RecordedOperation(
        OperationSpan span,
        String function,
        Value key,
        Value argument,
        Value result,
        boolean isFinal,
        SourceLocation invocation,
        SourceLocation completion) {

    /// The error for a function that the workload does not have.
    public MalformedHistoryException unknownFunction(String workload, String functions) {
        return new MalformedHistoryException(
                invocation,
                "the workload "
                        + workload
                        + " has no function :"
                        + function
                        + "; it has "
                        + functions);
    }

    /// The error for an argument of another form than the expected one.
    public MalformedHistoryException wrongArgument(String expected) {
        return new MalformedHistoryException(
                invocation,
                ":" + function + " needs " + expected + ", not " + argument.abbreviated());
    }

    /// The error for a result of another form than the expected one.
    public MalformedHistoryException wrongResult(String expected) {
        return new MalformedHistoryException(
                completion,
                ":" + function + " must return " + expected + ", not " + result.abbreviated());
    }

    /// The function with its result, or else with its argument: `dequeue 3`.
    public String describe() {
        Value shown = span.isOk() && !result.isNil() ? result : argument;
        return shown.isNil() ? function : function + " " + shown.abbreviated();
    }

    /// `process 2's dequeue 3 (events 4..5)`.
    public String describeWithEvents() {
        return "process " + span.process() + "'s " + describe() + " (events " + span.events() + ")";
    }
}
