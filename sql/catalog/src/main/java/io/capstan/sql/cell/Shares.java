package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Amounts;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Debit;
import io.capstan.sql.store.KvOwners;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Who may spend what of one bounded counter, as the cells of its row say. It is bookkeeping by
/// double entry, in units.
///
/// Each replica has an account, its **share**. It has one more, a **reservation**, for each number
/// of replicas that the cluster had lost so far. Every cell is a sum that only one writer raises:
///
/// | cells | written by | move units |
/// | --- | --- | --- |
/// | debits | the replica, as a [Debit] | from its share to its reservation, or to another share |
/// | sold | a commit, beside its decrement | out of a reservation |
/// | added | a commit, beside its increment | into a share |
/// | grants | the holder of the row's lock | into or out of any account |
///
/// Invariants
/// 1. All accounts together are the counter's distance from its bound.
/// 2. While a replica is a member, only its own debits lower its share. So whoever lacks some cells
///    of others underestimates it.
public final class Shares {
    /// Added to the counter's number, these give the columns of the cells.
    private static final int ADDED = 2 << 20;

    private static final int SOLD = 3 << 20;
    private static final int DEBITS = 4 << 20;
    private static final int GRANTS = 5 << 20;

    private static final int RESERVATION_BYTES = Debit.ACCOUNT_BYTES + Integer.BYTES;

    private final CounterBound bound;
    private final Cells row;
    private final SortedMap<Bytes, BigInteger> balances = new TreeMap<>();

    public Shares(CounterBound bound, Cells row) {
        this.bound = bound;
        this.row = row;
        for (Cell cell : cells(ADDED)) book(ownerOf(cell.element()), total(cell));
        for (Cell cell : cells(SOLD))
            book(cell.element().slice(0, RESERVATION_BYTES), total(cell).negate());
        for (Cell cell : cells(GRANTS)) book(cell.element(), Debit.decode(cell.value()));
        for (Cell cell : cells(DEBITS)) {
            book(ownerOf(cell.element()), Debit.decode(cell.value()).negate());
            book(
                    cell.element().slice(Debit.ACCOUNT_BYTES, cell.element().length()),
                    Debit.decode(cell.value()));
        }
    }

    private List<Cell> cells(int kind) {
        return RowCells.ofColumn(row, kind + bound.number());
    }

    private static BigInteger total(Cell cell) {
        return Amounts.read(cell.value()).toBigInteger();
    }

    private void book(Bytes account, BigInteger units) {
        balances.merge(account, units, BigInteger::add);
    }

    public static Bytes ownerOf(Bytes account) {
        return account.slice(0, Debit.ACCOUNT_BYTES);
    }

    public static boolean isReservation(Bytes account) {
        return account.length() == RESERVATION_BYTES;
    }

    public static Bytes reservationOf(Bytes owner, KvOwners.Members members) {
        return new WireWriter().raw(owner).i32(members.lost().size()).take();
    }

    /// Whether sales from the account may have been lost: with its replica, with any replica since
    /// they were reserved, or by a restore.
    public static boolean isFrozen(Bytes account, KvOwners.Members members) {
        return !account.startsWith(members.history())
                || members.lost().contains(ownerOf(account))
                || (isReservation(account)
                        && !account.equals(reservationOf(ownerOf(account), members)));
    }

    public boolean hasFrozen(KvOwners.Members members) {
        return accounts().stream().anyMatch(account -> isFrozen(account, members));
    }

    /// Those that are not empty.
    public List<Bytes> accounts() {
        return balances.keySet().stream()
                .filter(account -> balance(account).signum() != 0)
                .toList();
    }

    public BigInteger balance(Bytes account) {
        return balances.getOrDefault(account, BigInteger.ZERO);
    }

    /// The counter's distance from its bound.
    public BigInteger supply() {
        return bound.supplyOf(
                Counters.exactSum(
                        bound.column().type(),
                        ColumnValues.of(row, bound.number()).winner(),
                        RowCells.elements(row, bound.column())));
    }

    /// The timestamp of the row's marker; 0 if the row does not exist.
    public long insertedAt() {
        Cell marker = RowCells.marker(row);
        return marker == null ? 0 : marker.timestamp();
    }

    /// What has ever been put into this reservation, or into all of this owner.
    public BigInteger reserved(Bytes account) {
        return Debit.sumOf(row, DEBITS + bound.number(), ownerOf(account).concat(account));
    }

    /// The limit for the owner's debits.
    public BigInteger credits(Bytes owner) {
        return balance(owner).add(Debit.sumOf(row, DEBITS + bound.number(), owner));
    }

    public Cell debit(Bytes owner, Bytes target, BigInteger units) {
        return Cell.value(
                DEBITS + bound.number(), owner.concat(target), Debit.encode(units), insertedAt());
    }

    /// Its total must begin with a reservation, as must that of [#sold].
    public Cell added(BigInteger units) {
        return increment(ADDED, units);
    }

    public Cell sold(BigInteger units) {
        return increment(SOLD, units);
    }

    private Cell increment(int kind, BigInteger units) {
        return Cell.increment(
                kind + bound.number(), Amounts.of(new BigDecimal(units)), insertedAt());
    }

    Cell grant(Bytes account, BigInteger units) {
        return Debit.added(
                row,
                Cell.value(GRANTS + bound.number(), account, Debit.encode(units), insertedAt()));
    }
}
