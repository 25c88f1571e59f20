package io.capstan.core.wire;

/// Reports bytes that cannot be decoded. The component that received the bytes catches and answers
/// it; it never travels further.
public final class MalformedDataException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedDataException(String what) {
        super(what, null, false, false);
    }
}
