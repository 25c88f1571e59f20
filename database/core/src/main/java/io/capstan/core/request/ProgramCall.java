package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.shard.KeyRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a request asks of a shard program.
///
/// @param kind the number of the program
/// @param keys the only keys that the program may read or write. The request goes to the shard of
///   the first, and grants and locks are checked for all.
@Internal
public record ProgramCall(int kind, KeyRange keys, Bytes arguments) {
    /// A call on all keys that begin with `prefix`.
    public static ProgramCall onPrefix(int kind, Bytes prefix, Bytes arguments) {
        return new ProgramCall(kind, new KeyRange(prefix, prefix.prefixEnd()), arguments);
    }

    /// Why the call is refused whatever its table; empty if it is acceptable.
    Optional<Refusal> refusal(int waitMillis) {
        if (waitMillis > FeedPoll.MAX_WAIT_MILLIS)
            return Refusal.refused(
                    ErrorCode.MALFORMED,
                    "a query waits at most "
                            + FeedPoll.MAX_WAIT_MILLIS
                            + " ms; repeat it to wait longer");
        if (Math.max(keys.from().length(), keys.until().length()) > RequestLimits.MAX_KEY_BYTES + 1
                || arguments.length() > RequestLimits.MAX_REQUEST_BYTES)
            return Refusal.refused(
                    ErrorCode.VALUE_TOO_LARGE,
                    "a call of a shard program has keys of at most "
                            + RequestLimits.MAX_KEY_BYTES
                            + " bytes and arguments of at most "
                            + RequestLimits.MAX_REQUEST_BYTES
                            + "; send less at once");
        return Optional.empty();
    }

    /// The call that the operation carries; null if it has none.
    public static @Nullable ProgramCall of(NodeOperation operation) {
        if (operation instanceof Command.Program program) return program.call();
        return operation instanceof Query.Program program ? program.call() : null;
    }

    /// The size of the operation's call; 0 if it has none.
    public static int bytesOf(NodeOperation operation) {
        ProgramCall call = of(operation);
        return call == null ? 0 : call.bytes();
    }

    public int bytes() {
        return keys.from().length() + keys.until().length() + arguments.length();
    }
}
