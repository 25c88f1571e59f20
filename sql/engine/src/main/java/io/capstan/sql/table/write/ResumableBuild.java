package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.table.transaction.Database;
import java.util.List;
import java.util.function.UnaryOperator;

/// One transaction's part of a concurrent [DistributedBuild]. It stores its progress in a
/// [BuildRecord], from which any session can continue.
///
/// Invariants
/// 1. Only the record's owner begins tasks, and only after the record says when their blocks
///    expire.
/// 2. A check counts only for the version of the table that it has seen. Writers of that version
///    add no difference between rows and entries, so each range can have a snapshot of its own.
public final class ResumableBuild {
    /// After this time the step ends and another begins, since a transaction lasts at most an hour.
    private static final long MAX_STEP_MICROS = 1_200_000_000;

    private final DistributedBuild build;
    private final Database database;
    private final Bytes key;
    private final long endMicros;
    private final boolean isAskedFor;
    private BuildRecord record;

    /// Takes the build over from whoever has had it. Unless a user's statement has asked for that,
    /// it fails once the build is stopped, and runs no user's code.
    public ResumableBuild(WriteContext context, SqlCatalog.TableIndex built, boolean isAskedFor) {
        if (!isAskedFor && DistributedBuild.hasUsersCode(built.table()))
            throw SqlException.unsupported("continuing a build that runs a user's functions");
        this.isAskedFor = isAskedFor;
        build =
                DistributedBuild.withNewOwner(
                        context, built.table(), List.of(built.index().storageId()));
        database = context.transaction().database();
        key = StorageKeys.indexBuild(built.index().storageId());
        endMicros = database.unixMicros() + MAX_STEP_MICROS;
        database.noteBuild();
        record = update(stored -> stored.ownedBy(build.owner()));
    }

    /// Call it in the transaction that adds the index to the catalog.
    public static void begin(WriteContext context, SqlCatalog.TableIndex built, int forOid) {
        context.transaction()
                .store()
                .put(
                        context.transaction().database().keyspace(),
                        StorageKeys.indexBuild(built.index().storageId()),
                        BuildRecord.first(built.table(), forOid)
                                .heardAt(context.transaction().database().unixMicros())
                                .encode());
    }

    /// The index that an unfinished build makes, or replaces by this one; 0 without such a build.
    public static int targetOf(WriteContext context, IndexDefinition index) {
        Database database = context.transaction().database();
        Bytes stored =
                database.store()
                        .get(
                                database.keyspace(),
                                StorageKeys.indexBuild(index.storageId()),
                                Consistency.LINEARIZABLE);
        return stored == null ? 0 : BuildRecord.decode(stored).forOid();
    }

    /// For an index that no writer maintains yet. Returns whether writers may begin to.
    public boolean fill() {
        if (record.pass() != BuildTask.Pass.FILL) return true;
        if (record.rows() == 0) build.prepare();
        return continuePass();
    }

    /// For an index that all writers maintain. Returns whether it is complete, and then deletes the
    /// record with the transaction.
    public boolean validate() {
        if (record.pass() == BuildTask.Pass.FILL
                || record.tableVersion() != build.table().version())
            record = record.beginning(BuildTask.Pass.CHECK_ENTRIES, build);
        if (record.pass() == BuildTask.Pass.CHECK_ENTRIES) {
            if (!continuePass()) return false;
            record = record.beginning(BuildTask.Pass.CHECK_ROWS, build);
        }
        if (!continuePass()) return false;
        build.context().transaction().store().delete(database.keyspace(), key);
        return true;
    }

    private boolean continuePass() {
        BuildPass pass = record.rest(build);
        pass.risksTenthOfProgress();
        return pass.run(() -> save(record.after(pass)), endMicros);
    }

    private void save(BuildRecord next) {
        record =
                update(stored -> {
                    if (stored.owner() != next.owner())
                        throw new SqlException(
                                SqlState.SERIALIZATION_FAILURE,
                                "another session has taken over the build of this index");
                    return next;
                });
    }

    private BuildRecord update(UnaryOperator<BuildRecord> change) {
        return database.computeSeparately(separate -> {
            Bytes stored =
                    separate.lock(database.keyspace(), key, KvTransaction.LockMode.EXCLUSIVE);
            if (stored == null)
                throw new SqlException(
                                SqlState.UNDEFINED_OBJECT,
                                "the index was completed, dropped or restored while it was being built")
                        .because(SqlException.Reason.NOT_OF_CATALOG);
            BuildRecord before = BuildRecord.decode(stored);
            if (!isAskedFor && before.heardMicros() == 0)
                throw new SqlException(
                        SqlState.QUERY_CANCELED, "the build of the index was stopped");
            BuildRecord next = change.apply(before).heardAt(database.unixMicros());
            separate.put(database.keyspace(), key, next.encode());
            return next;
        });
    }
}
