package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.Shares;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.store.KvOwners.Owner;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// One bounded counter of one row, whose [Shares] it reads, reserves and moves. `key` is SQL's.
record BoundedRow(KvCells store, TableDefinition table, Bytes key, CounterBound bound) {
    /// A reservation gives up after so many debits that others have overtaken.
    private static final int MAX_DEBITS = 40;

    String keyspace() {
        return table.storage().keyspace().name();
    }

    Bytes storedKey() {
        return CellLayout.storedKey(table, key);
    }

    KvOwners owners() {
        return store.owners(keyspace());
    }

    Shares readEverywhere() {
        return new Shares(
                bound, store.getAtAllReplicas(keyspace(), List.of(storedKey())).getFirst());
    }

    Shares readToTellShortage() {
        return AllReplicas.need(
                "cannot tell from here whether \""
                        + bound.column().name()
                        + "\" has enough left: the shares within reach are spent, and the answer",
                table,
                this::readEverywhere);
    }

    /// Moves units from the share of the owner that has answered to its `reservation`. Where that
    /// is too small, the others give what is missing and half of their rest. False if all within
    /// reach have too little.
    boolean reserve(BigInteger units, KvOwners.Answer first, Bytes reservation, long insertedAt) {
        Owner home = first.owner();
        List<Owner> givers = new ArrayList<>(owners().recent().of(storedKey()));
        givers.remove(home);
        for (int debits = 0; debits < MAX_DEBITS; debits++) {
            var shares =
                    new Shares(bound, (debits == 0 ? first : owners().read(storedKey())).row());
            if (shares.insertedAt() != insertedAt) break;
            BigInteger missing = units.subtract(shares.balance(home.account()));
            if (missing.signum() <= 0) {
                if (move(shares, home, reservation, units)) return true;
            } else if (!borrow(shares, missing, givers, home)) return false;
        }
        throw overtaken();
    }

    /// Asks the richest, and strikes it from the list if it is silent or refuses.
    private boolean borrow(Shares shares, BigInteger missing, List<Owner> givers, Owner home) {
        Function<Owner, BigInteger> shareOf =
                owner -> shares.balance(owner.account()).max(BigInteger.ZERO);
        if (givers.stream().map(shareOf).reduce(BigInteger.ZERO, BigInteger::add).compareTo(missing)
                < 0) return false;
        Owner richest = Collections.max(givers, Comparator.comparing(shareOf));
        BigInteger share = shareOf.apply(richest);
        try {
            if (!move(shares, richest, home.account(), share.min(share.add(missing).shiftRight(1))))
                givers.remove(richest);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
            givers.remove(richest);
        }
        return true;
    }

    boolean move(Shares shares, Owner from, Bytes target, BigInteger units) {
        return owners().debit(
                        storedKey(),
                        from,
                        shares.debit(from.account(), target, units),
                        shares.credits(from.account()));
    }

    /// Each owner is due an equal part of one half, and of the other its part of all sales. One
    /// with less than half of that gets the rest from those that have more.
    void spread(Shares shares) {
        List<Owner> all = owners().recent().of(storedKey());
        BigInteger free =
                all.stream()
                        .map(owner -> shares.balance(owner.account()))
                        .reduce(BigInteger.ZERO, BigInteger::add);
        BigInteger sales =
                all.stream()
                        .map(owner -> shares.reserved(owner.account()))
                        .reduce(BigInteger.ZERO, BigInteger::add);
        Map<Owner, BigInteger> surplus = new LinkedHashMap<>();
        for (Owner owner : all) {
            BigInteger even = free.divide(BigInteger.valueOf(all.size()));
            BigInteger due =
                    sales.signum() == 0
                            ? even
                            : even.add(
                                            free.multiply(shares.reserved(owner.account()))
                                                    .divide(sales))
                                    .shiftRight(1);
            surplus.put(owner, shares.balance(owner.account()).subtract(due));
        }
        for (Owner poor : all) {
            Map.Entry<Owner, BigInteger> rich =
                    Collections.max(surplus.entrySet(), Map.Entry.comparingByValue());
            BigInteger lack = Objects.requireNonNull(surplus.get(poor)).negate();
            BigInteger gift = lack.min(rich.getValue());
            if (gift.signum() > 0
                    && lack.compareTo(shares.balance(poor.account())) > 0
                    && move(shares, rich.getKey(), poor.account(), gift))
                rich.setValue(rich.getValue().subtract(gift));
        }
    }

    KvCells.RowWrite write(Cells cells, Bytes totalsPrefix) {
        return new KvCells.RowWrite(keyspace(), table.version(), storedKey(), cells, totalsPrefix);
    }

    static KvException overtaken() {
        return new KvException(
                KvException.Kind.SERIALIZATION,
                "could not serialize access due to concurrent update");
    }
}
