package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.Regrant;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.cell.Shares;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.table.transaction.Database;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What one commit does to the shares of bounded counters. It reserves each decrement at an owner
/// before it is decided, and adds the bookings to its rows.
final class ShareCommit {
    /// An assignment or deletion, and the units by which it changes the counter.
    private record Recount(Regrant regrant, BigInteger change) {}

    private record Counter(Bytes key, int column) {}

    /// A decrement for which the shares within reach were too small.
    static final class Shortage extends RuntimeException {
        private final transient BoundedRow row;
        private final BigInteger units;

        private Shortage(BoundedRow row, BigInteger units) {
            super(null, null, false, false);
            this.row = row;
            this.units = units;
        }
    }

    private final Database database;
    private final KvCells store;
    private final Map<Counter, Recount> recounts = new LinkedHashMap<>();

    /// The writes that take back the reservations so far.
    private final List<KvCells.RowWrite> releases = new ArrayList<>();

    ShareCommit(Database database, KvCells store) {
        this.database = database;
        this.store = store;
    }

    private static boolean removes(RowEdit edit) {
        return RowCells.marker(edit.seen()) != null
                && (edit.row() == null || edit.inserted() != null);
    }

    /// Call it first, for each table: it may end the commits that have begun.
    void prepareRecounts(RowCells format, List<RowEdit> edits) {
        Map<BoundedRow, Shares> rows = new LinkedHashMap<>();
        Map<BoundedRow, BigInteger> changes = new LinkedHashMap<>();
        for (RowEdit edit : edits)
            for (CounterBound bound : format.constraints().bounds()) {
                if (!removes(edit) && !format.constraints().assigns(edit, bound)) continue;
                var row = new BoundedRow(store, format.table(), edit.key(), bound);
                Shares now =
                        AllReplicas.need(
                                "assigning or deleting a bounded counter",
                                format.table(),
                                row::readEverywhere);
                BigInteger seen = new Shares(bound, edit.seen()).supply();
                rows.put(row, now);
                changes.put(
                        row,
                        removes(edit)
                                ? seen.max(now.supply()).negate()
                                : bound.supplyIn(format.table(), Objects.requireNonNull(edit.row()))
                                        .subtract(seen));
            }
        if (rows.isEmpty()) return;
        var idle = new IdleShares(database, rows, true);
        changes.forEach((row, change) ->
                recounts.put(counterOf(row), new Recount(idle.collect(row), change)));
        idle.requireSameMembers();
    }

    private static Counter counterOf(BoundedRow row) {
        return new Counter(row.key(), row.bound().number());
    }

    /// Throws [Shortage].
    KvCells.RowWrite book(AvailableWrites.Change change) {
        var booking = new Booking(change);
        for (CounterBound bound : change.format().constraints().bounds())
            booking.add(new BoundedRow(store, change.format().table(), change.edit().key(), bound));
        return change.write().afterEntries(booking.cells, booking.reservation);
    }

    /// All counters of a row book at the same owner, because they share the name of their totals.
    private final class Booking {
        private final RowEdit edit;
        private final Cells written;
        private Cells cells = Cells.NONE;
        private Bytes reservation = Bytes.EMPTY;
        private KvOwners.@Nullable Answer home;

        Booking(AvailableWrites.Change change) {
            edit = change.edit();
            written = change.write().cells();
        }

        void add(BoundedRow row) {
            var seen = new Shares(row.bound(), edit.seen());
            Recount recount = recounts.get(counterOf(row));
            BigInteger increment = row.bound().incrementIn(written);
            if (recount != null) {
                reserve(row, seen, recount.regrant.missingFor(recount.change));
                if (!removes(edit))
                    cells = cells.merge(recount.regrant.cells(recount.change, reservation));
            } else if (increment.signum() != 0) {
                reserve(row, seen, increment.negate());
                cells =
                        cells.merge(
                                Cells.of(
                                        increment.signum() > 0
                                                ? seen.added(increment)
                                                : seen.sold(increment.negate())));
            }
            if (edit.inserted() != null && edit.row() != null)
                cells =
                        cells.merge(
                                Regrant.ofNewRow(
                                        row.bound(),
                                        written,
                                        row.owners().recent().of(row.storedKey())));
        }

