package io.capstan.sql.table.transaction;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.TableLockMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The locks that the transaction of a session holds on tables and views, and its waits for them.
///
/// LOCK TABLE and schema changes take them. Writers take one only after they have met a
/// [fence][Fences]. The locks outlast a transaction of the store that is repeated, so a writer that
/// has waited once cannot be overtaken again.
public final class TableLocks {
    /// A lock that is held or waited for.
    public record Entry(int oid, TableLockMode mode, boolean granted) {}

    /// How long a request waits, if `lock_timeout` does not end it earlier.
    ///
    /// The store cannot see a cycle that runs through both transactions of a session. So one that
    /// holds row locks or the catalog's lock gives up after some time, with 40001.
    enum Wait {
        NEVER(0),
        /// For a writer, which is easy to repeat.
        SHORT(2),
        /// For LOCK TABLE and schema changes.
        LONG(10),
        UNLIMITED(0);

        private final long seconds;

        Wait(long seconds) {
            this.seconds = seconds;
        }
    }

    private record Request(RelationDefinition relation, TableLockMode mode) {}

    private final Database database;
    private final long token;
    private final Fences fences;
    private final Map<Integer, TableLockMode> held = new LinkedHashMap<>();
    private volatile List<Entry> entries = List.of();
    private volatile List<Integer> writtenOids = List.of();
    private @Nullable TableLockHolder holder;
    private @Nullable Request postponed;
    private boolean mayPostpone;
    private boolean heldBeforeStatement;
    private boolean lost;

    /// `token` tells this session from all others.
    public TableLocks(Database database, long token) {
        this.database = database;
        this.token = token;
        this.fences = new Fences(database, token);
    }

    /// Any thread may call this.
    public List<Entry> entries() {
        return entries;
    }

    /// The tables whose rows the latest transaction has written or locked, for which PostgreSQL
    /// would hold a lock. Any thread may call this.
    public List<Integer> writtenOids() {
        return writtenOids;
    }

    void noteWritten(int oid) {
        List<Integer> more = new ArrayList<>(writtenOids);
        more.add(oid);
        writtenOids = more;
    }

    void forgetWritten() {
        writtenOids = List.of();
    }

    public boolean isEmpty() {
        return holder == null;
    }

    /// The mode that combines all that was taken on the relation; null if there is no lock.
    @Nullable TableLockMode mode(int oid) {
        return held.get(oid);
    }

    Fences fences() {
        return fences;
    }

    /// `first`: the statement starts the store's transaction, so both can be repeated.
    public void beginStatement(boolean first) {
        mayPostpone = first;
        heldBeforeStatement = !isEmpty();
        postponed = null;
    }

    public void endStatement() {
        mayPostpone = false;
    }

    /// Where a first statement could wait only for a limited time, it fails with a conflict
    /// instead, and [waits][#prepareRepetition] once it has released its other locks.
    void lock(RelationDefinition relation, TableLockMode mode, Wait wait) {
        TableLockMode before = held.get(relation.oid());
        TableLockMode wanted = before == null ? mode : before.and(mode);
        if (wanted == before) return;
        boolean postpones = wait.seconds > 0 && mayPostpone;
        publish(new Entry(relation.oid(), mode, false));
        try {
            if (acquire(relation.oid(), wanted, postpones ? Wait.NEVER : wait)) {
                fences.strengthen(relation.oid(), wanted);
                held.put(relation.oid(), wanted);
                return;
            }
        } finally {
            publish(null);
        }
        if (postpones) postponed = new Request(relation, mode);
        throw refusal(relation, wait, postpones);
    }

    /// A request takes several keys, and can deadlock with a holder that asks for a stronger mode.
    /// If it is the session's only one, it starts again and nobody notices.
    private boolean acquire(int oid, TableLockMode mode, Wait wait) {
        while (true) {
            if (holder == null) holder = new TableLockHolder(database, token);
            try {
                return holder.lock(
                        oid, held.get(oid), mode, wait != Wait.NEVER, timeoutMillis(wait));
            } catch (KvException failure) {
                if (failure.kind() != KvException.Kind.DEADLOCK) throw failure;
                lost = true;
                if (!held.isEmpty()) throw failure;
                releaseAll();
            }
        }
    }

    private long timeoutMillis(Wait wait) {
        return endsBeforeLockTimeout(wait)
                ? wait.seconds * 1000
                : database.waitLimit().lockTimeoutMillis();
    }

    private boolean endsBeforeLockTimeout(Wait wait) {
        long lockTimeoutMillis = database.waitLimit().lockTimeoutMillis();
        return wait.seconds > 0
                && (lockTimeoutMillis == 0 || lockTimeoutMillis > wait.seconds * 1000);
    }

    private RuntimeException refusal(RelationDefinition relation, Wait wait, boolean postponedIt) {
        if (wait == Wait.NEVER)
            return SqlErrors.of(
                    SqlState.LOCK_NOT_AVAILABLE,
                    "could not obtain lock on relation \"%s\"",
                    relation.name());
        if (!postponedIt && !endsBeforeLockTimeout(wait))
            return SqlErrors.of(
                    SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
        return new KvException(
                KvException.Kind.SERIALIZATION,
                SqlErrors.format(
                        "could not serialize access: another transaction has locked relation"
                                + " \"%s\", and may be waiting for the locks of this one",
                        relation.name()));
    }

    /// Makes a lock of LOCK TABLE hold against writers, and the commit fail if it was lost.
    void enforce(RelationDefinition relation, TableLockMode mode) {
        fences.addDefinition(relation, mode);
        TableLockMode combined = Objects.requireNonNull(held.get(relation.oid()));
        if (relation instanceof TableDefinition table
                && TableVersionRow.existsFor(table)
                && combined.excludesWriters()) fences.set(TableVersionRow.of(table), combined);
    }

    /// Called before every commit, also of a transaction that has only read.
    public void verify() {
        fences.verifySeparately();
    }

    public boolean hasPostponedRequest() {
        return postponed != null;
    }

    /// Called when a first statement has failed and its transaction of the store is rolled back.
    /// Returns false if the statement cannot be repeated, because earlier locks are lost.
    public boolean prepareRepetition() {
        boolean unreliable = lost || fences.foundLoss();
        if (unreliable && heldBeforeStatement) return false;
        Request request = postponed;
        if (unreliable || (!heldBeforeStatement && !fences.isEmpty())) releaseAll();
        postponed = null;
        if (request != null) lock(request.relation(), request.mode(), Wait.UNLIMITED);
        return true;
    }

    /// Call this only after the store's transaction has ended, which may have locked version rows.
    public void releaseAll() {
        TableLockHolder releasing = holder;
        if (releasing == null) return;
        holder = null;
        held.clear();
        lost = false;
        try {
            fences.removeAll(releasing);
        } finally {
            releasing.release();
            publish(null);
        }
    }

    private void publish(@Nullable Entry awaited) {
        List<Entry> all = new ArrayList<>();
        held.forEach((oid, mode) -> all.add(new Entry(oid, mode, true)));
        if (awaited != null) all.add(awaited);
        entries = List.copyOf(all);
    }
}
