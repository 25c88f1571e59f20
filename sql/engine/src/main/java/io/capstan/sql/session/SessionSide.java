package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.access.SessionRoles;
import io.capstan.sql.binder.BoundStatement;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.layout.SequenceCounter;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.OnPartition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.session.setting.Setting;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.tentative.Journal;
import io.capstan.sql.tentative.OpenSides;
import io.capstan.sql.tentative.OpenSides.Episode;
import io.capstan.sql.tentative.RecordedUser;
import io.capstan.sql.tentative.ReplayRules;
import io.capstan.sql.tentative.SideSequences;
import io.capstan.sql.tentative.SideStore;
import io.capstan.sql.tentative.StatementTrace;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.tentative.Trace;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.UnreadValue;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Moves a session between the cluster and its side's view of the database, and records its
/// transactions while it is on the side. See sql/design/tentative-commits.md.
///
/// Invariant: it moves only between transactions. One that began on the other side of a move fails
/// with 40001.
final class SessionSide implements SideStore.Recorder {
    /// A statement waits so long for the end of a replay, and then fails with 57P03.
    private static final long MAX_WAIT_MILLIS = 60_000;

    private static final long POLL_MILLIS = 20;

    private final SessionContext context;
    private final Engine engine;
    private final OpenSides sides;
    private final KvDatabase cluster;
    private @Nullable Episode episode;
    private @Nullable Trace trace;
    private SortedMap<String, String> firstSettings = new TreeMap<>();
    private @Nullable RecordedUser firstUser;
    private boolean isReplaying;

    SessionSide(SessionContext context, Engine engine) {
        this.context = context;
        this.engine = engine;
        sides = engine.sides();
        cluster = context.database().store();
    }

    Engine engine() {
        return engine;
    }

    boolean isTentative() {
        return episode != null;
    }

    /// Null unless the transaction is recorded or replayed.
    @Nullable Trace trace() {
        return trace;
    }

    private @Nullable Episode wanted() {
        return sides.isEmpty()
                        || isReplaying
                        || context.settings().get(Setting.TENTATIVE).equals(OnPartition.REFUSE)
                ? null
                : sides.of(context.database().name());
    }

    /// The event loop runs only ordinary statements.
    boolean needsThread() {
        return episode != null || awaitsJournal() || wanted() != null;
    }

    private boolean awaitsJournal() {
        return sides.awaitsJournalOf(context.database().name()) && !isReplaying;
    }

    /// Call it before a statement is planned or run.
    void follow() {
        TransactionState state = context.state();
        if (!needsThread() || state.isInBlock() || state.started() != null) return;
        context.deadline().requireThread();
        while (awaitsJournal()) context.deadline().sleep(POLL_MILLIS);
        Episode next = wanted();
        for (long waited = 0; next != null && next.isSealed(); next = wanted()) {
            if (waited >= MAX_WAIT_MILLIS)
                throw new SqlException(
                                SqlState.CANNOT_CONNECT_NOW,
                                "the tentative commits of "
                                        + next.name()
                                        + " are not all replayed yet")
                        .withHint(
                                "Try again, or use a node of another side. The view capstan_sides shows the progress.");
            context.deadline().sleep(POLL_MILLIS);
            waited += POLL_MILLIS;
        }
        if (!Objects.equals(next, episode)) moveTo(next);
    }

    private void moveTo(@Nullable Episode next) {
        episode = next;
        if (next == null) context.database().useCluster();
        else
            context.database()
                    .useView(
                            new SideStore(cluster, next, this, context.deadline()),
                            next.catalogs());
        context.statement().forgetNames();
        endTransaction();
    }

    /// Call it before a transaction goes on, or commits writes.
    void requireSameSide() {
        if (!Objects.equals(wanted(), episode))
            throw new SqlException(
                            SqlState.SERIALIZATION_FAILURE,
                            episode == null
                                    ? "this side has lost the majority, and now commits tentatively"
                                    : "this session has stopped committing tentatively")
                    .withHint("Run the transaction again.");
    }

    void endTransaction() {
        if (episode != null || trace != null)
            use(episode == null ? null : new Trace(context.statement().undoLog()));
    }

    private void use(@Nullable Trace next) {
        trace = next;
        context.sequencesOnLoop()
                .drawBy(
                        next == null
                                ? null
                                : (sequence, ordinary) ->
                                        next.drawNumber(
                                                sequence.oid(),
                                                isReplaying ? ordinary : () -> draw(sequence)));
    }

    private long draw(SequenceDefinition sequence) {
        Database view = context.database();
        Bytes atBase =
                view.store()
                        .get(
                                view.keyspace(),
                                StorageKeys.sequenceCounter(sequence.counterId()),
                                null);
        var journal =
                new Journal(
                        engine.inBackground(cluster, view.name(), context.deadline()),
                        Objects.requireNonNull(episode).journal());
        return new SideSequences(journal).next(sequence, SequenceCounter.decode(sequence, atBase));
    }

    /// The result of `currval` or `lastval`. A replay has another session, so it takes the recorded
    /// one.
    long currentValue(LongSupplier ofSession) {
        return trace == null
                ? ofSession.getAsLong()
                : trace.drawNumber(TentativeTransaction.Draw.CURRENT_VALUE, ofSession);
    }

