package io.capstan.sql.activity;

import io.capstan.sql.activity.SessionReport.Progress;
import io.capstan.sql.activity.SessionReport.State;
import io.capstan.sql.activity.SessionReport.Wait;
import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.api.TransactionStatus;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.TableLocks;
import io.capstan.sql.table.write.CommandProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one session is doing. Its own thread writes it; other threads call [#report] and
/// [#receive], and neither side ever waits for the other.
public final class SessionActivity {
    /// The rest of a longer query is not shown; PostgreSQL's `track_activity_query_size`.
    private static final int MAX_QUERY_CHARACTERS = 1023;

    /// A transaction that exports more snapshots fails with 54000.
    private static final int MAX_EXPORTS = 10_000;

    /// A call that may have to wait. `startMicros` is 0 until it is known to.
    private record Call(Wait kind, Supplier<List<LockGroup>> awaited, long startMicros) {}

    private final OpenSessionRequest request;
    private final LongSupplier unixMicros;
    private final long startMicros;
    private final CommandProgress commandProgress = new CommandProgress();
    private volatile Progress progress;
    private volatile String application = "";
    private volatile @Nullable Call call;
    private volatile List<TrackedTransaction> transactions = List.of();
    private volatile Supplier<List<TableLocks.Entry>> tableLocks = List::of;
    private volatile Supplier<List<Integer>> writtenTables = List::of;
    private volatile List<Long> exportedSnapshots = List.of();
    private volatile boolean cancelled;
    private volatile boolean terminated;
    private long idleMicros;

    public SessionActivity(OpenSessionRequest request, LongSupplier unixMicros) {
        this.request = request;
        this.unixMicros = unixMicros;
        startMicros = unixMicros.getAsLong();
        progress = new Progress(State.IDLE, "", 0, 0, startMicros);
    }

    public static SqlException termination() {
        return new SqlException(
                SqlState.ADMIN_SHUTDOWN, "terminating connection due to administrator command");
    }

    public int processId() {
        return request.processId();
    }

    public long startMicros() {
        return startMicros;
    }

    public String user() {
        return request.user();
    }

    public String database() {
        return request.database();
    }

    /// The running query as it is shown, or else the last one.
    public String query() {
        return progress.query();
    }

    /// Whether one of its open transactions has locked or written a row.
    public boolean hasLockedOrWritten() {
        return !transactions.isEmpty();
    }

    /// The session's reports show the locks of the returned transaction.
    public KvTransaction track(KvTransaction transaction) {
        return new TrackedTransaction(transaction, this);
    }

    public void follow(TableLocks locks) {
        tableLocks = locks::entries;
        writtenTables = locks::writtenOids;
    }

    public CommandProgress commandProgress() {
        return commandProgress;
    }

    public void noteExport(long snapshot) {
        if (exportedSnapshots.contains(snapshot)) return;
        if (exportedSnapshots.size() == MAX_EXPORTS)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can export at most %s snapshots",
                    MAX_EXPORTS);
        exportedSnapshots = Stream.concat(exportedSnapshots.stream(), Stream.of(snapshot)).toList();
    }

    public void forgetExports() {
        if (!exportedSnapshots.isEmpty()) exportedSnapshots = List.of();
    }

    public void setApplication(String name) {
        application = name;
    }

    /// The session works on this text from now on. Throws if it has been terminated.
    public void begin(String text) {
        if (terminated) throw termination();
        Progress before = progress;
        boolean wasActive = before.state() == State.ACTIVE;
        if (wasActive && before.query().equals(text)) return;
        if (!wasActive) cancelled = false;
        long now = unixMicros.getAsLong();
        if (!wasActive) idleMicros += now - before.stateChangeMicros();
        long transactionStart = before.transactionStartMicros();
        progress =
                new Progress(
                        State.ACTIVE,
                        shortened(text),
                        transactionStart == 0 ? now : transactionStart,
                        now,
                        now);
    }

    /// The running command has no transaction, so no index build needs to wait for its end.
    public void runWithoutTransaction() {
        Progress before = progress;
        progress =
                new Progress(
                        before.state(),
                        before.query(),
                        0,
                        before.queryStartMicros(),
                        before.stateChangeMicros());
    }

    /// How long it has waited for its client so far.
    public long idleMicros() {
        return idleMicros;
    }

    private static String shortened(String text) {
        if (text.length() <= MAX_QUERY_CHARACTERS) return text;
        boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_QUERY_CHARACTERS));
        return text.substring(0, MAX_QUERY_CHARACTERS - (splitsPair ? 1 : 0));
    }

    /// The session waits for its client from now on. `blockStartMicros` is 0 outside a block.
    public void end(TransactionStatus status, long blockStartMicros) {
        State state =
                switch (status) {
                    case IDLE -> State.IDLE;
                    case IN_BLOCK -> State.IDLE_IN_TRANSACTION;
                    case FAILED -> State.IDLE_IN_FAILED_TRANSACTION;
                };
        Progress before = progress;
        progress =
                new Progress(
                        state,
                        before.query(),
                        blockStartMicros,
                        before.queryStartMicros(),
                        unixMicros.getAsLong());
    }

    /// Shows the session as sleeping while `sleep` runs.
    public void sleeping(Runnable sleep) {
        call = new Call(Wait.SLEEP, List::of, unixMicros.getAsLong());
        try {
            sleep.run();
        } finally {
            endWait();
        }
    }

    /// Throws if another session has stopped this one or its statement. The store asks only when a
    /// call takes long, so this also tells a wait for a lock from an ordinary round trip.
    public void check() {
        if (terminated) throw termination();
        if (cancelled)
            throw new SqlException(
                    SqlState.QUERY_CANCELED, "canceling statement due to user request");
        Call running = call;
        if (running != null && running.startMicros() == 0)
            call = new Call(running.kind(), running.awaited(), unixMicros.getAsLong());
    }

    void beginWait(Wait kind, Supplier<List<LockGroup>> awaited) {
        call = new Call(kind, awaited, 0);
    }

    void endWait() {
        call = null;
    }

    void add(TrackedTransaction transaction) {
        List<TrackedTransaction> changed = new ArrayList<>(transactions);
        changed.add(transaction);
        transactions = changed;
    }

    void remove(TrackedTransaction transaction) {
        List<TrackedTransaction> changed = new ArrayList<>(transactions);
        changed.remove(transaction);
        transactions = changed;
    }

    /// For any thread. A session that waits for its client notices nothing, so whoever delivers a
    /// termination must also end that wait.
    public Signal.Result receive(Signal signal) {
        if (!signal.fromAdministrator() && !signal.sender().equals(user()))
            return Signal.Result.FORBIDDEN;
        if (signal.terminates()) terminated = true;
        else cancelled = true;
        return Signal.Result.DELIVERED;
    }

    /// For any thread.
    public SessionReport report(SessionReport.Origin origin, boolean withLocks) {
        Progress now = progress;
        Call running = call;
        if (running == null || running.startMicros() == 0)
            running =
                    new Call(now.state() == State.ACTIVE ? Wait.NOTHING : Wait.CLIENT, List::of, 0);
        List<LockGroup> locks = new ArrayList<>();
        if (withLocks) {
            for (TrackedTransaction transaction : transactions)
                locks.addAll(transaction.lockGroups());
            locks.addAll(running.awaited().get());
        }
        return new SessionReport(
                processId(),
                origin,
                user(),
                database(),
                application,
                startMicros,
                withoutPassword(now),
                running.kind(),
                running.startMicros(),
                locks,
                tableLocks.get(),
                new SessionReport.Work(
                        writtenTables.get(), commandProgress.report(), exportedSnapshots));
    }

    private static Progress withoutPassword(Progress progress) {
        return new Progress(
                progress.state(),
                PasswordMask.apply(progress.query()),
                progress.transactionStartMicros(),
                progress.queryStartMicros(),
                progress.stateChangeMicros());
    }
}
