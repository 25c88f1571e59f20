package io.capstan.kafka.program;

import org.jspecify.annotations.Nullable;

/// A call, or its part for one topic, partition or group, gets an error. Without a message, the
/// client shows its own words for the code.
public final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Code code;

    Rejection(Code code, @Nullable String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public Code code() {
        return code;
    }
}
