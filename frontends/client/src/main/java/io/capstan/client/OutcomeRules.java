package io.capstan.client;

import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RefusalCertainty;

/// Decides what a client can truthfully report about a request that did not succeed.
///
/// An answer belongs to one attempt. A command that was sent several times may have taken effect
/// through another attempt, so "refused" is reported only if it holds for every attempt
/// ([PendingRequest#mayHaveTakenEffect]), else "unknown".
final class OutcomeRules {
    private OutcomeRules() {}

    /// The request was refused, and a retry would not change that.
    static NodeOutcome afterRefusal(PendingRequest pending, Refusal refusal) {
        if (pending.operation() instanceof Query)
            return refusal.withMessage(refusal.message() + fallbackReason(pending));
        // Fields are not attested, so one lying replica could call the refusal of a write final.
        if (refusal.isFinal()
                && pending.operation() instanceof AdminOperation.ClusterAdminOperation)
            return refusal;
        boolean uncertain = pending.levelAttempts != 1 && pending.mayHaveTakenEffect();
        return RefusalCertainty.outcome(refusal, uncertain || isResultForgotten(refusal.code()));
    }

    /// The deadline passed, and no answer says that the request was carried out.
    static NodeOutcome atDeadline(PendingRequest pending) {
        if (!pending.wasSent())
            return new Refusal(
                    ErrorCode.EXPIRED,
                    "the request was queued until its deadline and never sent; retry"
                            + " with a longer deadline or fewer requests in flight");
        if (pending.operation() instanceof Query)
            return lastRefusal(pending).withMessage(noAnswerMessage(pending));
        return pending.mayHaveTakenEffect()
                ? new Outcome.Unknown(noAnswerMessage(pending))
                : lastRefusal(pending).withMessage(notWrittenMessage(pending));
    }

    /// The client is closed before the request has its answer.
    static NodeOutcome atClose(PendingRequest pending) {
        boolean isUnsent = !(pending.operation() instanceof Query) && !pending.mayHaveTakenEffect();
        return isUnsent
                ? new Refusal(
                        ErrorCode.OVERLOADED,
                        "the client was closed before the request was sent; nothing was changed")
                : new Outcome.Unknown("the client was closed");
    }

    private static Refusal lastRefusal(PendingRequest pending) {
        // Under its last number it may have been queued until the end.
        ErrorCode silence = pending.levelAttempts == 0 ? ErrorCode.EXPIRED : ErrorCode.NO_ANSWER;
        // A level that it has given up for a fallback is not why it has no answer.
        return pending.lastRefusal
                .filter(refusal -> refusal.code() != ErrorCode.LEVEL_UNAVAILABLE)
                .orElse(new Refusal(silence, ""));
    }

    private static String noAnswerMessage(PendingRequest pending) {
        return "no answer within the deadline after "
                + attempts(pending)
                + (pending.fellBack() ? " at " + pending.levels : "")
                + lastReply(pending);
    }

    private static String notWrittenMessage(PendingRequest pending) {
        return "nothing was changed: no node accepted the request before its deadline, in "
                + attempts(pending)
                + lastReply(pending);
    }

    private static String attempts(PendingRequest pending) {
        return pending.attempts == 1 ? "1 attempt" : pending.attempts + " attempts";
    }

    private static String lastReply(PendingRequest pending) {
        return pending.lastRefusal
                .map(refused -> "; last refusal: " + refused.message())
                .or(() -> pending.lastUnknown.map(unknown -> "; last reply: " + unknown.reason()))
                .orElse("; check that the nodes are running and reachable");
    }

    /// If a fallback was refused: why it was used at all.
    private static String fallbackReason(PendingRequest pending) {
        if (!pending.fellBack()) return "";
        return " (asked at "
                + pending.level()
                + " because "
                + pending.levels.first()
                + " was unavailable"
                + pending.lastRefusal
                        .map(r -> ": " + r.message())
                        .orElse(" within half of the time")
                + ")";
    }

    /// Whether the shard no longer knows if it carried the command out: a copy of the frame, made
    /// by the network, may have been applied before.
    static boolean isResultForgotten(ErrorCode code) {
        return code == ErrorCode.EXPIRED || code == ErrorCode.FORGOTTEN;
    }
}
