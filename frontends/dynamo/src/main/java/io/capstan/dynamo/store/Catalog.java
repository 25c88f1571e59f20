package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Condition;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Query;
import io.capstan.core.time.HybridTime;
import io.capstan.dynamo.program.RulePrograms;
import io.capstan.dynamo.table.IndexRebuild;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.DefinitionStore;
import io.capstan.serving.store.OwnTable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The definitions of all tables, by name in the Capstan table `dynamodb-tables`, and this node's
/// cache of them.
///
/// The cache may be old. That is safe, because slots know their own rules and refuse calls for
/// another incarnation or an unknown index, and because a request that is rejected on the grounds
/// of a cached definition is tried again with a new one.
public final class Catalog extends DefinitionStore<TableDefinition, Table> {
    private static final String TABLE = "dynamodb-tables";

    /// How often, and how long apart, a request is repeated if its table exists but cannot be
    /// reached by its id yet. Then it is refused.
    private static final int MAX_LAGS = 40;

    private static final Duration LAG_PAUSE = Duration.ofMillis(50);

    private static final Duration RETIRE_WAIT = Duration.ofSeconds(2);

    private final Storage storage;

    public Catalog(GatewayNode node) {
        super(node, TABLE);
        this.storage = new Storage(node.cluster(), node.loop());
    }

    /// One of the gateway's own tables, which is created when it is first needed.
    Promise<TableEntry> ownTable(String name, int shards) {
        return Storage.writing(new OwnTable(node, name, shards).entry());
    }

    /// All nodes derive the same definition from a recovery. The next change stores it.
    @Override
    protected TableDefinition decode(Bytes value) {
        TableDefinition stored = TableDefinition.decode(value);
        Bytes recovery = node.view().lastRecovery();
        if (recovery.isEmpty() || !node.view().allows(Feature.HISTORY_EPOCHS)) return stored;
        return IndexRebuild.afterRecovery(stored, new HybridTime(recovery.longAt(0)).millis());
    }

    @Override
    protected String storageName(String name) {
        return TableDefinition.storageName(name);
    }

    @Override
    protected Map<String, String> storageOptions(TableDefinition definition) {
        return PolicyTags.options(definition.tags());
    }

    @Override
    protected Table bind(TableDefinition definition, TableEntry entry) {
        return new Table(definition, entry);
    }

    @Override
    protected RuntimeException error(NodeOutcome outcome) {
        return Storage.error(outcome);
    }

    @Override
    protected boolean isLasting(RuntimeException error) {
        return error instanceof ApiException known && known.type() == ErrorType.VALIDATION;
    }

    /// The removal of an index, a stream or a time to live, and the notes of finished steps.
    @Override
    protected boolean freesSpace(TableDefinition before, TableDefinition after) {
        WriteRules old = before.rules();
        WriteRules next = after.rules();
        if (next.revision() == old.revision()) return !after.progress().equals(before.progress());
        return next.indexes().stream().allMatch(index -> old.index(index.id()).isPresent())
                && (next.stream() == null || old.stream() != null)
                && (next.expiryAttribute().isEmpty() || !old.expiryAttribute().isEmpty());
    }

    @Override
    protected TableDefinition published(TableDefinition prepared, TableDefinition latest) {
        return latest.with(TableDefinition.State.ACTIVE).withInstalled(prepared.rules().revision());
    }

    @Override
    protected Promise<Boolean> prepare(Table table) {
        if (table.rules().hasDerivedRows()) table.require("An index or a stream");
        return install(table);
    }

    /// False if a slot belongs to another incarnation. The last slot is first, so that two
    /// incarnations cannot share a table.
    Promise<Boolean> install(Table table) {
        if (!table.runsPrograms()) return Promise.of(true);
        List<Bytes> slots = table.rules().slots().prefixes();
        return beginLostHistories(table)
                .then(_ -> install(table, slots.getLast()))
                .then(isOwn ->
                        isOwn
                                ? Promise.all(
                                                slots.subList(0, slots.size() - 1),
                                                slot -> install(table, slot))
                                        .map(results -> !results.contains(false))
                                : Promise.of(false));
    }

    /// A slot without rules has lost all its rows in the recovery. Consumers of its stream may
    /// still hold its sequence numbers, so the next ones must leap.
    private Promise<?> beginLostHistories(Table table) {
        if (!table.definition().progress().rebuild().isRunning()
                || node.view().lastRecovery().isEmpty()) return Promise.done();
        var recovery = new HybridTime(node.view().lastRecovery().longAt(0));
        return Promise.all(
                table.rules().slots().prefixes(),
                slot ->
                        Storage.writing(
                                node.cluster()
                                        .write(
                                                table.entry().id(),
                                                List.of(
                                                        new Condition.Absent(
                                                                RowKind.RULES.in(slot))),
                                                List.of(
                                                        FreeingPuts.declare(
                                                                HistoryEpoch.begin(
                                                                        slot, recovery))))));
    }

