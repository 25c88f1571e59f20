package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.dynamo.program.ItemChange;
import io.capstan.dynamo.program.ItemWrite;
import io.capstan.dynamo.program.WriteProgram;
import io.capstan.dynamo.program.WriteResult;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.RowKind;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.program.Partitions;
import io.capstan.serving.cluster.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Reads or writes items of several tables in one serializable Capstan transaction.
///
/// It also reads the rules of each slot, so it conflicts with their change. It writes items, local
/// indexes and pending changes; streams and global indexes follow when those are numbered. A
/// client's token is a row of the same transaction.
public record ItemTransactions(Storage storage, Catalog catalog, IndexDelivery delivery) {
    private static final String TOKENS = "dynamodb-tokens";
    private static final Duration TOKEN_LIFE = Duration.ofMinutes(10);
    private static final TransactionOptions OPTIONS =
            TransactionOptions.DEFAULT.withDeadline(Cluster.DEADLINE).asLinearizable();

    /// How often a transaction begins again because its items have pending changes. Then it counts
    /// as a conflict.
    private static final int MAX_ATTEMPTS = 64;

    /// The changes of so many of the largest items fit into the budget of one command.
    private static final int MAX_NUMBERED_ITEMS = 16;

    public record Part(Table table, Bytes rowKey, ItemWrite write) {
        /// A transaction names an item once, and its write may be large.
        @Override
        public int hashCode() {
            return rowKey.hashCode();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Part part
                    && rowKey.equals(part.rowKey)
                    && table.name().equals(part.table.name());
        }

        Bytes slot() {
            return Partitions.prefixOf(rowKey);
        }
    }

    /// `digest` is that of the request.
    public record Token(Bytes key, Bytes digest) {
        /// A hash in front spreads the tokens over the shards.
        public Token {
            key = RowKeys.digest(key).slice(0, Long.BYTES).concat(key);
        }
    }

    /// One result for each part, with both images. Nothing was written unless all are applied and
    /// it is no replay of a token.
    public record Ending(List<WriteResult> results, boolean isReplay) {
        public boolean isCanceled() {
            return !results.stream().allMatch(WriteResult.Applied.class::isInstance);
        }
    }

    /// What one run has found. It has buffered writes only if it has an ending that is applied.
    private record Run(
            @Nullable Ending ending, @Nullable ApiException error, List<Part> toNumber) {}

    public Promise<Ending> run(List<Part> parts, @Nullable Token token) {
        for (Part part : parts) part.table().require("A transaction");
        if (token == null) return attempt(parts, null, null, 1);
        return catalog.ownTable(TOKENS, 4).then(tokens -> attempt(parts, token, tokens, 1));
    }

    private Promise<Ending> attempt(
            List<Part> parts, @Nullable Token token, @Nullable TableEntry tokens, int attempt) {

        MemoryAccount account = storage.memory().account();
        long heldBytes = account.heldBytes();
        Runnable forgetRun = () -> account.release(account.heldBytes() - heldBytes);
        Promise<Run> committed =
                storage.cluster()
                        .transact(
                                OPTIONS,
                                transaction -> {
                                    forgetRun.run();
                                    return program(transaction, parts, token, tokens);
                                });
        return Storage.writing(committed)
                .then(run -> {
                    if (run.error() != null) throw run.error();
                    Ending ending = run.ending();
                    if (ending != null)
                        return run.toNumber().isEmpty()
                                ? Promise.of(ending)
                                : follow(parts, run.toNumber(), ending);
                    if (attempt == MAX_ATTEMPTS)
                        throw new ApiException(
                                ErrorType.TRANSACTION_CONFLICT,
                                "Transaction is ongoing for the item");
                    forgetRun.run();
                    return number(run.toNumber())
                            .recover(
                                    ApiException.class,
                                    error -> {
                                        throw error.type() == ErrorType.INTERNAL
                                                ? Storage.unavailable(error.text())
                                                : error;
                                    })
                            .then(_ -> attempt(parts, token, tokens, attempt + 1));
                });
    }

