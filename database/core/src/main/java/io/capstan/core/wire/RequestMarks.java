package io.capstan.core.wire;

import io.capstan.core.id.ReplicaId;

/// What a client says about one attempt of a request, beside the request itself. The marks are bits
/// in [Envelope#to], where older clients send 0 and which older nodes ignore.
///
/// - `readsRetryAfter`: it understands [io.capstan.core.request.Refusal] and the error codes of
///   overload.
/// - `isBackground`: nobody waits for the answer, so the request may yield to others.
/// - `isRetry`: an earlier attempt was refused or has timed out.
public record RequestMarks(boolean readsRetryAfter, boolean isBackground, boolean isRetry) {

    /// The marks of a client that knows none.
    public static final RequestMarks NONE = new RequestMarks(false, false, false);

    private static final long READS_RETRY_AFTER = 1;
    private static final long BACKGROUND = 2;
    private static final long RETRY = 4;

    /// Ignores the marks of newer clients.
    public static RequestMarks of(Envelope request) {
        long bits = request.to().value();
        return new RequestMarks(
                (bits & READS_RETRY_AFTER) != 0, (bits & BACKGROUND) != 0, (bits & RETRY) != 0);
    }

    /// The value for [Envelope#to].
    public ReplicaId asField() {
        return new ReplicaId(
                (readsRetryAfter ? READS_RETRY_AFTER : 0)
                        | (isBackground ? BACKGROUND : 0)
                        | (isRetry ? RETRY : 0));
    }
}
