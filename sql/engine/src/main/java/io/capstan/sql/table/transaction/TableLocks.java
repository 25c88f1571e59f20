package io.capstan.sql.table.transaction;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.TableLockMode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The locks that the transaction of a session holds on tables and views, and its waits for them.
///
/// LOCK TABLE and schema changes take them. Readers and writers [share][SharedTableLocks] those of
/// their node, and take their own only when that is refused or they meet a [fence][Fences]. Own
/// locks outlast a transaction of the store that is repeated, so a writer that has waited once
/// cannot be overtaken again.
public final class TableLocks {
    /// A lock that is held or waited for.
    public record Entry(int oid, TableLockMode mode, boolean granted) {}

    /// Whether a request waits. Only a deadlock or `lock_timeout` ends a wait.
    enum Wait {
        NEVER,
        /// For a holder of row locks or of the catalog's lock. It releases them first if it can
        /// repeat its transaction, so that it keeps nobody else waiting.
        ALONE_IF_POSSIBLE,
        AT_ONCE
    }

    /// A deadlock that comes back runs through other locks of the session.
    private static final int MAX_ATTEMPTS = 2;

    private record Request(RelationDefinition relation, TableLockMode mode) {}

    final SharedTableLocks shared;

    private final Database database;
    private final long token;
    private final UndoLog undo;
    private final Fences fences;
    private final Map<Integer, TableLockMode> held = new LinkedHashMap<>();

    private volatile List<Entry> ownEntries = List.of();
    private volatile List<Integer> writtenOids = List.of();
    private @Nullable TableLockHolder holder;
    private @Nullable Request postponed;

    private BooleanSupplier isRepeatable = () -> false;
    private boolean mayPostpone;
    private boolean heldBeforeStatement;
    private boolean deadlocked;

    /// `token` tells this session from all others.
    public TableLocks(Database database, long token, UndoLog undo) {
        this.undo = undo;
        this.database = database;
        this.token = token;
        this.shared = new SharedTableLocks(database, this::noteStrengthening);
        this.fences = new Fences(database, token);
    }

    /// Any thread may call this.
    public List<Entry> entries() {
        return Stream.concat(shared.entries().stream(), ownEntries.stream()).toList();
    }

    /// The tables whose rows the latest transaction has written or locked, for which PostgreSQL
    /// would hold a lock. Any thread may call this.
    public List<Integer> writtenOids() {
        return writtenOids;
    }

    void noteWritten(int oid) {
        List<Integer> before = writtenOids;
        List<Integer> more = new ArrayList<>(before);
        more.add(oid);
        writtenOids = more;
        undo.addLock(() -> writtenOids = before);
    }

    void beginTransaction() {
        writtenOids = List.of();
        fences.forgetRemoved();
    }

    public boolean isEmpty() {
        return holder == null;
    }

    /// The mode that combines all that was taken on the relation; null if there is no lock.
    @Nullable TableLockMode mode(int oid) {
        return held.isEmpty() ? null : held.get(oid);
    }

    Set<Integer> lockedOids() {
        return held.keySet();
    }

    Fences fences() {
        return fences;
    }

    /// `first`: the statement starts the store's transaction, so both can be repeated.
    public void beginStatement(boolean first, BooleanSupplier repeatable) {
        isRepeatable = repeatable;
        mayPostpone = first;
        heldBeforeStatement = !isEmpty();
        postponed = null;
    }

    public void endStatement() {
        mayPostpone = false;
        isRepeatable = () -> false;
    }

    boolean mayRepeatStatement() {
        return isRepeatable.getAsBoolean();
    }

    /// Whether the place of a writer's lock depends on its rows.
    boolean areInPartitions(TableDefinition table) {
        return KeyspaceNames.isDirectory(table.storage().keyspace().name())
                && database.store().replicas().allowsLocalStatements();
    }

