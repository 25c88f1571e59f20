package io.capstan.verify.tour;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.recording.operation.ClientOperation;
import java.util.Locale;

/// The result of one client operation: the operation, its outcome and its latency.
record ClientResult(ClientOperation operation, NodeOutcome outcome, long tookNanos) {
    private static final double NANOS_A_MILLI = 1e6;

    boolean isAnswer() {
        return outcome instanceof Outcome.Done;
    }

    /// The value read, `done`, or the reason for the failure.
    String description() {
        return switch (outcome) {
            case Outcome.Done _ when operation.isRead() -> operation.readValue().orElse("nothing");
            case Outcome.Done _ -> "done";
            case Refusal(var code, var _, var _) -> "refused, " + code;
            case Outcome.Redirected _ -> "refused";
            case Outcome.Unknown _ -> "no answer";
        };
    }

    static String millis(long nanos) {
        return String.format(Locale.ROOT, "%,.1f ms", nanos / NANOS_A_MILLI);
    }
}
