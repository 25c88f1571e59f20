package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.cell.ConstraintNeeds;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.RowCells;
import io.capstan.sql.cell.RowEdit;
import io.capstan.sql.cell.Shares;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredTableNames;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction's [ordered writes][CellConstraints] to one available table, and its claims.
///
/// A statement reads its rows without locks, and learns only from their new values whether it needs
/// an order. It then locks them and reads them again. If it has missed an ordered write, it starts
/// again.
record OrderedWrites(SqlTransaction transaction, RowCells format) {
    private KvCells cells() {
        return AvailableWrites.of(transaction).store;
    }

    private String main() {
        return transaction.database().keyspace();
    }

    private String keyspace() {
        return format.table().storage().keyspace().name();
    }

    /// From here on the transaction needs majorities.
    private KvTransaction begin() {
        transaction.database().waitLimit().requireThread();
        AvailableWrites.of(transaction).requireWritable(format.table());
        if (!format.constraints().uniqueKeys().isEmpty()) format.constraints().requireChecked();
        cells().useOverlappingQuorums();
        return transaction.storeForOtherWrites();
    }

    /// Runs the requests, and says in their failure which constraint has needed the majority.
    <T> T inOrder(Supplier<T> requests) {
        try {
            return requests.get();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNAVAILABLE) throw failure;
            Database database = transaction.database();
            throw SqlErrors.of(
                            SqlState.CANNOT_CONNECT_NOW,
                            "this write to table \"%s\" needs a majority, because of %s",
                            format.table().name(),
                            ConstraintNeeds.causeOfOrder(format.constraints()))
                    .withDetail(
                            StoredTableNames.replaceIn(
                                    failure.getMessage(),
                                    database.name(),
                                    database.cachedCatalog()))
                    .withHint(
                            "Retry when a majority of the nodes answers. capstan_advise() says how the table could do without one.");
        }
    }

    /// The rows that they point to are read at a majority too.
    List<@Nullable Bytes> getClaims(List<Bytes> keys) {
        return inOrder(() -> begin().getAll(main(), keys));
    }

    List<@Nullable Bytes> lockClaims(List<Bytes> keys) {
        return inOrder(() -> begin().lockAll(main(), keys, KvTransaction.LockMode.EXCLUSIVE));
    }

    void confirmClaim(Bytes key) {
        begin().confirmLock(main(), key);
    }

    void writeClaim(Bytes key, @Nullable Bytes owner) {
        if (owner == null) begin().delete(main(), key);
        else begin().put(main(), key, owner);
    }

    boolean isOrdered(RowEdit before, RowEdit after) {
        return format.constraints().differ(before.row(), after.row()) || assignsBound(after);
    }

    private boolean assignsBound(RowEdit edit) {
        return format.constraints().bounds().stream()
                .anyMatch(bound -> format.constraints().assigns(edit, bound));
    }

    /// Returns the edits so that they supersede all ordered writes so far.
    List<RowEdit> order(List<RowEdit> edits) {
        return edits.isEmpty() ? edits : inOrder(() -> lockAndReread(edits));
    }

    private List<RowEdit> lockAndReread(List<RowEdit> edits) {
        KvTransaction locks = begin();
        locks.locks().requireLocksOfAbsentKeys();
        var _ =
                locks.lockAll(
                        main(),
                        edits.stream()
                                .map(edit -> StorageKeys.orderedRow(edit.key()))
                                .sorted()
                                .toList(),
                        KvTransaction.LockMode.EXCLUSIVE);
        List<Bytes> keys =
                edits.stream()
                        .map(edit -> CellLayout.storedKey(format.table(), edit.key()))
                        .toList();
        cells().completeCommits(keyspace(), new TreeSet<>(keys)::contains);
        Iterator<Cells> stored =
                (edits.stream().anyMatch(this::assignsBound)
                                ? AllReplicas.need(
                                        "assigning a bounded counter",
                                        format.table(),
                                        () -> cells().getAtAllReplicas(keyspace(), keys))
                                : cells().getAll(keyspace(), keys, ReadLevel.of(null)))
                        .iterator();
        List<RowEdit> ordered = new ArrayList<>();
        for (RowEdit edit : edits) {
            Cells newest = stored.next();
            if (!Objects.equals(RowCells.marker(edit.seen()), RowCells.marker(newest))
                    || format.constraints().differ(format.row(edit.seen()), format.row(newest)))
                throw missedWrite(edit);
            ordered.add(format.constraints().after(edit, newest));
        }
        return ordered;
    }

    /// Returns only if no replica has an increment that the edit has missed.
    void confirmShortage(RowEdit edit, CounterBound bound) {
        transaction.database().waitLimit().requireThread();
        Shares everywhere =
                new BoundedRow(cells(), format.table(), edit.key(), bound).readToTellShortage();
        if (everywhere.supply().compareTo(new Shares(bound, edit.seen()).supply()) > 0)
            throw missedWrite(edit);
    }

    /// A new attempt would not read a row again that an earlier statement has written.
    private KvException missedWrite(RowEdit edit) {
        return new KvException(
                AvailableWrites.of(transaction).held().get(edit.key()) == null
                        ? KvException.Kind.EXPECTATION_FAILED
                        : KvException.Kind.SERIALIZATION,
                "could not serialize access due to concurrent update");
    }
}
