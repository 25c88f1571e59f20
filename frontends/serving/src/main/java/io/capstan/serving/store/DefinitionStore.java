package io.capstan.serving.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.Definition.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// A gateway's definitions, each a row of an [OwnTable] under its name, with the Capstan tables
/// that store their rows. To create or delete one, [#change] its state and [#settle] it.
///
/// Invariants
/// 1. The row exists before its storage is created, and until that is dropped. So after a crash
///    [#visit] shows what is unfinished.
/// 2. A definition becomes active only when its storage is prepared.
/// 3. Every step can be repeated, and several nodes may take it at once.
///
/// @param <T> an active definition together with its storage
public abstract class DefinitionStore<D extends Definition<D>, T> {
    /// The most cached definitions. Then the cache is emptied.
    private static final int MAX_CACHED = 10_000;

    private static final int PAGE_ROWS = 128;

    private record Cached<D>(D definition, TableEntry storage) {}

    protected final GatewayNode node;
    private final OwnTable rows;
    private final Map<String, Cached<D>> cached = new LinkedHashMap<>();

    protected DefinitionStore(GatewayNode node, String table) {
        this.node = node;
        rows = new OwnTable(node, table, 1);
    }

    protected abstract D decode(Bytes stored);

    protected abstract String storageName(String name);

    /// As for `capstan table create`.
    protected abstract Map<String, String> storageOptions(D definition);

    protected abstract T bind(D definition, TableEntry storage);

    /// Makes the storage ready for clients. False if it belongs to another incarnation.
    protected abstract Promise<Boolean> prepare(T table);

    /// What to store in place of `latest` once the storage was prepared for `prepared`.
    protected abstract D published(D prepared, D latest);

    /// Runs before the storage is dropped, while other nodes may still have the table cached.
    protected abstract Promise<?> retire(T table);

    /// The protocol's error, with which the promises of this store fail.
    protected abstract RuntimeException error(NodeOutcome outcome);

    /// Whether a creation would meet this error again. It is then undone.
    protected abstract boolean isLasting(RuntimeException error);

    /// Whether a full disk takes this change, as it takes a deletion.
    protected abstract boolean freesSpace(D before, D after);

    public boolean exists() {
        return rows.exists();
    }

    public Promise<Optional<D>> find(String name) {
        return read(rows.get(Bytes.utf8(name))).map(this::definitionIn);
    }

    /// Like [#find], but a node that is cut off gives the definition that it still reaches.
    public Promise<Optional<D>> describe(String name) {
        Bytes key = Bytes.utf8(name);
        return rows.isCutOffFrom(key)
                ? read(rows.getNearby(key)).map(this::definitionIn)
                : find(name);
    }

    private Optional<D> definitionIn(Optional<Row> row) {
        return row.map(Row::value).map(this::decode);
    }

    /// The latest entry of its storage, which this node's view may not have yet.
    public Promise<Optional<TableEntry>> entryOf(String name) {
        return read(node.cluster().findTable(storageName(name)))
                .map(found -> found.filter(entry -> entry.policy().keepsPrefixes()));
    }

    /// Shows the visitor the definitions with names after this one, in order, until it returns
    /// false.
    public Promise<Nothing> visit(String after, boolean isConsistent, Predicate<D> visitor) {
        Consistency level = isConsistent ? Consistency.LINEARIZABLE : Consistency.EVENTUAL;
        Bytes[] position = {Bytes.utf8(after)};
        return Promise.until(() -> {
            Bytes from = position[0].concat(Bytes.wrap(new byte[1]));
            var scan = new Query.Scan(from, Bytes.EMPTY, PAGE_ROWS, Bytes.EMPTY);
            return read(rows.submit(level, scan))
                    .map(result -> {
                        Result.Rows page = (Result.Rows) result;
                        for (Row row : page.rows())
                            if (!visitor.test(decode(row.value()))) return true;
                        position[0] = page.continuation();
                        return position[0].isEmpty();
                    });
        });
    }

    /// The definition may be old, but only as long as the node's view has its storage.
    public Promise<T> open(String name) {
        Cached<D> known = cached.get(name);
        if (known == null) return load(name);
        return node.view()
                .table(known.storage.name())
                .filter(entry -> entry.id().equals(known.storage.id()))
                .map(entry -> Promise.of(bind(known.definition, entry)))
                .orElseGet(() -> load(name));
    }

    /// Reads the table anew. Only an active one is found. Without an answer the cache stays, since
    /// a node that is cut off serves from it.
    public Promise<T> load(String name) {
        Supplier<RuntimeException> unknown =
                () -> refusal(ErrorCode.UNKNOWN_TABLE, "there is no table " + name);
        return find(name)
                .map(found -> {
                    forget(name);
                    return found.filter(its -> its.state() == State.ACTIVE).orElseThrow(unknown);
                })
                .then(active ->
                        entryOf(name).map(entry -> keep(active, entry.orElseThrow(unknown))));
    }

    private T keep(D definition, TableEntry storage) {
        if (cached.size() == MAX_CACHED) cached.clear();
        cached.put(definition.name(), new Cached<>(definition, storage));
        return bind(definition, storage);
    }

    public void forget(String name) {
        cached.remove(name);
    }

