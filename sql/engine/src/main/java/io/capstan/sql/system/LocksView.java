package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.INT2;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;
import static io.capstan.sql.type.SqlType.TIMESTAMPTZ;
import static io.capstan.sql.type.SqlType.XID;

import io.capstan.sql.activity.LockConflicts;
import io.capstan.sql.activity.LockGroup;
import io.capstan.sql.activity.LockGroup.Status;
import io.capstan.sql.activity.LockTarget;
import io.capstan.sql.activity.SessionReport;
import io.capstan.sql.activity.SessionReport.Wait;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.transaction.TableLocks;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_locks`: the locks that the sessions of all nodes hold or wait for.
///
/// A row has no physical address, so `page` and `tuple` are bits of its key's hash. They are equal
/// for holder and waiter, which is all that the usual join of this view with itself needs.
final class LocksView {
    /// Of more locked rows in one table, a session shows only those that somebody waits for.
    private static final int MAX_UNCONTENDED_ROWS = 100;

    /// The columns that name what is locked.
    private record Tag(
            Wait type,
            @Nullable Integer relation,
            @Nullable Long keyHash,
            LockTarget.@Nullable Advisory object) {}

    private record Lock(Tag tag, String mode, boolean granted) {}

    private record Row(SessionReport session, Lock lock) {}

    private final CatalogObjects objects;
    private final LockConflicts conflicts;
    private final SessionReport session;
    private final Set<Lock> locks = new LinkedHashSet<>();

    private LocksView(CatalogObjects objects, SessionReport session) {
        this.objects = objects;
        this.conflicts = objects.session().clusterActivity().conflicts();
        this.session = session;
    }

    static SystemTable<?> table() {
        return SystemTable.inPgCatalog("pg_locks", 12_073, LocksView::rows)
                .column("locktype", TEXT, row -> ActivityView.waitEvent(row.lock().tag().type()))
                .column("database", OID, row -> ServerTables.databaseOid(row.session().database()))
                .column("relation", OID, row -> row.lock().tag().relation())
                .column("page", INT4, ofKey(hash -> (hash >>> 15) & Integer.MAX_VALUE))
                .column("tuple", INT2, ofKey(hash -> hash & Short.MAX_VALUE))
                .nulls(TEXT, "virtualxid")
                .nulls(XID, "transactionid")
                .column("classid", OID, ofObject(name -> Integer.toUnsignedLong(name.high())))
                .column("objid", OID, ofObject(name -> Integer.toUnsignedLong(name.low())))
                .column("objsubid", INT2, ofObject(LockTarget.Advisory::form))
                .column("virtualtransaction", TEXT, row -> row.session().processId() + "/0")
                .column("pid", INT4, row -> row.session().processId())
                .column("mode", TEXT, row -> row.lock().mode())
                .column("granted", BOOL, row -> row.lock().granted())
                .flags(false, "fastpath")
                .column("waitstart", TIMESTAMPTZ, LocksView::waitStart)
                .build();
    }

    private static Stream<Row> rows(CatalogObjects objects) {
        return objects.session().clusterActivity().sessionsWithLocks().stream()
                .flatMap(session -> new LocksView(objects, session).rows());
    }

    private Stream<Row> rows() {
        session.tableLocks().forEach(this::add);
        session.locks().forEach(this::add);
        return locks.stream().map(lock -> new Row(session, lock));
    }

    private void add(TableLocks.Entry entry) {
        String mode =
                switch (entry.mode()) {
                    case ACCESS_SHARE -> "AccessShareLock";
                    case ROW_SHARE -> "RowShareLock";
                    case ROW_EXCLUSIVE -> "RowExclusiveLock";
                    case SHARE_UPDATE_EXCLUSIVE -> "ShareUpdateExclusiveLock";
                    case SHARE -> "ShareLock";
                    case SHARE_ROW_EXCLUSIVE -> "ShareRowExclusiveLock";
                    case EXCLUSIVE -> "ExclusiveLock";
                    case ACCESS_EXCLUSIVE -> "AccessExclusiveLock";
                };
        var tag = new Tag(Wait.RELATION_LOCK, entry.oid(), null, null);
        locks.add(new Lock(tag, mode, entry.granted()));
    }

    private void add(LockGroup group) {
        LockTarget target = LockTarget.of(group.target());
        if (target instanceof LockTarget.Table(int oid) && isShownAsTableLock(oid, group)) return;
        if (target instanceof LockTarget.Rows(int storageId)) addUseOfTable(group, storageId);
        String mode = group.exclusive() ? "ExclusiveLock" : "ShareLock";
        boolean granted = group.status() == Status.HELD;
        shownKeys(group, target)
                .forEach(key -> locks.add(new Lock(tag(group, target, key), mode, granted)));
    }

    private boolean isShownAsTableLock(int oid, LockGroup group) {
        return session.tableLocks().stream()
                .anyMatch(entry ->
                        entry.oid() == oid && (group.status() == Status.HELD || !entry.granted()));
    }

    /// PostgreSQL's locks on a table whose rows a transaction locks or writes.
    private void addUseOfTable(LockGroup group, int storageId) {
        Integer relation = relation(group, storageId);
        if (relation == null) return;
        String mode = group.status() == Status.WRITTEN ? "RowExclusiveLock" : "RowShareLock";
        locks.add(new Lock(new Tag(Wait.RELATION_LOCK, relation, null, null), mode, true));
    }

    private LongStream shownKeys(LockGroup group, LockTarget target) {
        int pid = session.processId();
        if (group.status() != Status.AWAITED) {
            boolean isInternal =
                    target instanceof LockTarget.Internal || target instanceof LockTarget.Table;
            int uncontended = isInternal ? 0 : MAX_UNCONTENDED_ROWS;
            return LongStream.concat(
                    group.keys().limit(uncontended), group.keys().filter(conflicts::isContended));
        }
        if (!conflicts.blockersOf(pid).isEmpty())
            return group.keys().filter(key -> conflicts.isBlockedAt(pid, key));
        // The holder is no SQL session, or its node has not answered.
        return group.keys().limit(session.waitsFor() == Wait.COMMIT ? 0 : 1);
    }

    private Tag tag(LockGroup group, LockTarget target, long key) {
        Wait type = target.waitFor();
        return switch (target) {
            case LockTarget.Rows(int storageId) ->
                    new Tag(type, relation(group, storageId), key, null);
            case LockTarget.Internal _ -> new Tag(type, null, key, null);
            case LockTarget.Table(int oid) -> new Tag(type, oid, null, null);
            case LockTarget.Advisory name -> new Tag(type, null, null, name);
            case LockTarget.Catalog _ -> new Tag(type, null, null, null);
        };
    }

    /// The table or index, if the reader's catalog has it.
    private @Nullable Integer relation(LockGroup group, int storageId) {
        for (TableDefinition table : objects.catalog().tables()) {
            if (!table.storage().keyspace().name().equals(group.keyspace())) continue;
            if (table.storage().id() == storageId) return table.oid();
            for (IndexDefinition index : table.indexes())
                if (index.storageId() == storageId) return index.oid();
            // The indexes that serve foreign keys are not shown.
            if (table.storageIds().contains(storageId)) return table.oid();
        }
        return null;
    }

    private static Function<Row, @Nullable Object> ofKey(Function<Long, Object> part) {
        return row -> Optional.ofNullable(row.lock().tag().keyHash()).map(part).orElse(null);
    }

    private static Function<Row, @Nullable Object> ofObject(
            Function<LockTarget.Advisory, Object> part) {
        return row -> Optional.ofNullable(row.lock().tag().object()).map(part).orElse(null);
    }

    private static @Nullable Long waitStart(Row row) {
        return row.lock().granted()
                ? null
                : ActivityView.timestamp(row.session().waitStartMicros());
    }
}
