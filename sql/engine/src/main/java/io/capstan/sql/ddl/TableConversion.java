package io.capstan.sql.ddl;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.cell.CellConstraints;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvConversions.Change;
import io.capstan.sql.store.KvCursor;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.table.available.AvailableWrites;
import io.capstan.sql.table.available.TableShares;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.TableSwitch;
import io.capstan.sql.table.write.CommandProgress;
import io.capstan.sql.table.write.ConstraintSweep;
import io.capstan.sql.table.write.RowCopier;
import io.capstan.sql.table.write.TableBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Moves the rows of a table to another keyspace while its writers go on. It copies them from a
/// feed, catches up in rounds, and stops the writers only for the last one.
///
/// All of that is one schema change. If it fails or its node dies, the table stays as it was, and
/// the copy is garbage. `sql/design/conversions.md` has the reasoning.
final class TableConversion {
    /// Writers stop after a round that was this short, or no shorter than the one before.
    private static final long SHORT_ROUND_MICROS = 250_000;

    /// If writers have waited so long for a silent shard, they go on.
    private static final long MAX_IDLE_SWITCH_MICROS = 6_000_000;

    private static final long NOTICE_INTERVAL_MICROS = 10_000_000;
    private static final long RETRY_MILLIS = 250;

    /// Ends the last round between two batches, so that the feed can go on.
    private static final class SilentShard extends RuntimeException {
        SilentShard() {
            super(null, null, false, false);
        }
    }

    private final SchemaEdit edit;
    private final TableDefinition source;
    private final TableDefinition target;
    private final KvDatabase store;
    private final CommandProgress progress;
    private final TableSwitch users;
    private final RowCopier copier;
    private long copiedRows;
    private long lastRowMicros;
    private long lastNoticeMicros;
    private String awaited = "";

    private TableConversion(SchemaEdit edit, TableDefinition source, TableDefinition target) {
        this.edit = edit;
        this.source = source;
        this.target = target;
        store = edit.database().store();
        progress = edit.context().progress();
        users =
                new TableSwitch(
                        edit.context().transaction(), edit.change(), source, this::showWait);
        copier = new RowCopier(edit.context(), source, target, () -> keepAlive(0));
        lastNoticeMicros = edit.database().unixMicros();
    }

    /// Gives the table the keyspace and the options of `storage`.
    static void run(SchemaEdit edit, TableDefinition table, TableStorage storage) {
        edit.requireNoDeferredChecks(table, "ALTER TABLE");
        if (!isOnline(edit, table)) {
            rewrite(edit, table, storage);
            return;
        }
        TableDefinition target = edit.withNewStorage(table.withStorage(storage));
        edit.change().recordAsGarbage(target.storageIds());
        edit.change().forbidLoading(target.storageIds());
        var _ =
                edit.context()
                        .progress()
                        .show(
                                "ALTER TABLE",
                                table.oid(),
                                0,
                                new TableConversion(edit, table, target)::convert);
    }

    /// No feed has what earlier statements have done, and a block may keep an older snapshot.
    static boolean isOnline(SchemaEdit edit, TableDefinition table) {
        SqlTransaction transaction = edit.context().transaction();
        return !transaction.isInBlock() && transaction.schema().isUntouched(table);
    }

    /// Whether a transaction can keep all other writers away until it ends.
    static boolean canRewrite(SchemaEdit edit, TableDefinition table) {
        return table.storage().keyspace().transactional()
                || (table.hasCells() && edit.change().hasCreated(table.storage().id()));
    }

    private static void rewrite(SchemaEdit edit, TableDefinition table, TableStorage storage) {
        if (!canRewrite(edit, table))
            throw SqlErrors.of(
                            SqlState.ACTIVE_SQL_TRANSACTION,
                            "cannot convert table \"%s\" in a transaction that has used it",
                            table.name())
                    .withHint("Send ALTER TABLE in a message of its own.");
        TableDefinition moved = table.withStorage(storage);
        edit.put(storage.isDirectory() ? edit.withNewStorage(moved) : moved);
        new StorageUpdate(edit).run();
    }

    private long convert() {
        try {
            users.begin();
            Runnable requireNoLoss = prepareConstraints();
            edit.asOwnerOf(
                    source,
                    store.conversions().canFollow(keyspace())
                            ? this::copyOnline
                            : this::copyWhileWritersWait);
            requireNoLoss.run();
            edit.put(target);
            new DirectoryTables(edit).update(edit.catalogOfStorage());
            new AvailableTables(edit).update(edit.catalogOfStorage());
            edit.markStorageCurrent();
            edit.context().transaction().advanceSnapshot();
            if (source.hasCells() && !target.hasCells()) requireNoOrphans();
            users.endWithCommit();
            return copiedRows;
        } catch (RuntimeException failure) {
            users.cancel();
            if (failure instanceof KvException cause && cause.isConflict())
                notice("this attempt has failed: " + cause.getMessage());
            throw failure;
        }
    }

    /// The copy relies on the claims of an available source, and has none of its marks or shares.
    private Runnable prepareConstraints() {
        if (!source.hasCells()) return () -> {};
        CellConstraints.of(source).requireChecked();
        Stream.concat(
                        Stream.of(source),
                        edit.catalog().referencesTo(source.oid()).stream()
                                .map(SqlCatalog.Reference::child))
                .filter(table -> !CellConstraints.of(table).isEmpty())
                .distinct()
                .forEach(table -> {
                    long rows =
                            new ConstraintSweep(edit.context(), edit.database(), table).mendKeys();
                    if (rows > 0)
                        notice(
                                "rows that broke a key were changed or removed in \""
                                        + table.name()
                                        + "\": "
                                        + rows);
                });
        return new TableShares(edit.database(), source).requireNoneFrozen(edit.catalog());
    }

