package io.capstan.verify.live.wire;

import java.io.IOException;
import java.net.ConnectException;
import java.util.Objects;

/// A request that did not succeed. Unless its outcome is unknown, it has had no effect.
public final class WireFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isUnknown;

    WireFailure(boolean isUnknown, String message) {
        super(message.lines().findFirst().orElse(""), null, false, false);
        this.isUnknown = isUnknown;
    }

    static WireFailure of(IOException failure) {
        return new WireFailure(
                !(failure instanceof ConnectException),
                "no answer: "
                        + Objects.requireNonNullElse(
                                failure.getMessage(), "the connection has ended"));
    }

    public boolean isUnknown() {
        return isUnknown;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
