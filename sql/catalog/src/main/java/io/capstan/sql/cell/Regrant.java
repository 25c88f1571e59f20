package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.store.KvOwners;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// One change of the grants of a bounded counter: it collects units from accounts, and divides them
/// among the present owners. The caller holds the row's lock, or the row is new.
public final class Regrant {
    private final Shares shares;
    private final List<Bytes> owners;
    private final SortedMap<Bytes, BigInteger> changes = new TreeMap<>();
    private BigInteger collected = BigInteger.ZERO;

    public Regrant(Shares shares, List<KvOwners.Owner> owners) {
        this.shares = shares;
        this.owners = owners.stream().map(KvOwners.Owner::account).toList();
    }

    /// The first grants of the row that these cells insert.
    public static Cells ofNewRow(CounterBound bound, Cells row, List<KvOwners.Owner> owners) {
        var shares = new Shares(bound, row);
        return new Regrant(shares, owners).cells(shares.supply(), Bytes.EMPTY);
    }

    /// Empties those of the `accounts` whose owners have left.
    public void collectShares(Predicate<Bytes> accounts) {
        for (Bytes account : shares.accounts())
            if (!Shares.isReservation(account)
                    && !owners.contains(account)
                    && accounts.test(account)) collect(account, shares.balance(account));
    }

    /// Takes what was reserved in `earlier`, and surely was not sold. Every commit from that time
    /// must have ended.
    ///
    /// Say 5 were reserved by then, 2 more since, and 4 are sold. At least 1 of the first 5 is
    /// abandoned, whichever the 4 are.
    public void collectReservations(Shares earlier, Predicate<Bytes> accounts) {
        if (earlier.insertedAt() != shares.insertedAt()) return;
        for (Bytes account : shares.accounts()) {
            if (!Shares.isReservation(account) || !accounts.test(account)) continue;
            BigInteger later = shares.reserved(account).subtract(earlier.reserved(account));
            BigInteger unsold = shares.balance(account).subtract(later);
            // A sale can outlive the replica that had its debit.
            if (unsold.signum() > 0
                    || (later.signum() == 0 && !owners.contains(Shares.ownerOf(account))))
                collect(account, unsold);
        }
    }

    private void collect(Bytes account, BigInteger units) {
        changes.put(account, units.negate());
        collected = collected.add(units);
    }

    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /// What the caller must reserve if the counter changes by so many units.
    public BigInteger missingFor(BigInteger change) {
        return collected.add(change).negate().max(BigInteger.ZERO);
    }

    /// The new grants. What is [missing][#missingFor] leaves the `reservation`.
    public Cells cells(BigInteger change, Bytes reservation) {
        SortedMap<Bytes, BigInteger> all = new TreeMap<>(changes);
        BigInteger left = collected.add(change);
        if (left.signum() < 0) all.merge(reservation, left, BigInteger::add);
        else divide(left, all);
        all.values().removeIf(units -> units.signum() == 0);
        return Cells.of(
                all.entrySet().stream()
                        .map(each -> shares.grant(each.getKey(), each.getValue()))
                        .toList());
    }

    /// An owner has debts if it has spent an increment that a lost disk has taken away.
    private void divide(BigInteger units, Map<Bytes, BigInteger> into) {
        BigInteger left = units;
        for (Bytes owner : owners) {
            BigInteger debt = shares.balance(owner).negate().max(BigInteger.ZERO).min(left);
            into.put(owner, debt);
            left = left.subtract(debt);
        }
        for (int rest = owners.size(); rest > 0; rest--) {
            BigInteger part = left.divide(BigInteger.valueOf(rest));
            into.merge(owners.get(rest - 1), part, BigInteger::add);
            left = left.subtract(part);
        }
    }
}
