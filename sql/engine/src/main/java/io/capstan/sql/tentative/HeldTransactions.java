package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.HeldTotals;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The held transactions of a database, as one transaction sees them. They are rows of its main
/// keyspace, so they are replicated and saved like any others. Nothing expires.
public record HeldTransactions(KvTransaction transaction, String keyspace) {
    /// Pages are short, because each row may be a large piece.
    private static final int PAGE_ROWS = 64;

    private Pieces pieces(long id) {
        return new Pieces(
                transaction, keyspace, StorageKeys.HELD_TRANSACTIONS.concat(Bytes.ofLong(id)));
    }

    /// In the order of their ids, which is that of their commits within a side. It reads as they
    /// are needed.
    public Stream<HeldTransaction> all() {
        var rows =
                new KvCursor(
                        transaction::scan,
                        KvScan.ofPrefix(keyspace, StorageKeys.HELD_TRANSACTIONS, PAGE_ROWS));
        return Stream.generate(rows::nextPage)
                .takeWhile(page -> !page.isEmpty())
                .flatMap(List::stream)
                .filter(row -> row.key().equals(pieces(idOf(row)).firstKey()))
                .map(row ->
                        HeldTransaction.decode(
                                idOf(row),
                                Pieces.isWhole(row.value())
                                        ? row.value()
                                        : pieces(idOf(row)).read()));
    }

    private static long idOf(KvPage.Entry row) {
        return row.key().longAt(StorageKeys.HELD_TRANSACTIONS.length());
    }

    public Optional<HeldTransaction> find(long id) {
        Bytes stored = pieces(id).read();
        return stored.isEmpty()
                ? Optional.empty()
                : Optional.of(HeldTransaction.decode(id, stored));
    }

    /// As new as the replicas within reach have them.
    public static HeldTotals totalsAtHand(Database database) {
        return HeldTotals.decode(
                database.store().getNewestAtHand(database.keyspace(), StorageKeys.HELD_TOTALS));
    }

    private HeldTotals lockTotals() {
        return HeldTotals.decode(
                transaction.lock(
                        keyspace, StorageKeys.HELD_TOTALS, KvTransaction.LockMode.EXCLUSIVE));
    }

    private void putTotals(long lastId, long count) {
        transaction.put(keyspace, StorageKeys.HELD_TOTALS, new HeldTotals(lastId, count).encode());
    }

    /// It stays free until [#put].
    public long nextId() {
        return lockTotals().lastId() + 1;
    }

    public void put(HeldTransaction held) {
        HeldTotals before = lockTotals();
        putTotals(Math.max(before.lastId(), held.id()), before.count() + 1);
        pieces(held.id()).write(held.encode());
    }

    /// Returns false if somebody else has settled it.
    public boolean remove(long id) {
        HeldTotals before = lockTotals();
        if (transaction.lock(keyspace, pieces(id).firstKey(), KvTransaction.LockMode.EXCLUSIVE)
                == null) return false;
        pieces(id).delete();
        putTotals(before.lastId(), before.count() - 1);
        return true;
    }

    /// Those of one episode before the one with this id.
    public HeldKeys keysBefore(long id, int slot, long episode) {
        var keys = new HeldKeys();
        all().takeWhile(held -> held.id() < id)
                .filter(held -> held.isOf(slot, episode))
                .forEach(held -> keys.add(held.id(), held.record()));
        return keys;
    }
}
