package io.capstan.node.replica;

/// A replica stopped because its persisted data is corrupt or lost.
public final class CorruptRecord extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CorruptRecord(String what) {
        super(what, null, false, false);
    }
}
