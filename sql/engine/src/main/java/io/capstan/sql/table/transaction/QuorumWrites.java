package io.capstan.sql.table.transaction;

import io.capstan.core.Invariant;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Keyspace;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A transaction's writes to tables with neither transactions nor cells. Outside a block they take
/// effect at once.
///
/// Invariant: a block that commits a [HeldWrite] commits nothing else, so it takes effect entirely
/// or not at all.
public final class QuorumWrites {
    private final SqlTransaction transaction;
    private final Isolation isolation;
    @Nullable HeldWrite held;
    private List<Keyspace> targets = List.of();
    private boolean hasOtherWrites;
    private boolean hadTransactionalWrite;

    QuorumWrites(SqlTransaction transaction, Isolation isolation) {
        this.transaction = transaction;
        this.isolation = isolation;
    }

    void beginStatement() {
        targets = List.of();
    }

    /// The statement, or one of its routines, may write this keyspace.
    public void addTarget(Keyspace keyspace) {
        if (!isTarget(keyspace))
            targets = Stream.concat(targets.stream(), Stream.of(keyspace)).toList();
    }

    boolean isTarget(Keyspace keyspace) {
        return targets.contains(keyspace);
    }

    @Nullable HeldWrite heldIn(Keyspace keyspace) {
        return held != null && held.keyspace().equals(keyspace) ? held : null;
    }

    void write(HeldWrite row, boolean inBlock) {
        // Compare-and-set protects a statement that is a transaction by itself.
        if (isolation != Isolation.READ_COMMITTED && (inBlock || !row.keyspace().conditional()))
            throw refusalOfIsolation(row.table());
        if (!inBlock) {
            transaction.store().requireFinalReads();
            row.send(transaction.database().store());
            return;
        }

        HeldWrite earlier = held == null ? row : held;
        if (hasOtherWrites
                || transaction.writesOrLocks()
                || transaction.pending.holdsAvailableRows()
                || !earlier.keyspace().equals(row.keyspace())
                || !earlier.key().equals(row.key())) throw HeldWrite.refusalOfMore(row.table());

        held = new HeldWrite(earlier.table(), row.key(), earlier.stored(), row.value());
    }

    public static SqlException refusalOfIsolation(TableDefinition table) {
        return SqlException.unsupported(
                        "writing non-transactional table \""
                                + table.name()
                                + "\" above READ COMMITTED")
                .withDetail("Its writes have no single order, so they cannot be isolated.")
                .withHint("Write it after BEGIN ISOLATION LEVEL READ COMMITTED.");
    }

    /// The commit will include something besides rows of SQL's tables.
    public void noteOtherWrites() {
        requireNoneHeld();
        hasOtherWrites = true;
    }

    void noteTransactionalWrite() {
        requireNoneHeld();
        hadTransactionalWrite = true;
    }

    boolean mayHaveOtherWrites() {
        return hasOtherWrites || hadTransactionalWrite;
    }

    public void requireNoneHeld() {
        if (held != null) throw HeldWrite.refusalOfMore(held.table());
    }

    /// Like a statement, it checks the schema at any replica, so that it needs no majority.
    void commit() {
        if (held == null) return;
        Invariant.check(
                !transaction.pending.holdsAvailableRows(), "a block commits more than its one row");

        Database database = transaction.database();
        TableDefinition table = held.table();
        SqlCatalog newest = database.recentCatalog();
        if (!table.storage().isKeyValueTable()
                && !newest.entry(table.oid()).equals(Optional.of(table)))
            throw SchemaChange.conflict();
        // A row that the block has inserted and deleted again must not delete another's.
        if (held.stored() != null || held.value() != null) held.send(database.store());
    }
}
