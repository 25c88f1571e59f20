package io.capstan.sql.memory;

import java.util.Optional;
import java.util.function.LongSupplier;

/// What one session holds of its node's memory: that of its running statement, of its transaction,
/// and of what it keeps between statements.
///
/// Nothing has to be released piece by piece. A statement's memory ends as a whole, and the other
/// two amounts are counted anew after each statement. So no failure can leave a charge behind.
public final class SessionMemory {
    /// A session has this much without asking its node, and asks in steps of this size. So short
    /// statements share no counter, and an idle session counts as nothing.
    private static final long STEP_BYTES = 64 << 10;

    private final LongSupplier transactionSize;
    private SqlMemory node;
    private StatementMemory statement;
    private long transactionBytes;
    private long keptBytes;
    private long usedBytes;
    private long takenBytes;
    private long takenFromReserveBytes;

    /// `transactionSize` gives the bytes that the open transaction has buffered.
    public SessionMemory(SqlMemory node, LongSupplier transactionSize) {
        this.node = node;
        this.transactionSize = transactionSize;
        statement = new StatementMemory(this);
    }

    public StatementMemory statement() {
        return statement;
    }

    /// Releases all that the statement has charged. Later charges belong to the next one.
    public void endStatement() {
        usedBytes -= statement.end();
        statement = new StatementMemory(this);
    }

    /// Starts a statement inside the running one, and returns the memory of that.
    public StatementMemory beginNested() {
        StatementMemory enclosing = statement;
        statement = new StatementMemory(this);
        return enclosing;
    }

    public void endNested(StatementMemory enclosing) {
        usedBytes -= statement.end();
        statement = enclosing;
    }

    /// Charges for something that the session is about to keep, or fails with 53200.
    public void keep(long bytes) {
        adjust(bytes);
        keptBytes += bytes;
    }

    /// States what the session keeps now. That exists already, so the limit cannot refuse it.
    public void recount(long nowKeptBytes) {
        long nowTransactionBytes = transactionSize.getAsLong();
        usedBytes += nowKeptBytes - keptBytes + nowTransactionBytes - transactionBytes;
        keptBytes = nowKeptBytes;
        transactionBytes = nowTransactionBytes;
        setTaken(stepsFor(usedBytes));
    }

    /// Returns everything to the node. Later calls concern the node no longer.
    public void close() {
        endStatement();
        setTaken(0);
        node = SqlMemory.UNLIMITED;
    }

    void chargeTransaction() {
        long nowBytes = transactionSize.getAsLong();
        adjust(nowBytes - transactionBytes);
        transactionBytes = nowBytes;
    }

    Optional<TemporaryFiles> files() {
        return node.files();
    }

    long freeBytes() {
        return STEP_BYTES + takenBytes - usedBytes + node.budget().freeBytes();
    }

    /// Whether the session cannot get so much now, but could if the others held nothing.
    public boolean lacksForNow(long bytes) {
        return bytes > freeBytes() && usedBytes + bytes <= node.budget().reserveStartBytes();
    }

    /// Whether three quarters of the node's memory for sessions are free. Caches grow only then, so
    /// that idle sessions leave room for statements.
    public boolean hasAmpleRoom() {
        return node.budget().usedBytes() <= node.budget().limitBytes() / 4;
    }

    /// Charges bytes, or releases them if the number is negative. A refusal changes nothing.
    void adjust(long bytes) {
        long neededBytes = stepsFor(usedBytes + bytes);
        if (bytes > 0 && neededBytes > takenBytes) take(neededBytes - takenBytes);
        else if (neededBytes + STEP_BYTES < takenBytes) setTaken(neededBytes + STEP_BYTES);
        usedBytes += bytes;
    }

    private static long stepsFor(long bytes) {
        return Math.max(0, bytes - 1) / STEP_BYTES * STEP_BYTES;
    }

    private void take(long bytes) {
        if (!node.budget().tryTake(bytes)) {
            if (!node.budget().tryTakeFromReserve(bytes, takenFromReserveBytes))
                throw node.refusal(takenBytes + bytes);
            takenFromReserveBytes += bytes;
        }
        takenBytes += bytes;
    }

    private void setTaken(long bytes) {
        if (bytes == takenBytes) return;
        node.budget().add(bytes - takenBytes);
        takenFromReserveBytes =
                Math.max(0, takenFromReserveBytes - Math.max(0, takenBytes - bytes));
        takenBytes = bytes;
    }
}
