package io.capstan.node.dispatch;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.kernel.time.CurrentTime;

/// Limits the outputs of programs' queries that wait for the end of one turn. A thousand short
/// requests could otherwise fill the heap before any gateway has been charged for their answers.
final class QueryOutputs {
    /// Beyond it, a query is refused and told to come again.
    private static final long MAX_TURN_BYTES = 32 << 20;

    /// A shorter output always passes.
    private static final int FREE_BYTES = 8 << 10;

    private static final long RETRY_AFTER_MILLIS = 10;

    private long turnNanos;
    private long bytes;

    /// The answer, or the refusal that takes its place.
    NodeOutcome limited(Request request, NodeOutcome answer, CurrentTime turn) {
        if (!(request.operation() instanceof Query.Program
                && answer instanceof Outcome.Done done
                && done.result() instanceof Result.ProgramOutput(Bytes output)
                && output.length() > FREE_BYTES)) return answer;
        if (turn.monotonicNanos() != turnNanos) bytes = 0;
        turnNanos = turn.monotonicNanos();
        bytes += output.length();
        if (bytes <= MAX_TURN_BYTES) return answer;
        return Refusal.withRetryAfter(
                new Refusal(
                        ErrorCode.OVERLOADED,
                        "too many long answers wait at the node of shard " + done.shard()),
                RETRY_AFTER_MILLIS);
    }
}