    /// No sweep will complete the cascades from the converted parent. Its earlier deletions have no
    /// marks, so the writers of its children must start again.
    private void requireNoOrphans() {
        childrenToCopy().forEach(child -> new StorageUpdate(edit).copy(child));
        for (SqlCatalog.Reference from : edit.catalog().referencesTo(target.oid()))
            new TableBuilder(edit.context(), from.child()).validateForeignKey(from.key());
    }

    private List<TableDefinition> childrenToCopy() {
        if (!source.hasCells() || target.hasCells()) return List.of();
        return edit.catalog().referencesTo(source.oid()).stream()
                .map(SqlCatalog.Reference::child)
                .filter(child -> child.oid() != source.oid())
                .distinct()
                .toList();
    }

    /// The children first, since their stop reads the batch log of this table too.
    private boolean stopWriters() {
        childrenToCopy()
                .forEach(child ->
                        AvailableWrites.of(edit.context().transaction()).stopped().stop(child));
        return users.stopWriters();
    }

    private void copyOnline() {
        try (KvConversions.Changes changes =
                store.conversions().follow(keyspace(), copier.sourceKeys())) {
            beginScan();
            do {
                catchUp(changes);
                progress.beginPhase("waiting for writers before the switch", 0);
            } while (!stopWriters() || !finishes(changes));
        }
    }

    /// False if the writers go on again.
    private boolean finishes(KvConversions.Changes changes) {
        progress.beginPhase("converting: scanning the last changes", 0);
        lastRowMicros = edit.database().unixMicros();
        try {
            changes.catchUp(this::copy, this::idleWhileWritersWait);
            if (users.stopReaders()) return true;
        } catch (SilentShard _) {
            showWait("a shard to deliver its last changes");
        }
        users.resume();
        return false;
    }

    private void idleWhileWritersWait(Optional<String> obstacle) {
        idle(obstacle);
        if (edit.database().unixMicros() - lastRowMicros > MAX_IDLE_SWITCH_MICROS)
            throw new SilentShard();
    }

    private void beginScan() {
        progress.beginPhase(
                "converting: scanning table", TableBuilder.estimatedRows(edit.context(), source));
    }

    private void catchUp(KvConversions.Changes changes) {
        for (long beforeMicros = Long.MAX_VALUE; ; ) {
            long startMicros = edit.database().unixMicros();
            changes.catchUp(this::copyPatiently, this::idle);
            long micros = edit.database().unixMicros() - startMicros;
            if (micros < SHORT_ROUND_MICROS || micros >= beforeMicros) return;
            beforeMicros = micros;
            progress.beginPhase("converting: scanning changes", 0);
        }
    }

    private void copyWhileWritersWait() {
        edit.notice(
                Notice.of(
                        "table \""
                                + source.name()
                                + "\" has no feed, so its writers wait while its rows are copied"));
        while (!stopWriters()) edit.database().waitLimit().check();
        beginScan();
        KeyRange keys = copier.sourceKeys();
        Consistency level =
                source.storage().keyspace().transactional() ? Consistency.LINEARIZABLE : null;
        new KvCursor(
                        scan -> store.scan(scan, level),
                        new KvScan(
                                keyspace(),
                                keys.from(),
                                keys.until(),
                                KvCursor.MAX_PAGE_ROWS,
                                null))
                .forEachPage(page ->
                        copy(
                                page.stream()
                                        .map(row -> new Change(row.key(), row.value(), true))
                                        .toList()));
        if (!users.stopReaders()) throw TableSwitch.interrupted();
    }

    /// Only cells have timestamps by which a write that arrives late does no harm.
    private void copyPatiently(List<Change> changes) {
        while (true) {
            try {
                copy(changes);
                return;
            } catch (KvException failure) {
                if (!target.hasCells()
                        || !(failure.isOverload()
                                || failure.kind() == KvException.Kind.UNAVAILABLE)) throw failure;
                if (!failure.isOverload())
                    showWait(
                            "all replicas of the new storage; capstan status shows which node is away");
            }
            store.conversions().pause(RETRY_MILLIS);
            keepAlive(0);
        }
    }

    private void copy(List<Change> changes) {
        int rows = copier.copy(changes);
        copiedRows += rows;
        lastRowMicros = edit.database().unixMicros();
        progress.advance(rows);
        keepAlive(changes.stream().mapToLong(row -> row.key().length()).sum());
        if (isNoticeDue()) notice(copiedRows + " rows copied so far");
    }

    private void idle(Optional<String> obstacle) {
        keepAlive(0);
        if (obstacle.isPresent() && isNoticeDue()) showWait("a shard: " + obstacle.get());
    }

    private void keepAlive(long bytes) {
        edit.database().waitLimit().check();
        edit.change().keepAlive(bytes);
        users.keepAlive();
    }

    private void showWait(String what) {
        edit.change().keepAlive(0);
        progress.beginPhase("waiting for " + what, 0);
        if (!what.equals(awaited)) notice("waiting for " + what);
        awaited = what;
    }

    private boolean isNoticeDue() {
        return edit.database().unixMicros() - lastNoticeMicros > NOTICE_INTERVAL_MICROS;
    }

    private void notice(String text) {
        lastNoticeMicros = edit.database().unixMicros();
        edit.notice(Notice.of("converting \"" + source.name() + "\": " + text));
    }

    private String keyspace() {
        return source.storage().keyspace().name();
    }
}