    private Promise<Run> program(
            TransactionCore transaction,
            List<Part> parts,
            @Nullable Token token,
            @Nullable TableEntry tokens) {
        Map<TableEntry, Set<Bytes>> keys = new LinkedHashMap<>();
        for (Part part : parts) {
            Set<Bytes> ofTable = keys.computeIfAbsent(part.table().entry(), _ -> new TreeSet<>());
            ofTable.addAll(List.of(part.rowKey(), RowKind.RULES.in(part.rowKey())));
            if (part.write().kind() != ItemWrite.Kind.CHECK)
                ofTable.add(RowKind.PENDING_CHANGE.forItem(part.rowKey()));
        }
        if (token != null && tokens != null) keys.put(tokens, new TreeSet<>(List.of(token.key())));
        Map<TableEntry, Map<Bytes, Row>> rows = new LinkedHashMap<>();
        return Promise.forEach(
                        keys.entrySet(),
                        each ->
                                transaction
                                        .get(each.getKey(), each.getValue())
                                        .map(found -> {
                                            rows.put(each.getKey(), found);
                                            return found;
                                        }))
                .map(_ -> {
                    Row used =
                            token == null || tokens == null
                                    ? null
                                    : Objects.requireNonNull(rows.get(tokens)).get(token.key());
                    if (token != null && used != null && !used.value().equals(token.digest()))
                        return new Run(
                                null,
                                new ApiException(
                                        ErrorType.IDEMPOTENT_PARAMETER_MISMATCH,
                                        "The request uses the same client token as a previous, but non-identical request"),
                                List.of());
                    Run run = evaluate(transaction, parts, rows, used != null);
                    if (token != null
                            && tokens != null
                            && used == null
                            && run.ending() != null
                            && !run.ending().isCanceled())
                        transaction.write(
                                tokens,
                                accompanying(
                                        parts,
                                        new Mutation.Put(
                                                token.key(),
                                                token.digest(),
                                                Bytes.EMPTY,
                                                new Expiry.After(TOKEN_LIFE))));
                    return run;
                });
    }

    private Run evaluate(
            TransactionCore transaction,
            List<Part> parts,
            Map<TableEntry, Map<Bytes, Row>> rows,
            boolean isReplay) {
        List<WriteResult> results = new ArrayList<>();
        List<Part> blocked = new ArrayList<>();
        Map<Part, ItemChange> changes = new LinkedHashMap<>();
        for (Part part : parts) {
            Map<Bytes, Row> found = Objects.requireNonNull(rows.get(part.table().entry()));
            Row rulesRow = found.get(RowKind.RULES.in(part.rowKey()));
            WriteRules rules = rulesRow == null ? null : WriteRules.decode(rulesRow.value());
            if (rules == null || rules.incarnation() != part.table().rules().incarnation())
                return new Run(null, Storage.notFound(), List.of());
            Row row = found.get(part.rowKey());
            Item before = row == null ? null : ValueCodec.decode(row.value());
            WriteResult result =
                    result(
                            isReplay
                                    ? ItemWrite.unconditional(
                                            ItemWrite.Kind.CHECK, part.write().item())
                                    : part.write(),
                            rules,
                            part.rowKey(),
                            before);
            if (!storage.memory().tryHold(result))
                return new Run(null, RequestMemory.refusal(), List.of());
            results.add(result);
            if (!(result instanceof WriteResult.Applied applied)
                    || Objects.equals(before, applied.after())) continue;
            changes.put(part, new ItemChange(rules, part.rowKey(), before, applied.after()));
            if (found.containsKey(RowKind.PENDING_CHANGE.forItem(part.rowKey()))) blocked.add(part);
        }
        Ending ending = new Ending(results, isReplay);
        if (ending.isCanceled()) return new Run(ending, null, List.of());
        return blocked.isEmpty()
                ? new Run(ending, null, buffer(transaction, changes))
                : new Run(null, null, blocked);
    }

