package io.capstan.server.port.network;

import io.capstan.core.request.ErrorCode;
import java.util.Locale;

/// Why this node refused or closed an accepted connection. Each reason is counted under its
/// [#word], and sent to the other side with its [#code] if the protocol still allows it.
public enum RefusalReason {
    /// Too many connections are open.
    CROWDED(ErrorCode.OVERLOADED),
    /// It sent no complete message in time after connecting.
    SILENT(ErrorCode.TOO_SLOW),
    /// It began a message and did not complete it in time.
    SLOW(ErrorCode.TOO_SLOW),
    /// It did not read its answers.
    DEAF(ErrorCode.TOO_SLOW),
    /// Incomplete messages of all connections hold too many bytes.
    UNFINISHED(ErrorCode.OVERLOADED),
    /// It sent something that is not a valid message.
    MALFORMED(ErrorCode.MALFORMED),
    /// It sent a message that is too large.
    OVERSIZE(ErrorCode.VALUE_TOO_LARGE),
    /// It uses another protocol version.
    VERSION(ErrorCode.INCOMPATIBLE_VERSION),
    /// It does not use TLS 1.3, or its certificate is not accepted.
    TLS(ErrorCode.TLS_FAILED),
    /// It has not proved who it is, or acts as somebody else.
    LOGIN(ErrorCode.LOGIN_FAILED),
    /// It expects another node at this address.
    MISDIRECTED(ErrorCode.NOT_OF_THIS_CLUSTER),
    /// It wants to log in before the node knows the users, or asks before it has an identity or
    /// while it is paused.
    STARTING(ErrorCode.NOT_READY);

    private final ErrorCode code;

    RefusalReason(ErrorCode code) {
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }

    /// The label value in metrics.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
