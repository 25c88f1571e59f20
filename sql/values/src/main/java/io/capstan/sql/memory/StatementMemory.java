package io.capstan.sql.memory;

import io.capstan.core.Invariant;
import org.jspecify.annotations.Nullable;

/// What one attempt of a statement holds of its node's memory. Every method that charges fails with
/// 53200 if the node has no room.
public final class StatementMemory {
    /// Less is not worth counting, so a session can always fetch, close and roll back.
    public static final long NEGLIGIBLE_BYTES = 16 << 10;

    private final SessionMemory session;
    private long chargedBytes;
    private long peakBytes = NEGLIGIBLE_BYTES;
    private boolean ended;
    private @Nullable BlockFile file;
    private @Nullable LoadedValues loaded;

    StatementMemory(SessionMemory session) {
        this.session = session;
    }

    /// Charges bytes, or releases them if the number is negative.
    public void adjust(long bytes) {
        if (ended) return;
        session.adjust(bytes);
        chargedBytes += bytes;
    }

    /// Charges for something that the next of its kind replaces, such as a page of a scan or the
    /// values of one row. The largest stays charged until the statement ends.
    public void chargePeak(long bytes) {
        if (bytes <= peakBytes) return;
        adjust(bytes - peakBytes);
        peakBytes = bytes;
    }

    /// Charges for the writes, locks and reads that the transaction has buffered since the last
    /// call.
    public void chargeTransaction() {
        session.chargeTransaction();
    }

    /// What the statement could still get, unless another takes it first.
    public long freeBytes() {
        return session.freeBytes();
    }

    public LoadedValues loadedValues() {
        if (loaded == null) loaded = new LoadedValues(this);
        return loaded;
    }

    public boolean canSpill() {
        return !ended && session.files().isPresent();
    }

    /// The statement's temporary file, which exists from the first call on. See [#canSpill].
    public BlockFile file() {
        Invariant.check(canSpill(), "the statement has no temporary file");
        if (file == null) file = new BlockFile(session.files().orElseThrow().create());
        return file;
    }

    /// Memory with a file of its own, for what outlasts the statement. Its owner must [#close] it.
    public StatementMemory outlasting() {
        return new StatementMemory(session);
    }

    public void close() {
        if (!ended) session.adjust(-end());
    }

    /// Removes the temporary file, and returns what was charged.
    long end() {
        if (file != null) file.close();
        ended = true;
        loaded = null;
        return chargedBytes;
    }
}
