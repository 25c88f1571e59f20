package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireReader;
import io.capstan.dynamo.table.IndexRebuild;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.OwnTable;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// The definitions of all tables, by name in the Capstan table `dynamodb-tables`, and this node's
/// cache of them.
///
/// The cache may be old. That is safe, because slots know their own rules and refuse calls for
/// another incarnation or an unknown index, and because a request that is rejected on the grounds
/// of a cached definition is tried again with a new one.
public final class Catalog {
    private static final String TABLE = "dynamodb-tables";

    /// How often, and how long apart, a request is repeated if its table exists but cannot be
    /// reached by its id yet. Then it is refused.
    private static final int MAX_LAGS = 40;

    private static final Duration LAG_PAUSE = Duration.ofMillis(50);

    /// The most cached tables. Then the cache is emptied.
    private static final int MAX_CACHED = 10_000;

    private final GatewayNode node;
    private final Storage storage;
    private final Map<String, Table> cached = new LinkedHashMap<>();

    public Catalog(GatewayNode node) {
        this.node = node;
        this.storage = new Storage(node.cluster(), node.loop());
    }

    /// One of the gateway's own tables, which is created when it is first needed.
    Promise<TableEntry> ownTable(String name, int shards) {
        return Storage.writing(new OwnTable(node, name, shards).entry());
    }

    Promise<TableEntry> ensureTable(String name, SortedMap<String, String> options) {
        return Storage.writing(node.cluster().ensureTable(name, options));
    }

    private Promise<TableId> id() {
        Optional<TableEntry> known = node.view().table(TABLE);
        if (known.isPresent()) return Promise.of(known.get().id());
        return ownTable(TABLE, 1)
                .map(TableEntry::id)
                .recover(
                        ApiException.class,
                        failure -> {
                            throw Storage.unavailable(failure.text());
                        });
    }

    boolean exists() {
        return node.view().table(TABLE).isPresent();
    }

    public Promise<Optional<TableDefinition>> find(String name) {
        return id().then(id -> storage.get(id, Storage.LATEST, Bytes.utf8(name)))
                .map(this::definitionIn);
    }

    private Optional<TableDefinition> definitionIn(Optional<Row> row) {
        return row.map(this::definitionIn);
    }

    /// All nodes derive the same definition from a recovery. The next change stores it.
    private TableDefinition definitionIn(Row row) {
        TableDefinition stored = TableDefinition.decode(row.value());
        Bytes recovery = node.view().lastRecovery();
        if (recovery.isEmpty() || !node.view().allows(Feature.HISTORY_EPOCHS)) return stored;
        return IndexRebuild.afterRecovery(stored, new HybridTime(recovery.longAt(0)).millis());
    }

    /// The latest entry, which this node's view may not have yet.
    public Promise<Optional<TableEntry>> entryOf(String name) {
        return storage.get(
                        TableId.SYSTEM,
                        Storage.LATEST,
                        CatalogKeys.table(TableDefinition.storageName(name)))
                .map(row ->
                        row.map(found ->
                                        TableEntryCodec.INSTANCE.read(
                                                new WireReader(found.value())))
                                .filter(entry -> entry.policy().keepsPrefixes()));
    }

    /// Shows the visitor the definitions with names after this one, in order, until it returns
    /// false.
    public Promise<Nothing> visit(
            String after, boolean isConsistent, Predicate<TableDefinition> visitor) {
        List<Consistency> levels = isConsistent ? Storage.LATEST : List.of(Consistency.EVENTUAL);
        Bytes[] position = {Bytes.utf8(after)};
        return id().then(id ->
                Promise.until(() ->
                        storage.submit(
                                        id,
                                        levels,
                                        new Query.Scan(
                                                RowKeys.after(position[0]),
                                                Bytes.EMPTY,
                                                128,
                                                Bytes.EMPTY))
                                .map(result -> {
                                    Result.Rows page = (Result.Rows) result;
                                    for (Row row : page.rows())
                                        if (!visitor.test(definitionIn(row))) return true;
                                    position[0] = page.continuation();
                                    return position[0].isEmpty();
                                })));
    }

    /// Replaces a definition atomically; empty stands for none. `change` may run several times, and
    /// may throw.
    public Promise<Optional<TableDefinition>> change(
            String name, UnaryOperator<Optional<TableDefinition>> change) {
        Bytes key = Bytes.utf8(name);
        return id().then(id ->
                storage.get(id, Storage.LATEST, key)
                        .then(row -> {
                            Optional<TableDefinition> before = definitionIn(row);
                            Optional<TableDefinition> after = change.apply(before);
                            if (after.equals(before)) return Promise.of(after);
                            Mutation write =
                                    after.isPresent()
                                            ? put(key, after.get())
                                            : new Mutation.Delete(key);
                            return storage.replace(id, row, write)
                                    .then(isWritten -> {
                                        cached.remove(name);
                                        return isWritten ? Promise.of(after) : change(name, change);
                                    });
                        }));
    }

    /// Reads the table anew. Only an active one is found.
    public Promise<Table> load(String name) {
        cached.remove(name);
        return find(name)
                .then(found -> {
                    TableDefinition definition =
                            found.filter(each -> each.state() == TableDefinition.State.ACTIVE)
                                    .orElseThrow(Storage::notFound);
                    return entryOf(name)
                            .map(entry -> {
                                Table table =
                                        new Table(definition, entry.orElseThrow(Storage::notFound));
                                if (cached.size() == MAX_CACHED) cached.clear();
                                cached.put(name, table);
                                return table;
                            });
                });
    }

    public void forget(String name) {
        cached.remove(name);
    }

    /// Only slots can tell an old incarnation, so a table without them must agree with the view.
    private Promise<Table> open(String name) {
        Table table = cached.get(name);
        TableEntry entry =
                table == null ? null : node.view().table(table.entry().name()).orElse(null);
        if (table == null || entry == null || !entry.id().equals(table.entry().id()))
            return load(name);
        return Promise.of(new Table(table.definition(), entry));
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

    private Mutation put(Bytes key, TableDefinition table) {
        var put = new Mutation.Put(key, table.encode());
        return table.state() == TableDefinition.State.DELETING
                        && node.view().allows(Feature.FREEING_PUTS)
                ? FreeingPuts.declare(put)
                : put;
    }
}