    private static WriteResult result(
            ItemWrite write, WriteRules rules, Bytes rowKey, @Nullable Item before) {
        if (!write.isAllowed(before)) return new WriteResult.ConditionFailed(before);
        try {
            ItemChange change = new ItemChange(rules, rowKey, before, write.result(before, rules));
            return new WriteResult.Applied(before, change.after(), change.units(), false, 0);
        } catch (ApiException e) {
            return new WriteResult.Invalid(e.text());
        }
    }

    /// Returns the parts that leave a pending change.
    private static List<Part> buffer(TransactionCore transaction, Map<Part, ItemChange> changes) {
        List<Part> pending = new ArrayList<>();
        changes.forEach((part, change) -> {
            change.mutations().forEach(write -> transaction.write(part.table().entry(), write));
            if (!change.rules().hasDerivedRows()) return;
            transaction.write(
                    part.table().entry(), accompanying(changes.keySet(), change.pendingRow()));
            pending.add(part);
        });
        return pending;
    }

    /// A full disk takes the rows that go with nothing but deletions.
    private static Mutation accompanying(Collection<Part> parts, Mutation write) {
        boolean onlyDeletes =
                parts.stream()
                        .map(part -> part.write().kind())
                        .allMatch(kind ->
                                kind == ItemWrite.Kind.DELETE || kind == ItemWrite.Kind.CHECK);
        return onlyDeletes && write instanceof Mutation.Put put ? FreeingPuts.declare(put) : write;
    }

    /// The transaction has committed, so nothing may fail here. The sweeper does what is left.
    private Promise<Ending> follow(List<Part> parts, List<Part> pending, Ending ending) {
        Promise<Ending> followed =
                number(pending)
                        .then(sizes ->
                                Promise.all(
                                                bySlot(pending),
                                                group ->
                                                        group.getFirst()
                                                                        .table()
                                                                        .rules()
                                                                        .hasGlobalIndexes()
                                                                ? delivery.drain(
                                                                        group.getFirst().table(),
                                                                        group.getFirst().slot())
                                                                : Promise.done())
                                        .map(_ -> {
                                            List<WriteResult> results = new ArrayList<>();
                                            for (Part part : parts) {
                                                WriteResult.Applied applied =
                                                        (WriteResult.Applied)
                                                                ending.results()
                                                                        .get(results.size());
                                                results.add(
                                                        new WriteResult.Applied(
                                                                applied.before(),
                                                                applied.after(),
                                                                applied.units(),
                                                                false,
                                                                sizes.getOrDefault(part, 0L)));
                                            }
                                            return new Ending(results, false);
                                        }));
        return storage.bestEffort(followed, IndexDelivery.MAX_WAIT, ending);
    }

    /// Gives the sizes of the parts' item collections.
    private Promise<Map<Part, Long>> number(List<Part> parts) {
        Map<Part, Long> sizes = new LinkedHashMap<>();
        return Promise.all(
                        bySlot(parts).stream()
                                .flatMap(all ->
                                        all.stream()
                                                .gather(Gatherers.windowFixed(MAX_NUMBERED_ITEMS)))
                                .toList(),
                        group -> {
                            Part first = group.getFirst();
                            return storage.call(
                                            first.table(),
                                            WriteProgram.numberPending(
                                                    first.table().rules(),
                                                    first.slot(),
                                                    group.stream().map(Part::rowKey).toList()))
                                    .map(bytes -> {
                                        for (int i = 0; i < group.size(); i++)
                                            sizes.put(group.get(i), bytes.get(i));
                                        return bytes;
                                    });
                        })
                .map(_ -> sizes);
    }

    private static Collection<List<Part>> bySlot(List<Part> parts) {
        return parts.stream()
                .collect(
                        Collectors.groupingBy(
                                part -> List.of(part.table().name(), part.slot()),
                                LinkedHashMap::new,
                                Collectors.toList()))
                .values();
    }
}