    /// Replaces a shared lock by an own one first, without a gap: the session would wait for
    /// itself.
    void lock(RelationDefinition relation, TableLockMode mode, Wait wait) {
        database.waitLimit().requireThread();
        TableLockMode own = mode(relation.oid());
        if (own == null || own.and(mode) != own) noteStrengthening(relation.oid());
        TableLockMode sharedMode = shared.mode(relation.oid());
        if (sharedMode != null && sharedMode != TableLockMode.ACCESS_SHARE) {
            lockOwn(relation, sharedMode, Wait.AT_ONCE);
            shared.releaseAllButReadersKey(relation.oid());
        }
        if (mode == TableLockMode.ACCESS_EXCLUSIVE && shared.mode(relation.oid()) != null)
            takeOverReadersKey(relation);
        lockOwn(relation, mode, wait);
    }

    /// Turns the session's own lock on a table of the central shard into EXCLUSIVE, if that is
    /// free.
    boolean tryExclusive(TableDefinition table) {
        int oid = table.oid();
        TableLockMode before = Objects.requireNonNull(held.get(oid));
        TableLockMode wanted = before.and(TableLockMode.EXCLUSIVE);
        if (wanted == before) return true;
        noteStrengthening(oid);
        if (!Objects.requireNonNull(holder).tryExclusive(oid, before)) return false;
        fences.strengthen(oid, wanted);
        held.put(oid, wanted);
        publish(null);
        return true;
    }

    /// Call it before the shared or own lock gets stronger. A request that fails can leave some
    /// keys locked, too.
    private void noteStrengthening(int oid) {
        TableLockMode own = mode(oid);
        TableLockMode ofNode = shared.mode(oid);
        TableLockMode before = own == null ? ofNode : ofNode == null ? own : own.and(ofNode);
        undo.addLock(() -> weaken(oid, before));
    }

    /// Returns to an earlier mode, or to none. An own lock that has replaced a shared one stays in
    /// its place.
    private void weaken(int oid, @Nullable TableLockMode earlier) {
        shared.weaken(oid, earlier);
        TableLockHolder own = holder;
        if (own == null) return;
        TableLockMode before = held.get(oid);
        TableLockMode rest =
                before == null || earlier == null || shared.mode(oid) == earlier
                        ? null
                        : before.and(earlier) == before ? earlier : before;
        if (rest == null) held.remove(oid);
        else held.put(oid, rest);
        try {
            fences.weaken(oid, rest, own);
            own.weaken(oid, rest);
        } finally {
            publish(null);
            if (held.isEmpty()) releaseAll();
        }
    }

    /// Waits for whoever is changing the table's partitions, and keeps no lock.
    void awaitPartitionChanges(TableDefinition table) {
        TableLockMode mode = TableLockMode.SHARE_UPDATE_EXCLUSIVE;
        TableLockMode own = mode(table.oid());
        if (own != null && own.conflictsWith(mode)) return;
        var waiter = new TableLockHolder(database, token);
        publish(new Entry(table.oid(), mode, false));
        try {
            if (!waiter.awaitMaintenance(table.oid())) throw refusal(table, Wait.AT_ONCE, false);
        } finally {
            waiter.release();
            publish(null);
        }
    }

    /// Stronger modes lack that key. Whoever waits for it must not get it before this session.
    private void takeOverReadersKey(RelationDefinition relation) {
        TableLockMode mode = TableLockMode.ACCESS_SHARE;
        if (!held.containsKey(relation.oid())) lockOwn(relation, mode, Wait.AT_ONCE);
        else if (!acquire(
                placesOf(relation, mode, Wait.AT_ONCE), relation.oid(), mode, Wait.AT_ONCE))
            throw refusal(relation, Wait.AT_ONCE, false);
        shared.release(relation.oid());
    }

    /// To wait alone, a first statement fails with a conflict, and [waits][#prepareRepetition] once
    /// it has released its other locks.
    private void lockOwn(RelationDefinition relation, TableLockMode mode, Wait wait) {
        TableLockMode before = held.get(relation.oid());
        TableLockMode wanted = before == null ? mode : before.and(mode);
        if (wanted == before) return;
        boolean postpones = wait == Wait.ALONE_IF_POSSIBLE && mayPostpone && mayRepeatStatement();
        publish(new Entry(relation.oid(), mode, false));
        try {
            if (acquire(
                    placesOf(relation, wanted, wait),
                    relation.oid(),
                    wanted,
                    postpones ? Wait.NEVER : wait)) {
                fences.strengthen(relation.oid(), wanted);
                held.put(relation.oid(), wanted);
                database.noteLock();
                return;
            }
        } finally {
            publish(null);
        }
        if (postpones) postponed = new Request(relation, mode);
        throw refusal(relation, wait, postpones);
    }

