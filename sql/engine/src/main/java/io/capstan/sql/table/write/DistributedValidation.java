package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SchemaChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates one constraint at the nodes that hold its table, as a pass of a [DistributedBuild]. If
/// it was committed as `NOT VALID`, the table's [BuildRecord] keeps the progress, and the next
/// validation continues from there. See sql/design/loads.md.
///
/// Invariant: every row outside the record's remaining ranges meets the constraint, while the table
/// and its parent have the record's versions. Writers check what they change; one that does not, or
/// that moves a row, [deletes the record][#discardProgress] with its commit.
public final class DistributedValidation {
    private final DistributedBuild build;
    private final Database database;
    private final SchemaChange change;
    private final Bytes key;

    /// `table` has no other constraint of the kind that it validates.
    private DistributedValidation(WriteContext context, TableDefinition table) {
        build = DistributedBuild.withNewOwner(context, table, List.of(table.storage().id()));
        database = context.transaction().database();
        change = context.transaction().schema().change();
        key = keyOf(table);
    }

    /// The cleaner removes it with the table's rows.
    private static Bytes keyOf(TableDefinition table) {
        return StorageKeys.indexBuild(table.storage().id());
    }

    /// For a transaction that has excluded the writers of both tables, and has not changed their
    /// committed rows or columns. Returns false, and does nothing, if the session has to validate
    /// the key itself.
    public static boolean tryKey(WriteContext context, TableDefinition table, ForeignKey key) {
        TableDefinition parent = context.transaction().catalog().table(key.parentOid());
        if (parent.isPartitioned()
                || !TableVersionRow.existsFor(parent)
                || !DistributedBuild.suits(context, table)) return false;
        TableDefinition sent = table;
        for (ForeignKey other : table.foreignKeys())
            if (other.oid() != key.oid()) sent = sent.without(other.oid());
        // Versions only grow, so their sum changes with either.
        new DistributedValidation(context, sent)
                .run(BuildTask.Pass.CHECK_PARENTS, key.oid(), table.version() + parent.version());
        return true;
    }

    /// The same for a transaction that has excluded the writers of `old`. A check that is new has
    /// no progress to keep, and a [ConstraintScan] costs less. It also leaves to that a check whose
    /// result depends on the session or on a user's code.
    public static boolean tryCheck(
            WriteContext context,
            TableDefinition old,
            TableDefinition table,
            CheckConstraint check) {
        if (!context.transaction().schema().isUntouched(old)
                || !old.columns().equals(table.columns())
                || !old.constraintOids().containsValue(check.oid())
                || !check.condition().bindings().objects().isEmpty()
                || !context.writable(table).check(check.oid()).condition().isImmutable()
                || !DistributedBuild.suits(context, table)) return false;
        TableDefinition sent = table;
        for (CheckConstraint other : table.checks())
            if (other.oid() != check.oid()) sent = sent.without(other.oid());
        new DistributedValidation(context, sent)
                .run(BuildTask.Pass.CHECK_CONDITION, check.oid(), table.version());
        return true;
    }

    /// Whether a validation of the key may have stored progress.
    static boolean mayHaveProgress(TableDefinition child, ForeignKey key) {
        return !key.validated()
                && TableVersionRow.existsFor(child)
                && !child.storage().isTemporary();
    }

    /// For a transaction that may leave an orphan among the validated rows of `child`.
    static void discardProgress(WriteContext context, TableDefinition child) {
        context.transaction().deleteWithCommit(keyOf(child));
    }

    private void run(BuildTask.Pass kind, int constraintOid, long version) {
        BuildRecord record = takeOver(BuildRecord.first(build, kind, constraintOid, version));
        BuildPass pass = record.rest(build);
        boolean keepsProgress = isCommitted(constraintOid);
        try {
            var _ =
                    pass.run(
                            () -> {
                                change.keepAlive(pass.rows());
                                if (keepsProgress) save(record.after(pass));
                            },
                            Long.MAX_VALUE);
        } finally {
            if (!keepsProgress) deleteRecord();
        }
        // A commit that fails, as after the loss of a lock, then costs no progress either.
        if (keepsProgress) change.afterCommit(_ -> deleteRecord());
    }

    private boolean isCommitted(int constraintOid) {
        return build.context()
                .transaction()
                .schema()
                .committed()
                .table(build.table().oid())
                .constraintOids()
                .containsValue(constraintOid);
    }

    private BuildRecord takeOver(BuildRecord first) {
        return database.computeSeparately(separate -> {
            BuildRecord stored = lock(separate);
            BuildRecord own =
                    (stored != null && stored.hasSubjectOf(first) ? stored : first)
                            .ownedBy(build.owner());
            separate.put(database.keyspace(), key, own.encode());
            return own;
        });
    }

    /// Others get at the record only if this transaction has lost its locks.
    private void save(BuildRecord next) {
        database.runSeparately(separate -> {
            if (!isOwn(lock(separate))) throw SchemaChange.conflict();
            separate.put(database.keyspace(), key, next.encode());
        });
    }

    private void deleteRecord() {
        var _ =
                database.trySeparately(
                        1,
                        separate -> {
                            if (isOwn(lock(separate))) separate.delete(database.keyspace(), key);
                        });
    }

    private boolean isOwn(@Nullable BuildRecord stored) {
        return stored != null && stored.owner() == build.owner();
    }

    private @Nullable BuildRecord lock(KvTransaction separate) {
        Bytes stored = separate.lock(database.keyspace(), key, KvTransaction.LockMode.EXCLUSIVE);
        return stored == null ? null : BuildRecord.decode(stored);
    }
}
