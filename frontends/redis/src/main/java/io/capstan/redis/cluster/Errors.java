package io.capstan.redis.cluster;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.RespWriter;
import io.capstan.redis.resp.Texts;

/// Turns the outcomes of the cluster into errors of Redis. Only one with the code `UNKNOWN` may
/// have had an effect. No usual client repeats a command after that code.
public final class Errors {
    public static final String UNKNOWN = "UNKNOWN";
    public static final String TRY_AGAIN = "TRYAGAIN";

    private Errors() {}

    /// For an outcome that brings no output. `mayHaveWritten`: the request was a command.
    public static Reply.Failure of(NodeOutcome outcome, boolean mayHaveWritten) {
        return switch (outcome) {
            case Refusal(ErrorCode code, String message, var _) -> refused(code, message);
            case Outcome.Unknown(String reason) ->
                    mayHaveWritten ? unknown(reason) : failure(TRY_AGAIN, reason);
            case Outcome.Done _ -> unknown("its reply was lost in a failover");
            case Outcome.Redirected _ -> failure(TRY_AGAIN, "the database has moved");
        };
    }

    static Reply.Failure unknown(String reason) {
        return failure(UNKNOWN, "the command may or may not have taken effect: " + reason);
    }

    private static Reply.Failure refused(ErrorCode code, String message) {
        if (code == ErrorCode.TOO_MANY_PARTS)
            return failure(
                    "ERR",
                    "the command changed nothing, because it needs too many steps or bytes, or a reply of more than "
                            + RespWriter.MAX_MESSAGE_BYTES
                            + " bytes; take fewer elements at once, for example with the SCAN family");
        String word =
                switch (code.category()) {
                    case NO_MAJORITY,
                            REPLICA_UNAVAILABLE,
                            UNAVAILABLE,
                            TIMED_OUT,
                            OVERLOADED,
                            CONFLICT,
                            INTERRUPTED,
                            MISSING_TABLE ->
                            TRY_AGAIN;
                    case NO_SPACE -> "OOM";
                    case DENIED -> "NOPERM";
                    case TOO_LARGE, INVALID -> "ERR";
                };
        return failure(word, message + " (" + code + ")");
    }

    private static Reply.Failure failure(String word, String message) {
        return new Reply.Failure(word + " " + Texts.of(Bytes.utf8(message)));
    }

    public static RedisError error(String word, String message) {
        return new RedisError(failure(word, message).text());
    }

    /// Whether the encoded reply says that the command can succeed later.
    public static boolean isPassing(Bytes reply) {
        return has(reply, TRY_AGAIN) || has(reply, "LOADING");
    }

    /// Whether the encoded reply is an error with this code.
    public static boolean has(Bytes reply, String word) {
        return reply.startsWith(Texts.bytes("-" + word));
    }
}