    private List<LockPlace> placesOf(RelationDefinition relation, TableLockMode mode, Wait wait) {
        LockPlace central = LockPlace.ofFirstShard(database.keyspace());
        if (!(relation instanceof TableDefinition table)
                || !table.storage().isRegional()
                || !database.hasLocalStatements()) return List.of(central);
        var regional = new RegionalLocks(database);
        if (mode.conflictsWith(TableLockMode.SHARE_UPDATE_EXCLUSIVE))
            regional.awaitShards(table, wait != Wait.NEVER);
        LockPlace own =
                mode.excludesWriters()
                        ? regional.everywhere(table)
                        : shared.placeOr(table.oid(), central);
        return own.equals(central) ? List.of(central) : List.of(own, central);
    }

    /// A request takes several keys, and can deadlock with a holder that asks for a stronger mode.
    /// If it is the session's only one, it starts again and nobody notices.
    private boolean acquire(List<LockPlace> where, int oid, TableLockMode mode, Wait wait) {
        for (int attempt = 1; ; attempt++) {
            if (holder == null) holder = new TableLockHolder(database, token);
            try {
                for (LockPlace place : where)
                    if (!holder.lock(place, oid, held.get(oid), mode, wait != Wait.NEVER))
                        return false;
                return true;
            } catch (KvException failure) {
                if (failure.kind() != KvException.Kind.DEADLOCK) throw failure;
                if (!held.isEmpty() || attempt == MAX_ATTEMPTS) {
                    deadlocked = true;
                    throw failure;
                }
                releaseAll();
            }
        }
    }

    private static RuntimeException refusal(
            RelationDefinition relation, Wait wait, boolean postponedIt) {
        if (wait == Wait.NEVER)
            return SqlErrors.of(
                    SqlState.LOCK_NOT_AVAILABLE,
                    "could not obtain lock on relation \"%s\"",
                    relation.name());
        if (!postponedIt)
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
        Invariant.check(
                fences.isEmpty() || held.keySet().containsAll(fences.fencedOids()),
                "a fence has outlasted its lock");
        fences.verifySeparately();
    }

    public boolean hasPostponedRequest() {
        return postponed != null;
    }

    /// Called when a first statement has failed and its transaction of the store is rolled back.
    /// Returns false if the statement cannot be repeated, because earlier locks are lost.
    public boolean prepareRepetition(KvException failure) {
        boolean unreliable = deadlocked || fences.foundLoss();
        if (unreliable && heldBeforeStatement) return false;
        Request request = postponed;
        boolean isInTheWay = !fences.isEmpty() || failure.kind() == KvException.Kind.DEADLOCK;
        if (unreliable || (!heldBeforeStatement && isInTheWay)) releaseAll();
        postponed = null;
        if (request != null) lockPostponed(request);
        return true;
    }

    /// A waiting writer is in the way of a holder of SHARE that asks for more. It yields, and meets
    /// the lock again in its next attempt.
    private void lockPostponed(Request request) {
        try {
            lock(request.relation(), request.mode(), Wait.AT_ONCE);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.DEADLOCK
                    || heldBeforeStatement
                    || request.mode() != TableLockMode.ROW_EXCLUSIVE) throw failure;
            releaseAll();
        }
    }

    /// Call this only after the store's transaction has ended, which may have locked version rows.
    public void releaseAll() {
        TableLockHolder releasing = holder;
        if (releasing == null) return;
        holder = null;
        held.clear();

        deadlocked = false;
        try {
            fences.removeAll(releasing);
        } finally {
            releasing.release();
            publish(null);
        }
    }

    private void publish(@Nullable Entry awaited) {
        List<Entry> all = new ArrayList<>(held.size() + 1);
        held.forEach((oid, mode) -> all.add(new Entry(oid, mode, true)));
        if (awaited != null) all.add(awaited);
        ownEntries = all;
    }
}
