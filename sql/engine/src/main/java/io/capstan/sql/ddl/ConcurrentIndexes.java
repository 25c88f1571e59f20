package io.capstan.sql.ddl;

import io.capstan.core.format.Feature;
import io.capstan.sql.ddl.OnlineSteps.Origin;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexDefinition.State;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.SqlCatalog.TableIndex;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TableLockMode;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.OutgrownIndexes;
import io.capstan.sql.table.transaction.TableProtection;
import io.capstan.sql.table.write.BuildHeartbeat;
import io.capstan.sql.table.write.IndexValidation;
import io.capstan.sql.table.write.ResumableBuild;
import io.capstan.sql.table.write.WriteContext;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// CREATE INDEX, DROP INDEX and REINDEX with CONCURRENTLY. Each arrow is one of the [OnlineSteps]:
///
/// | statement | states of the index |
/// | --- | --- |
/// | create | → `READY`, built from a snapshot → `VALID`, after [IndexValidation] |
/// | create, for a large table | → `DEAD` → `READY` → `VALID`, each after a part of a [ResumableBuild] |
/// | drop | `VALID` → `READY` → `DEAD` → gone |
/// | reindex | creates a second index, which on becoming valid hands its storage to the first and takes the old one as `REPLACED` → `READY` → `DEAD` → gone |
///
/// A statement that fails leaves the state that it has reached. REINDEX continues a resumable build
/// from there, and a node runs it if the build's [BuildHeartbeat] has stood still. Other schema
/// changes can come between two steps, so each step looks its index up again.
public final class ConcurrentIndexes {
    static final String SUFFIX = " CONCURRENTLY";

    private final OnlineSteps.Session session;
    private final OnlineSteps steps;
    private final WriteContext context;
    private final Ddl statement;

    public ConcurrentIndexes(OnlineSteps.Session session, Ddl statement) {
        this.session = session;
        this.steps = new OnlineSteps(session);
        this.context = session.context();
        this.statement = statement;
    }

    public static boolean handles(Ddl statement) {
        return (statement instanceof Ddl.CreateIndex create && create.concurrently())
                || (statement instanceof Ddl.Drop drop && drop.concurrently())
                || (statement instanceof Ddl.Reindex reindex && reindex.concurrently());
    }

    /// The indexes of temporary and available tables change in one step, which stops no writer.
    public static boolean needsOneStep(Ddl statement, CatalogNamespace names) {
        QualifiedName name =
                statement instanceof Ddl.CreateIndex create
                        ? create.table()
                        : statement instanceof Ddl.Drop drop
                                ? drop.names().getFirst()
                                : ((Ddl.Reindex) statement).name();
        return names.findIndex(name)
                .map(found -> found.table().oid())
                .or(() -> names.relation(name.schema(), name.name()).map(Relation::oid))
                .filter(oid ->
                        SchemaDefinition.isTemporary(oid)
                                || (names.catalog().entry(oid).orElse(null)
                                                instanceof TableDefinition table
                                        && table.hasCells()))
                .isPresent();
    }

    /// The statement's name in messages.
    public String command() {
        return DdlStatements.command(statement) + SUFFIX;
    }

    /// Returns the command tag.
    public String run() {
        return context.progress()
                .show(
                        command(),
                        0,
                        0,
                        () -> {
                            if (statement instanceof Ddl.CreateIndex create) create(create);
                            else if (statement instanceof Ddl.Drop drop) drop(drop);
                            else reindex((Ddl.Reindex) statement);
                            return DdlStatements.command(statement);
                        });
    }

    private <T> T firstStep(Function<SchemaEdit, T> change) {
        return steps.run(
                "waiting for writers before build",
                () -> {
                    context.transaction()
                            .database()
                            .store()
                            .require(Feature.CONCURRENT_INDEXES, command());
                    session.access().requireFor(statement, DdlStatements.command(statement));
                    return steps.edit(change);
                });
    }

    private void create(Ddl.CreateIndex create) {
        firstStep(edit -> new Indexes(edit).create(create))
                .ifPresent(built -> complete(built, isResumable(built), ConcurrentIndexes::valid));
    }

    private static boolean isResumable(TableIndex added) {
        return !added.index().isMaintained();
    }

    private static TableDefinition valid(SchemaEdit unused, TableIndex complete) {
        return complete.table().with(complete.index().with(State.VALID));
    }

    /// Gives the table's definition for the moment at which its index has proved complete.
    private interface Completion {
        TableDefinition of(SchemaEdit edit, TableIndex complete);
    }

