package io.capstan.checker.history;

/// Orders the operations of a key by their versions, if the history has them.
///
/// A read counts as no newer than the write that it found, whatever version the store reports for
/// it. Otherwise a store that assigns new versions to old values would pass.
public final class VersionOrder {
    private final History history;
    private final ReadsFrom origins;

    public VersionOrder(History history, ReadsFrom origins) {
        this.history = history;
        this.origins = origins;
    }

    /// Whether every acknowledged write and every read in these rows has a version, and there is at
    /// least one. A read of the initial value needs none.
    public static boolean areKnown(History history, int[] rows) {
        boolean any = false;
        for (int row : rows) {
            boolean ended = history.outcome(row) == OperationOutcome.OK;
            boolean nothing =
                    history.kind(row) == RegisterOperationKind.READ
                            && history.first(row) == history.initial();
            if (ended && !nothing && !history.hasVersion(row)) {
                return false;
            }
            any |= history.hasVersion(row);
        }
        return any;
    }

    /// The version that a row wrote or read; the row must have one.
    public long of(int row) {
        int origin = origins.of(row);
        return origin >= 0 && history.hasVersion(origin)
                ? Math.min(history.version(row), history.version(origin))
                : history.version(row);
    }

    /// Whether one row's version is older than another's. The initial value has no version and is
    /// older than every version; of two equal versions neither is older.
    public boolean isOlder(int row, int than) {
        if (!history.hasVersion(than)) return false;
        return !history.hasVersion(row) || of(row) < of(than);
    }
}