    /// Replaces a definition atomically; empty stands for none. `change` may run several times, and
    /// may throw.
    public Promise<Optional<D>> change(String name, UnaryOperator<Optional<D>> change) {
        Bytes key = Bytes.utf8(name);
        return read(rows.get(key))
                .then(row -> {
                    Optional<D> before = definitionIn(row);
                    Optional<D> after = change.apply(before);
                    if (after.equals(before)) return Promise.of(after);
                    return translated(replace(key, row, after))
                            .always(() -> forget(name))
                            .then(isWritten ->
                                    isWritten ? Promise.of(after) : change(name, change));
                });
    }

    private Promise<Boolean> replace(Bytes key, Optional<Row> row, Optional<D> next) {
        List<Condition> unchanged =
                List.of(
                        row.isPresent()
                                ? new Condition.ValueIs(key, row.get().value())
                                : new Condition.Absent(key));
        if (next.isEmpty()) return rows.write(unchanged, List.of(new Mutation.Delete(key)));
        List<Mutation> put = List.of(new Mutation.Put(key, next.get().encode()));
        return next.get().state() == State.DELETING
                        || definitionIn(row)
                                .filter(before -> freesSpace(before, next.get()))
                                .isPresent()
                ? rows.writeEvenIfFull(unchanged, put)
                : rows.write(unchanged, put);
    }

    /// Notes a finished step, unless the table has been replaced or has changed its state
    /// meanwhile.
    public Promise<Optional<D>> record(D definition, UnaryOperator<D> step) {
        return change(
                definition.name(),
                found -> found.map(now -> isSameStage(now, definition) ? step.apply(now) : now));
    }

    /// Finishes a creation or deletion, whichever node has begun it. Gives what is stored then.
    public Promise<Optional<D>> settle(D definition) {
        return switch (definition.state()) {
            case CREATING ->
                    create(definition)
                            .recover(RuntimeException.class, why -> undo(definition, why));
            case DELETING -> delete(definition);
            case ACTIVE -> Promise.of(Optional.of(definition));
        };
    }

    private Promise<Optional<D>> create(D definition) {
        String name = definition.name();
        return translated(node.cluster().ensureTable(storageName(name), storageOptions(definition)))
                .then(_ -> entryOf(name))
                .then(entry -> {
                    if (entry.isPresent()) return publish(definition, entry.get());
                    throw refusal(ErrorCode.NOT_READY, "the table is being dropped");
                });
    }

    /// A slow node may have left rows of a former table under this name. That storage is dropped,
    /// never used.
    private Promise<Optional<D>> publish(D definition, TableEntry storage) {
        return prepare(bind(definition, storage))
                .then(isOwn -> {
                    if (isOwn) return record(definition, now -> published(definition, now));
                    return dropIfUnchanged(definition, storage)
                            .then(isGone -> isGone ? create(definition) : find(definition.name()));
                });
    }

    private Promise<Optional<D>> undo(D definition, RuntimeException why) {
        if (!isLasting(why)) throw why;
        return record(definition, now -> now.with(State.DELETING))
                .map(now -> now.filter(each -> each.state() == State.DELETING))
                .then(now -> now.map(this::delete).orElse(Promise.of(now)))
                .then(_ -> Promise.failed(why));
    }

    private Promise<Optional<D>> delete(D definition) {
        String name = definition.name();
        return entryOf(name)
                .then(entry ->
                        entry.isEmpty()
                                ? Promise.of(true)
                                : retire(bind(definition, entry.get()))
                                        .then(_ -> dropIfUnchanged(definition, entry.get())))
                .then(_ -> change(name, now -> now.filter(each -> !isSameStage(each, definition))));
    }

    /// The definition is read after the entry was, so the entry cannot be that of a later table
    /// with this name.
    private Promise<Boolean> dropIfUnchanged(D definition, TableEntry storage) {
        return find(definition.name())
                .map(now -> now.isPresent() && isSameStage(now.get(), definition))
                .then(isSame -> isSame ? drop(storage) : Promise.of(false));
    }

    private Promise<Boolean> drop(TableEntry storage) {
        return node.cluster()
                .dropTable(storage)
                .map(_ -> true)
                .recover(
                        RequestFailure.class,
                        why -> {
                            if (why.is(ErrorCode.UNKNOWN_TABLE)) return Promise.of(true);
                            throw error(why.outcome());
                        });
    }

    private boolean isSameStage(D one, D other) {
        return one.incarnation() == other.incarnation() && one.state() == other.state();
    }

    /// Nothing that a client asked for has happened, even if the outcome is unknown.
    private <V> Promise<V> read(Promise<V> query) {
        boolean hadTable = exists();
        return query.recover(
                RequestFailure.class,
                why -> {
                    if (why.outcome() instanceof Outcome.Unknown(String reason))
                        throw refusal(ErrorCode.NOT_READY, reason);
                    throw hadTable
                            ? error(why.outcome())
                            : refusal(ErrorCode.NOT_READY, String.valueOf(why.getMessage()));
                });
    }

    private <V> Promise<V> translated(Promise<V> request) {
        return request.recover(RequestFailure.class, why -> Promise.failed(error(why.outcome())));
    }

    private RuntimeException refusal(ErrorCode code, String message) {
        return error(new Refusal(code, message));
    }
}