        /// Without any units it only chooses the owner.
        private void reserve(BoundedRow row, Shares seen, BigInteger units) {
            if (home == null) {
                home = row.owners().read(row.storedKey());
                reservation = Shares.reservationOf(home.owner().account(), row.owners().recent());
            }
            if (units.signum() <= 0) return;
            if (!row.reserve(units, home, reservation, seen.insertedAt()))
                throw new Shortage(row, units);
            releases.add(row.write(Cells.of(seen.sold(units), seen.added(units)), reservation));
        }
    }

    /// For a commit that surely has no effect. It sells what it has reserved and adds it again,
    /// under the commit's own deadline. What fails is left to [IdleShares].
    void release() {
        try {
            for (KvCells.RowWrite release : releases) {
                store.forgetSuspended();
                store.write(List.of(release), database.reads());
            }
        } catch (KvException _) {
            // The commit's own failure is the one to report.
        } finally {
            releases.forEach(release -> store.noteWritten(release.keyspace()));
            releases.clear();
            store.forgetSuspended();
        }
    }

    /// Returns if another attempt may succeed, and otherwise says why none can.
    void overcome(Shortage shortage, List<AvailableWrites.Change> changes) {
        BoundedRow row = shortage.row;
        boolean isRecount = recounts.containsKey(counterOf(row));
        Shares shares = row.readToTellShortage();
        if (shares.insertedAt() == 0) throw BoundedRow.overtaken();
        if (shares.supply().compareTo(shortage.units) < 0)
            throw isRecount ? BoundedRow.overtaken() : soldOut(row);
        KvOwners.Members members = row.owners().newest();
        List<Bytes> owners =
                members.of(row.storedKey()).stream().map(KvOwners.Owner::account).toList();
        if (isRecount || sum(shares, owners::contains).compareTo(shortage.units) >= 0) return;
        if (sum(shares, account -> !Shares.isFrozen(account, members)).compareTo(shortage.units)
                < 0) throw TableShares.frozen(database.cachedCatalog(), row);
        var _ = new IdleShares(database, decrementedFrom(row, changes), false).regrant();
    }

    /// This counter and the later ones of its column. A failed attempt of the same transaction has
    /// left reservations in all, and one wait frees them together.
    private Map<BoundedRow, Shares> decrementedFrom(
            BoundedRow first, List<AvailableWrites.Change> changes) {
        Map<BoundedRow, Shares> rows = new LinkedHashMap<>();
        changes.stream()
                .dropWhile(change -> !change.edit().key().equals(first.key()))
                .filter(change ->
                        change.format().table().oid() == first.table().oid()
                                && first.bound().incrementIn(change.write().cells()).signum() < 0)
                .limit(TableShares.MAX_REGRANTS)
                .map(change ->
                        new BoundedRow(store, first.table(), change.edit().key(), first.bound()))
                .forEach(row -> rows.put(row, row.readToTellShortage()));
        return rows;
    }

    private static BigInteger sum(Shares shares, Predicate<Bytes> accounts) {
        return shares.accounts().stream()
                .filter(accounts)
                .map(shares::balance)
                .reduce(BigInteger.ZERO, BigInteger::add);
    }

    private SqlException soldOut(BoundedRow row) {
        return ConstrainedCommit.violation(
                        SqlState.CHECK_VIOLATION,
                        "new row for relation \"%s\" violates check constraint \"%s\"",
                        database,
                        row.table(),
                        row.bound().check().name())
                .withDetail("Concurrent transactions have taken the rest.");
    }
}