    /// The commit requires the table's version that the validation has seen, so no restore or other
    /// change can come between the two. A rewrite of the table may have completed the index.
    private void complete(TableIndex built, boolean isResumable, Completion completion) {
        BuildHeartbeat heartbeat = heartbeatOf(built);
        Runnable beat = isResumable ? heartbeat::beatIfDue : () -> {};
        try {
            while (isResumable
                    && !steps.run("waiting for writers before build", beat, () -> fill(built)))
                context.functions().checkInterrupt();
            while (!steps.run(
                    "waiting for writers before validation",
                    beat,
                    () -> validate(built, isResumable, completion)))
                context.functions().checkInterrupt();
        } catch (SqlException | KvException failure) {
            if (isResumable && !isOfCluster(failure)) heartbeat.stop();
            throw failure;
        }
    }

    private BuildHeartbeat heartbeatOf(TableIndex built) {
        return new BuildHeartbeat(session.database(), built.index().storageId());
    }

    /// Whether neither the user nor the rows have ended the build, so that a node may continue it.
    private static boolean isOfCluster(RuntimeException failure) {
        SqlState state =
                failure instanceof KvException store
                        ? store.kind().state()
                        : ((SqlException) failure).state();
        return state == SqlState.CANNOT_CONNECT_NOW
                || state == SqlState.INSUFFICIENT_RESOURCES
                || state == SqlState.TRANSACTION_RESOLUTION_UNKNOWN
                || state == SqlState.SERIALIZATION_FAILURE;
    }

    /// Whether another session has completed the build. That of a twin has then moved its storage.
    private boolean isComplete(TableIndex built) {
        return context.transaction().catalog().entry(built.table().oid()).orElse(null)
                        instanceof TableDefinition table
                && table.indexes().stream()
                        .anyMatch(index ->
                                index.isValid() && index.storageId() == built.index().storageId());
    }

    /// Returns whether writers maintain the index.
    private boolean fill(TableIndex built) {
        if (isComplete(built)) return true;
        TableIndex found = stillBuilding(built, State.DEAD);
        if (found.index().isMaintained()) return true;
        return reserving(found, () -> resume(found).fill())
                && steps.edit(edit -> {
                    TableIndex now = stillBuilding(built, State.DEAD);
                    if (!now.index().isMaintained())
                        edit.putOnline(now.table().with(now.index().with(State.READY)));
                    return true;
                });
    }

    /// Returns whether the index is complete.
    private boolean validate(TableIndex built, boolean isResumable, Completion completion) {
        if (isComplete(built)) return true;
        TableIndex found = stillBuilding(built, State.READY);
        if (found.index().isValid()) return true;
        OnlineSteps.requireNoEarlierWriters(context, found.table());
        BooleanSupplier validation =
                () -> {
                    if (isResumable) return resume(found).validate();
                    new IndexValidation(context, found.table(), found.index()).run();
                    return true;
                };
        return reserving(found, validation)
                && steps.edit(edit -> {
                    edit.putOnline(completion.of(edit, stillBuilding(built, State.READY)));
                    return true;
                });
    }

    private ResumableBuild resume(TableIndex found) {
        return new ResumableBuild(context, found, session.origin() != Origin.ABANDONED_BUILD);
    }

    /// Runs the work as the table's owner, and keeps other schema changes away from the table.
    private boolean reserving(TableIndex found, BooleanSupplier work) {
        TableProtection protection = context.transaction().protection();
        protection.lockExplicitly(
                List.of(found.table()), TableLockMode.SHARE_UPDATE_EXCLUSIVE, true);
        protection.dependOn(found.table());
        return session.access().maintain(found.table().oid(), work::getAsBoolean);
    }

    private TableIndex stillBuilding(TableIndex built, State earliest) {
        return find(built)
                .filter(found ->
                        EnumSet.of(earliest, State.READY, State.VALID)
                                .contains(found.index().state()))
                .orElseThrow(() ->
                        SqlErrors.of(
                                        SqlState.UNDEFINED_OBJECT,
                                        "index \"%s\" was dropped while it was being built",
                                        built.index().name())
                                .because(SqlException.Reason.NOT_OF_CATALOG));
    }

    /// The index as the transaction's catalog has it.
    private Optional<TableIndex> find(TableIndex earlier) {
        SqlCatalog catalog = context.transaction().catalog();
        if (!(catalog.entry(earlier.table().oid()).orElse(null) instanceof TableDefinition table))
            return Optional.empty();
        return table.indexes().stream()
                .filter(index -> index.oid() == earlier.index().oid())
                .findFirst()
                .map(index -> new TableIndex(table, index));
    }

    private void drop(Ddl.Drop drop) {
        if (drop.names().size() > 1) throw unsupported("dropping multiple objects");
        if (drop.cascade()) throw unsupported("CASCADE");
        firstStep(
                        edit -> {
                            Optional<TableIndex> found =
                                    context.names().findIndex(drop.names().getFirst());
                            edit.tryOut(new DropStatement(edit, drop)::run);
                            return found;
                        })
                .ifPresent(index -> {
                    if (!index.index().isValid()) heartbeatOf(index).stop();
                    remove(index);
                });
    }

