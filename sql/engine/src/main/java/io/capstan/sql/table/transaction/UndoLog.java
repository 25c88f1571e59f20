package io.capstan.sql.table.transaction;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.KvException;
import java.util.ArrayList;
import java.util.List;

/// What a session has to undo if it goes back to an earlier moment. Whoever changes something adds
/// the action that reverses it, and the newest actions run first.
///
/// | what was added | a repeated statement | a rollback to a savepoint | a whole rollback |
/// | --- | --- | --- | --- |
/// | a [change][#addChange] of the transaction | undoes it | undoes it | undoes it |
/// | a [lock][#addLock] of the transaction | keeps it, so that it waits only once | undoes it | releases all locks at once |
/// | an [effect on the session][#addSessionEffect] | undoes it | keeps it | keeps it |
///
/// For example, `SAVEPOINT s; SELECT pg_advisory_lock(1), pg_advisory_xact_lock(2); NOTIFY c` adds
/// one of each. `ROLLBACK TO s` drops the notification and releases lock 2.
///
/// Invariant: a change or lock is logged once, and counts towards the limit on its like, such as
/// that on notifications. So the log has a limit too.
public final class UndoLog {
    private static final int MAX_SESSION_EFFECTS = 10_000;

    private enum Kind {
        CHANGE,
        LOCK,
        SESSION_EFFECT
    }

    private record Entry(long mark, Kind kind, Runnable action) {}

    private final List<Entry> entries = new ArrayList<>();
    private long mark;
    private int sessionEffects;

    /// Separates the entries so far from later ones. Marks ascend, also over transactions.
    public long newMark() {
        return ++mark;
    }

    public long lastMark() {
        return mark;
    }

    public void addChange(Runnable undo) {
        entries.add(new Entry(mark, Kind.CHANGE, undo));
    }

    /// The action must also work if the lock has been released in another way.
    public void addLock(Runnable release) {
        entries.add(new Entry(mark, Kind.LOCK, release));
    }

    public void addSessionEffect(Runnable undo) {
        entries.add(new Entry(mark, Kind.SESSION_EFFECT, undo));
        sessionEffects++;
    }

    /// The statement must then give up its repetition.
    public boolean hasManySessionEffects() {
        return sessionEffects >= MAX_SESSION_EFFECTS;
    }

    /// For a statement that runs again.
    public void undoAttempt(long since) {
        undo(since, Kind.SESSION_EFFECT);
    }

    /// For a rollback to a savepoint.
    public void undoWithLocks(long since) {
        undo(since, Kind.LOCK);
    }

    public void undoChanges(long since) {
        undo(since, Kind.CHANGE);
    }

    /// Undoes the changes and one further kind.
    private void undo(long since, Kind further) {
        Invariant.check(since <= mark, "a mark of another log");
        for (int i = entries.size() - 1; i >= 0 && entries.get(i).mark >= since; i--) {
            Kind kind = entries.get(i).kind;
            if (kind != Kind.CHANGE && kind != further) continue;
            if (kind == Kind.LOCK) runIfPossible(remove(i));
            else remove(i).run();
        }
    }

    private Runnable remove(int position) {
        Entry entry = entries.remove(position);
        if (entry.kind == Kind.SESSION_EFFECT) sessionEffects--;
        return entry.action;
    }

    /// A lock that cannot be released now ends with its transaction, which may have happened
    /// already.
    private static void runIfPossible(Runnable release) {
        try {
            release.run();
        } catch (KvException | SqlException _) {
            // The other locks must still be released.
        }
    }

    /// The statements so far will not be repeated.
    public void keepSessionEffects() {
        for (int i = entries.size() - 1; sessionEffects > 0; i--)
            if (entries.get(i).kind == Kind.SESSION_EFFECT) {
                var _ = remove(i);
            }
    }

    /// The transaction has ended.
    public void clear() {
        entries.clear();
        sessionEffects = 0;
    }
}