    /// A recovery can lose a definition, but not all of its items. A creation under that name would
    /// take them for a slow node's leftover, and drop them.
    public Promise<?> requireNoSurvivingItems(String name) {
        if (node.view().lastRecovery().isEmpty()) return Promise.done();
        return find(name)
                .then(found ->
                        found.isPresent()
                                ? Promise.of(Optional.<TableEntry>empty())
                                : entryOf(name))
                .then(left ->
                        left.filter(entry -> entry.policy().has(Trait.TRANSACTIONS))
                                .map(entry -> hasRows(entry, Bytes.EMPTY))
                                .orElse(Promise.of(false)))
                // Another client may have begun the same creation meanwhile.
                .then(hasRows -> hasRows ? find(name).map(Optional::isPresent) : Promise.of(true))
                .map(isFree -> {
                    if (isFree) return true;
                    throw new ApiException(
                            ErrorType.VALIDATION,
                            "A recovery has lost the definition of table "
                                    + name
                                    + ", but not its items. Restore a backup, or give them up with: capstan table drop "
                                    + storageName(name));
                });
    }

    /// An operator may have created the storage beforehand.
    private Promise<Boolean> hasRows(TableEntry table, Bytes after) {
        var scan = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 1, after);
        return Storage.writing(node.cluster().scan(table.id(), Consistency.LINEARIZABLE, scan))
                .then(page -> {
                    if (page.rows().stream().anyMatch(row -> !HistoryEpoch.isKey(row.key())))
                        return Promise.of(true);
                    return page.continuation().isEmpty()
                            ? Promise.of(false)
                            : hasRows(table, page.continuation());
                });
    }

    private Promise<Boolean> install(Table table, Bytes slot) {
        return storage.tryCall(table, Storage.LATEST, RulePrograms.install(table.rules(), slot))
                .then(isInstalled ->
                        isInstalled.orElse(true)
                                ? Promise.of(isInstalled.isPresent())
                                : install(table, slot));
    }

    /// A table whose shards have no quorum must be deletable too.
    @Override
    protected Promise<?> retire(Table table) {
        if (!table.runsPrograms()) return Promise.done();
        return storage.bestEffort(
                Promise.all(
                        table.rules().slots().prefixes(),
                        slot ->
                                storage.tryCall(
                                        table,
                                        Storage.LATEST,
                                        RulePrograms.retire(table.rules(), slot))),
                RETIRE_WAIT,
                List.of());
    }

    /// Runs an operation with these tables, in their order. If it is rejected it must have had no
    /// effect, since it may run again.
    public <T> Promise<T> with(List<String> names, Function<List<Table>, Promise<T>> operation) {
        Promise<List<Table>> opened =
                names.size() == 1
                        ? open(names.getFirst()).map(List::of)
                        : Promise.all(names, this::open);
        return opened.then(tables -> attempt(tables, operation, 0));
    }

    private <T> Promise<T> attempt(
            List<Table> tables, Function<List<Table>, Promise<T>> operation, int lags) {
        return Promise.from(() -> operation.apply(tables))
                .recover(
                        ApiException.class,
                        error -> {
                            if (!error.mayDependOnDefinition()) throw error;
                            return Promise.all(tables, table -> load(table.name()))
                                    .then(latest -> {
                                        boolean isSame =
                                                latest.stream()
                                                        .map(Table::definition)
                                                        .toList()
                                                        .equals(
                                                                tables.stream()
                                                                        .map(Table::definition)
                                                                        .toList());
                                        if (isSame && error.type() != ErrorType.RESOURCE_NOT_FOUND)
                                            throw error;
                                        if (lags == MAX_LAGS)
                                            throw Storage.unavailable(
                                                    latest.stream()
                                                                    .anyMatch(table ->
                                                                            table.definition()
                                                                                    .progress()
                                                                                    .rebuild()
                                                                                    .isRunning())
                                                            ? "the global indexes are being rebuilt after a recovery"
                                                            : "this node cannot reach the table yet");
                                        return (isSame
                                                        ? storage.loop().pause(LAG_PAUSE)
                                                        : Promise.done())
                                                .then(_ -> attempt(latest, operation, lags + 1));
                                    });
                        });
    }
}
