package io.capstan.sql.session;

import io.capstan.core.time.HybridTime;
import io.capstan.sql.access.PastRights;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.api.LogPosition;
import io.capstan.sql.api.ReplicationSlot;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.memory.StatementMemory;
import io.capstan.sql.replication.CommitStream;
import io.capstan.sql.replication.StreamOptions;
import io.capstan.sql.replication.StreamSession;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.ReplicaIdentity;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.WaitLimit;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One use of a slot: it takes the slot, opens its stream with the session's rights and memory, and
/// records how far the reader has come, or why the slot is lost.
final class SlotReader implements StreamSession, WaitLimit {
    private static final int MAX_LAST_CATALOGS = 16;

    private final SessionContext context;
    private final @Nullable StatementRunner runner;
    private final StreamOptions options;
    private final Set<String> lackedPublications = new TreeSet<>();
    private final Map<Integer, SqlCatalog> lastCatalogs = new TreeMap<>();
    private ReplicationSlot slot;
    private Runnable duringLongWork = () -> {};
    private long confirmed;
    private long sent;
    private boolean isInStatement;

    /// Takes the slot; [#read] must follow. `runner` is null within a statement.
    SlotReader(
            SessionContext context,
            @Nullable StatementRunner runner,
            String name,
            StreamOptions options) {
        this.context = context;
        this.runner = runner;
        this.options = options;
        SqlCatalog today = context.statement().newestCatalogOf(context.database().name());
        options.publications().forEach(publication -> requirePublication(today, publication));
        slot = context.slots().take(name);
        confirmed = slot.confirmed();
        sent = confirmed;
    }

    private static void requirePublication(SqlCatalog catalog, String name) {
        if (Publication.named(catalog, name).isEmpty())
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT, "publication \"%s\" does not exist", name);
    }

    /// Passes the stream after `start`, or after the slot's position if that is later, and then
    /// releases the slot.
    void read(long start, Runnable whileWaiting, Consumer<CommitStream> reader) {
        duringLongWork = whileWaiting;
        StatementMemory memory = context.memory().outlasting();
        try (CommitStream stream = open(Math.max(start, confirmed), memory)) {
            reader.accept(stream);
        } catch (SqlHistory.Gap gap) {
            slot = slot.lost(String.valueOf(gap.getMessage()));
            throw SessionSlots.lost(slot);
        } finally {
            memory.close();
            context.slots()
                    .release(
                            slot,
                            stored ->
                                    slot.loss()
                                            .map(stored::lost)
                                            .orElse(stored)
                                            .at(confirmed, sent));
        }
    }

    private CommitStream open(long start, StatementMemory memory) {
        SqlHistory history = history();
        if (history.databaseId() != slot.databaseId())
            throw new SqlHistory.Gap("its database was dropped, renamed or replaced by a copy");
        if (start > confirmed && start > LogPosition.reachedAt(history.settle()))
            throw SqlErrors.of(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "requested starting point %s is ahead of the database",
                            LogPosition.text(start))
                    .withHint(
                            "The position may be that of another server. Start at 0/0 to continue where the slot is.");
        memory.adjust(2L * SqlHistory.BUFFER_BYTES);
        return new CommitStream(
                history,
                this,
                options,
                start,
                new MemoryBudget(memory, context.memoryLimitBytes()),
                context.environment().maxPendingChangeBytes());
    }

    SqlHistory history() {
        return context.slots().history(this);
    }

    /// A position beyond `streamPosition` must be a mistake, and would skip transactions.
    void confirm(long position, long streamPosition) {
        sent = streamPosition;
        confirmed = Math.max(confirmed, Math.min(position, streamPosition));
    }

    /// Stores the positions. Throws if the slot was lost, dropped or taken meanwhile.
    void save() {
        slot = context.slots().update(slot, stored -> stored.at(confirmed, sent));
        if (slot.loss().isPresent()) throw SessionSlots.lost(slot);
    }

    /// Up to where the slot has stored the reader's position.
    long saved() {
        return slot.confirmed();
    }

    @Override
    public FunctionContext functions() {
        return context.functions();
    }

    @Override
    public <T> T inStatement(Supplier<T> work) {
        if (runner == null || isInStatement) return work.get();
        isInStatement = true;
        try {
            return runner.run(StatementRunner.Mode.PLANNING, work);
        } finally {
            isInStatement = false;
        }
    }

    @Override
    public Set<Integer> requireRights(
            TableDefinition table, SqlCatalog past, SqlCatalog committed, HybridTime time) {
        context.access().beginStatement();
        if (context.access().isSuperuser()) return new TreeSet<>();
        return inStatement(() -> hiddenColumns(table, past, committed, time));
    }

    /// For a table that is gone, its last privileges count.
    private Set<Integer> hiddenColumns(
            TableDefinition table, SqlCatalog past, SqlCatalog committed, HybridTime time) {
        SessionAccess access = context.access();
        context.slots().requireRight();
        SqlCatalog today = context.statement().newestCatalogOf(context.database().name());
        Rights rights =
                access.rights()
                        .in(
                                today.entry(table.oid()).isPresent()
                                        ? today
                                        : lastWith(table.oid(), past, time));
        TableDefinition present = rights.catalog().table(table.oid());
        ChangeFunction.requireAllRows(access, rights, present, "a replication slot");
        Set<Integer> hidden = new TreeSet<>();
        if (!rights.administers(present))
            for (TableColumn column : table.columns())
                if (present.position(column.number()) < 0) hidden.add(column.number());
        // Without these a subscriber would not find the old row, and skip the change.
        if (hidden.removeAll(ReplicaIdentity.of(past, table).columns())
                && !PastRights.readsAllHistory(rights.who())) {
            requireEarlierRights(table, past);
            requireEarlierRights(table, committed);
        }
        return hidden;
    }

    private void requireEarlierRights(TableDefinition table, SqlCatalog past) {
        SessionAccess access = context.access();
        try {
            ChangeFunction.requireAllRows(
                    access, access.rights().in(past), table, "a replication slot");
        } catch (SqlException denial) {
            throw denial.withDetail(
                            "A change needs a dropped column of the replica identity, which the role could not read at that time.")
                    .withHint("Grant " + RoleGraph.READ_ALL_HISTORY + " to the role.");
        }
    }

    /// The last catalog that had a dropped table, which `past` has at about `time`.
    private SqlCatalog lastWith(int tableOid, SqlCatalog past, HybridTime time) {
        SqlCatalog last = lastCatalogs.get(tableOid);
        if (last != null) return last;
        last = past;
        SqlHistory history = history();
        HybridTime now = history.settle();
        try (SqlHistory.Catalogs catalogs = history.catalogs(time)) {
            if (catalogs.catalog().entry(tableOid).isPresent()) last = catalogs.catalog();
            while (catalogs.advance(now).isPresent()
                    && catalogs.catalog().entry(tableOid).isPresent()) last = catalogs.catalog();
        }
        if (lastCatalogs.size() == MAX_LAST_CATALOGS) lastCatalogs.clear();
        lastCatalogs.put(tableOid, last);
        return last;
    }

    @Override
    public void lacksPublication(String name, long position) {
        requirePublication(context.statement().newestCatalogOf(context.database().name()), name);
        if (lackedPublications.add(name))
            context.settings()
                    .notice(
                            Notice.warning(
                                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                    SqlErrors.format(
                                            "publication \"%s\" did not exist at %s, so it publishes only later changes",
                                            name, LogPosition.text(position))));
    }

    @Override
    public void check() {
        context.deadline().check();
        duringLongWork.run();
    }

    @Override
    public long lockTimeoutMillis() {
        return 0;
    }
}
