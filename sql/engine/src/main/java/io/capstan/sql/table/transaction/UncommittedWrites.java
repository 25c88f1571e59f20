package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All that a transaction has written: to the store, to tables without isolation, to chunks and to
/// temporary tables. These parts roll back and commit together. Rare ones begin with their first
/// use.
final class UncommittedWrites {
    private final SqlTransaction transaction;
    private final Database database;
    private final KvTransaction store;
    private final TableLocks tableLocks;
    private final TransactionCatalog schema;
    private final QuorumWrites quorumWrites;
    private final Function<SqlTransaction, AvailablePart> newAvailable;
    private @Nullable AvailablePart available;
    private @Nullable TransactionChunks chunks;
    private @Nullable Set<Bytes> deletedWithCommit;

    UncommittedWrites(
            SqlTransaction transaction, Function<SqlTransaction, AvailablePart> newAvailable) {
        this.newAvailable = newAvailable;
        this.transaction = transaction;
        database = transaction.database();
        store = transaction.store();
        tableLocks = transaction.tableLocks;
        schema = transaction.schema();
        quorumWrites = transaction.quorumWrites();
    }

    AvailablePart available() {
        if (available == null) available = newAvailable.apply(transaction);
        return available;
    }

    TransactionChunks chunks() {
        if (chunks == null) chunks = new TransactionChunks(transaction);
        return chunks;
    }

    void deleteWithCommit(Bytes key) {
        database.waitLimit().requireThread();
        if (deletedWithCommit == null) deletedWithCommit = new TreeSet<>();
        Set<Bytes> keys = deletedWithCommit;
        if (keys.add(key)) transaction.undo.addChange(() -> keys.remove(key));
    }

    boolean hasMetChunks(TableDefinition table) {
        return chunks != null && chunks.hasNotedReferences(table);
    }

    boolean holdsAvailableRows() {
        return available != null && available.holdsRows();
    }

    long heapBytes() {
        return store.heapBytes()
                + (available == null ? 0 : available.heapBytes())
                + (chunks == null ? 0 : chunks.heapBytes());
    }

    boolean canSuspend() {
        return quorumWrites.held == null
                && (chunks == null || !chunks.hasWorkAtCommit())
                && deletedWithCommit == null;
    }

    void beginNestedStatement() {
        if (available != null) available.beginNestedStatement();
    }

    void endStatement() {
        if (available != null) available.endStatement();
    }

    void commit(Supplier<Optional<CommitProtocol>> protocol) {
        Invariant.check(!transaction.nested().holdsAny(), "a commit while a statement still reads");

        store.freshness().pause();
        if (quorumWrites.held != null || holdsAvailableRows()) store.requireFinalReads();
        if (transaction.writesOrLocks()) {
            quorumWrites.requireNoneHeld();
            protocol.get().ifPresent(store::useCommitProtocol);
        }
        transaction.protection().beforeCommit();
        if (chunks != null) chunks.beforeCommit();
        if (deletedWithCommit != null)
            for (Bytes key : deletedWithCommit) store.deleteUnchecked(database.keyspace(), key);
        transaction.verifier().beforeCommit();
        if (!schema.isChanging()) {
            commitWithAvailableRows(this::commitRows);
            quorumWrites.commit();
            tableLocks.shared.ended(store);
            database.temporary().commit(schema.committed());
            return;
        }

        commitWithAvailableRows(schema::commit);
    }

    private void commitWithAvailableRows(Runnable commitStore) {
        if (available == null) commitStore.run();
        else available.commit(commitStore);
    }

    private void commitRows() {
        transaction.skippedLocks().requireAtCommit(store);
        if (transaction.writesOrLocks()) tableLocks.fences().endWithCommit(store);
        List<TableVersionRow> expected = transaction.checks.expectAtCommit();
        try {
            store.commit();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.EXPECTATION_FAILED) throw failure;
            transaction.dependencies.prepareRetry(
                    expected, schema.committed(), transaction.isInBlock());
            throw SchemaChange.conflict();
        }
    }

    void rollback() {
        endStatement();
        database.temporary().rollback();
        tableLocks.shared.ended(store);
        store.rollback();
        if (available != null) available.rollback();
        schema.abandonChange();
    }
}
