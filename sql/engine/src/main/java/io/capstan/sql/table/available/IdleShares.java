package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.cell.Regrant;
import io.capstan.sql.cell.Shares;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds the units of some bounded counters of one table that no owner can spend, and grants them
/// anew: the shares of replicas that have left, and the reservations of commits that have failed. A
/// **recount** also takes frozen ones.
///
/// Invariant: a reservation is taken only after all replicas of the batch log have shown that its
/// commit never takes effect.
final class IdleShares {
    private final Database database;
    private final KvOwners.Members members;
    private final Predicate<Bytes> mayTake;
    private final Map<BoundedRow, Shares> earlier;
    private final boolean haveCommitsEnded;

    /// It waits for open commits. `rows`, at least one, have what was just read of them.
    IdleShares(Database database, Map<BoundedRow, Shares> rows, boolean recounts) {
        this.database = database;
        earlier = rows;
        BoundedRow any = rows.keySet().iterator().next();
        members = any.owners().newest();
        mayTake = account -> recounts || !Shares.isFrozen(account, members);
        // A lost replica may have granted a reservation of which no trace is left.
        boolean thaws =
                recounts && rows.values().stream().anyMatch(shares -> shares.hasFrozen(members));
        List<BoundedRow> open = new ArrayList<>(rows.keySet());
        open.removeIf(row -> !hasOpenReservation(row, earlierOf(row)));
        haveCommitsEnded =
                AllReplicas.awaitCommits(
                        database,
                        any.store(),
                        () -> {
                            while (!thaws
                                    && !open.isEmpty()
                                    && !hasOpenReservation(
                                            open.getLast(), open.getLast().readEverywhere()))
                                open.removeLast();
                            return thaws || !open.isEmpty();
                        });
    }

    private Shares earlierOf(BoundedRow row) {
        return Objects.requireNonNull(earlier.get(row));
    }

    private boolean hasOpenReservation(BoundedRow row, Shares now) {
        var trial = new Regrant(now, members.of(row.storedKey()));
        trial.collectReservations(earlierOf(row), mayTake);
        return !trial.isEmpty();
    }

    /// The caller holds the row's lock, and ends with [#requireSameMembers].
    Regrant collect(BoundedRow row) {
        Shares now = row.readEverywhere();
        var regrant = new Regrant(now, members.of(row.storedKey()));
        regrant.collectShares(mayTake);
        if (haveCommitsEnded) regrant.collectReservations(earlierOf(row), mayTake);
        return regrant;
    }

    /// Otherwise a new owner would count as one that has left, or a lost sale as abandoned.
    void requireSameMembers() {
        if (!earlier.keySet().iterator().next().owners().newest().equals(members))
            throw BoundedRow.overtaken();
    }

    /// In a transaction of its own, which fails if a row is locked. Returns how many counters it
    /// has changed.
    int regrant() {
        List<BoundedRow> rows =
                earlier.keySet().stream().filter(row -> !collect(row).isEmpty()).toList();
        if (rows.isEmpty()) return 0;
        KvTransaction separate =
                database.begin(Isolation.READ_COMMITTED, false, null, database.waitLimit());
        KvCells store = database.store().cells(database.keyspace(), database.waitLimit());
        try {
            store.useOverlappingQuorums();
            separate.locks().requireLocksOfAbsentKeys();
            for (BoundedRow row : rows)
                separate.lockNoWait(
                        database.keyspace(),
                        StorageKeys.orderedRow(row.key()),
                        KvTransaction.LockMode.EXCLUSIVE);
            return commit(rows, separate, store);
        } catch (KvException failure) {
            // The caller's own transaction has neither waited for a lock nor committed.
            if (failure.kind() == KvException.Kind.UNKNOWN_COMMIT
                    || failure.kind() == KvException.Kind.LOCK_NOT_AVAILABLE
                    || failure.isConflict()) throw BoundedRow.overtaken();
            throw failure;
        } finally {
            store.forgetSuspended();
            separate.rollback();
        }
    }

    private int commit(List<BoundedRow> rows, KvTransaction separate, KvCells store) {
        TableDefinition table = rows.getFirst().table();
        var basis = CommitBasis.read(database, separate, List.of(table.oid()));
        if (!basis.catalog().entry(table.oid()).equals(Optional.of(table)))
            throw SchemaChange.conflict();
        store.completeCommits(rows.getFirst().keyspace(), _ -> true);
        List<KvCells.RowWrite> writes = new ArrayList<>();
        for (BoundedRow row : rows) {
            Regrant regrant = collect(row);
            if (!regrant.isEmpty() && regrant.missingFor(BigInteger.ZERO).signum() == 0)
                writes.add(row.write(regrant.cells(BigInteger.ZERO, Bytes.EMPTY), Bytes.EMPTY));
        }
        requireSameMembers();
        basis.expect(separate);
        if (!writes.isEmpty())
            store.writeWith(writes, database.reads(), separate, separate::commit);
        return writes.size();
    }
}