    /// The same for a function whose result depends on the session or its node.
    @Nullable Object sessionValue(
            String function, SqlType type, Supplier<@Nullable Object> ofSession) {
        if (trace == null) return ofSession.get();
        Bytes stored =
                trace.sessionValue(
                        function,
                        () -> {
                            var out = new WireWriter();
                            ValueEncoding.write(out, type, ofSession.get());
                            return out.take();
                        });
        return ValueEncoding.read(new WireReader(stored), type);
    }

    /// For a session that only replays. Its next transaction runs their record.
    Trace replay(ReplayRules rules) {
        TentativeTransaction record = rules.record();
        context.state().repeat(record.startMicros(), record.rowVersion());
        var next = new Trace(context.statement().undoLog());
        next.expect(record.changes(), rules.dispensableAssignments());
        use(next);
        return next;
    }

    void beReplaying() {
        isReplaying = true;
    }

    /// Null for a statement that needs no step. It `isAlone` if it is its whole transaction.
    @Nullable StatementTrace begin(
            PlannedStatement statement, @Nullable Object[] parameters, boolean isAlone) {
        if (trace == null || !SideRules.needsStep(statement, isAlone && trace.isEmpty()))
            return null;
        SideRules.obstacle(statement).ifPresent(trace::obstruct);
        if (trace.isEmpty()) {
            firstSettings = new TreeMap<>(context.settings().snapshot().effective());
            SessionRoles roles = context.access().roles();
            firstUser = RecordedUser.of(roles.login(), roles);
        }
        List<SqlType> types = statement.parameterTypes();
        List<UnreadValue> sent = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) sent.add(asSent(types.get(i), parameters[i]));
        var request =
                new Request(statement.text(), types.stream().map(SqlType::oid).toList(), sent);
        return trace.begin(request, context.deadline().startMicros());
    }

    private static UnreadValue asSent(SqlType type, @Nullable Object value) {
        if (value instanceof UnreadValue unread) return unread;
        return new UnreadValue(
                value == null ? null : TextFormat.encode(type, value, TypeContext.UTC), false);
    }

    void beginCommit() {
        if (episode != null && trace != null) trace.beginCommit(context.deadline().startMicros());
    }

    void beforeStoreCommit() {
        if (trace != null) trace.end();
    }

    /// Whether the statement would change nothing on this side, and has had its notice. A replay
    /// might create the object, so the transaction cannot write.
    boolean skips(Ddl ddl) {
        if (episode == null || trace == null) return false;
        Optional<String> existing = SideRules.existingObject(ddl, context.names());
        if (existing.isEmpty()) return false;
        context.requireReadWrite(DdlStatements.command(ddl));
        trace.obstruct(DdlStatements.command(ddl));
        context.settings().notice(Notice.of(existing.get() + " already exists, skipping"));
        return true;
    }

    /// For any statement, also inside a routine.
    void beforeRun(Statement syntax) {
        if (episode == null) return;
        SideRules.requireAllowed(syntax);
        if (syntax instanceof Command.Do || syntax instanceof Command.Call) beforeRoutine();
    }

    /// A routine may write nothing because it finds its work done.
    private void beforeRoutine() {
        if (trace != null && !context.settings().isReadOnly()) trace.callsRoutine();
    }

    /// For any statement that uses rows, also inside a routine.
    void beforeRows(BoundStatement statement, boolean writes) {
        if (trace == null) return;
        if (writes) trace.writesRows();
        if (statement.locksRows()) trace.locksRows();
        if (statement.mayOrderRows()) trace.ordersRows();
        if (writes && SideRules.writesConsistentTable(statement)) trace.triesToWrite();
        if (statement.callsVolatileRoutines()) beforeRoutine();
    }

    /// The statement reads or writes the table.
    void use(TableDefinition table) {
        if (episode == null || trace == null) return;
        if (episode.ownKeyspaces().contains(table.storage().keyspace().name())) return;
        if (table.storage().isTemporary()) trace.obstruct("temporary tables");
        else if (!table.storage().keyspace().transactional())
            trace.obstruct("tables without isolation");
        else if (table.storage().isKeyValueTable()
                || !OnPartition.continues(context.statement().catalog(), table))
            throw SideStore.mustWait(
                    "table \"" + table.name() + "\", which has on_partition = 'refuse',");
    }

    @Override
    public void read(Bytes key) {
        if (trace != null) trace.read(PartitionedKeys.original(key));
    }

    @Override
    public void locked(Bytes key) {
        if (trace != null) trace.locked(PartitionedKeys.original(key));
    }

    @Override
    public boolean commitsWrites() {
        return trace != null && trace.commitsWrites();
    }

    @Override
    public TentativeTransaction record(Collection<Bytes> storedKeys) {
        List<Bytes> writtenKeys = storedKeys.stream().map(PartitionedKeys::original).toList();
        Trace whole = Objects.requireNonNull(trace);
        List<Step> steps = whole.steps();
        return new TentativeTransaction(
                Objects.requireNonNull(firstUser),
                SideRules.settingsToRecord(context.settings().resetValues()),
                SideRules.settingsToRecord(firstSettings),
                context.settings().isolation(),
                context.state().startMicros(),
                context.state().ids().rowVersion(),
                steps,
                whole.changes(),
                whole.reliedOn(writtenKeys),
                whole.claimed(writtenKeys),
                whole.lockedKeys());
    }
}