    private SqlException unsupported(String what) {
        return new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, command() + " does not support " + what);
    }

    private void remove(TableIndex index) {
        String phase = "waiting for readers before marking dead";
        while (steps.run(phase, () -> steps.edit(edit -> retreat(edit, index))))
            context.functions().checkInterrupt();
    }

    /// Returns whether the index still exists.
    private boolean retreat(SchemaEdit edit, TableIndex earlier) {
        TableIndex found = find(earlier).orElse(null);
        if (found == null) return false;
        IndexDefinition index = found.index();
        edit.tryOut(() -> {
            var removal = new CascadingDrop(edit);
            removal.removeIndex(found.table().oid(), index);
            removal.finish(false, "index " + index.name());
        });
        edit.putOnline(
                switch (index.state()) {
                    case VALID, FILLING, REPLACED -> found.table().with(index.with(State.READY));
                    case READY -> found.table().with(index.with(State.DEAD));
                    case DEAD -> found.table().without(index.oid());
                });
        return index.state() != State.DEAD;
    }

    private void reindex(Ddl.Reindex reindex) {
        for (TableIndex old :
                firstStep(edit -> new Reindexing(edit, reindex).concurrentTargets())) {
            Optional<TableIndex> unfinished = unfinishedBuildOf(old);
            if (unfinished.isEmpty() && session.origin() == Origin.ABANDONED_BUILD) continue;
            Optional<TableIndex> built =
                    unfinished.or(() ->
                            steps.run(
                                    "waiting for writers before build",
                                    () ->
                                            steps.edit(edit ->
                                                    find(old).map(now -> addTwin(edit, now)))));
            if (built.isEmpty()) continue;
            TableIndex twin = built.get();
            boolean isResumable = unfinished.isPresent() || isResumable(twin);
            context.progress().nameIndex(twin.table().oid(), twin.index().oid());
            if (twin.index().oid() == old.index().oid())
                complete(twin, true, ConcurrentIndexes::valid);
            else {
                complete(twin, isResumable, (edit, complete) -> swapStorage(edit, complete, old));
                remove(twin);
            }
            if (reindex.verbose())
                session.notice(Notice.of("index \"" + old.index().name() + "\" was reindexed"));
        }
    }

    /// The index itself, or the twin that an earlier REINDEX has left.
    private Optional<TableIndex> unfinishedBuildOf(TableIndex old) {
        return old.table().indexes().stream()
                .filter(index -> !index.isValid())
                .filter(index ->
                        session.transact(() -> ResumableBuild.targetOf(context, index))
                                == old.index().oid())
                .findFirst()
                .map(index -> new TableIndex(old.table(), index));
    }

    private TableIndex addTwin(SchemaEdit edit, TableIndex old) {
        String suffix =
                session.origin() == Origin.OUTGROWN_INDEX ? OutgrownIndexes.NEW_SUFFIX : "ccnew";
        IndexDefinition index = old.index();
        return edit.addOnline(
                old.table(),
                new IndexDefinition(
                                edit.newId(),
                                nameBeside(edit, old, suffix),
                                index.isUnique()
                                        ? IndexDefinition.Kind.UNIQUE
                                        : IndexDefinition.Kind.PLAIN,
                                0,
                                edit.newStorageId(old.table(), index.parts()),
                                index.parts(),
                                index.predicate(),
                                index.nullsDistinct())
                        .withBuckets(index.buckets()),
                index.oid());
    }

    /// The old index keeps its oid, and so its constraint, comments and foreign keys.
    private TableDefinition swapStorage(SchemaEdit edit, TableIndex twin, TableIndex earlier) {
        TableIndex old = find(earlier).orElse(null);
        // With other buckets it was rebuilt meanwhile, and the twin's keys do not fit it.
        if (old == null || old.index().buckets() != twin.index().buckets())
            return twin.table().with(twin.index().with(State.DEAD));
        String suffix =
                OutgrownIndexes.isSpare(twin.index()) ? OutgrownIndexes.OLD_SUFFIX : "ccold";
        IndexDefinition replaced =
                twin.index()
                        .withName(nameBeside(edit, old, suffix))
                        .withStorageId(old.index().storageId())
                        .with(old.index().isValid() ? State.REPLACED : old.index().state());
        return twin.table()
                .with(old.index().withStorageId(twin.index().storageId()))
                .with(replaced);
    }

    private static String nameBeside(SchemaEdit edit, TableIndex index, String suffix) {
        return GeneratedNames.choose(
                index.index().name(),
                List.of(),
                suffix,
                name -> edit.isNameTaken(index.table().schemaOid(), name));
    }
}
