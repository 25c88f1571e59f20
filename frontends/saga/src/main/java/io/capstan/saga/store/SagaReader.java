package io.capstan.saga.store;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.client.saga.SagaStatus;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/// Shows sagas to people. It takes no locks, so it never delays them.
public final class SagaReader {
    /// A larger limit gets a page of this size.
    private static final int MAX_PAGE = 200;

    /// A page ends after so many sagas of other owners.
    private static final int MAX_SKIPPED = 10_000;

    private static final int ROWS_PER_REQUEST = 500;
    private static final ReadOptions NEWEST = ReadOptions.at(Consistency.LINEARIZABLE);

    private final SagaTable sagas;

    public SagaReader(SagaTable sagas) {
        this.sagas = sagas;
    }

    /// Includes every change that was acknowledged before the call.
    public Optional<SagaStatus> find(String id) {
        if (!sagas.exists()) return Optional.empty();
        return sagas.call(table -> await(read(table, id)));
    }

    /// The ids with this name that belong to a database.
    public List<SagaId> inDatabases(String name) {
        if (!sagas.exists()) return List.of();
        Bytes prefix = SagaKeys.record(name + SagaId.SEPARATOR);
        return sagas.call(table -> {
            List<SagaId> ids = new ArrayList<>();
            table.scan(
                    prefix,
                    prefix.prefixEnd(),
                    NEWEST,
                    row -> ids.add(SagaId.parse(SagaKeys.idOf(row.key()))));
            return ids;
        });
    }

    public SagaListing list(
            Optional<String> owner, boolean unfinishedOnly, Bytes after, int limit) {
        if (!sagas.exists()) return new SagaListing(List.of(), Bytes.EMPTY);
        Bytes index = unfinishedOnly ? SagaKeys.OPEN : SagaKeys.STARTED;
        return sagas.call(table -> {
            List<String> ids = new ArrayList<>();
            Bytes next = scan(table, index, after, owner, Math.clamp(limit, 1, MAX_PAGE), ids);
            var reads = ids.stream().map(id -> read(table, id)).toList();
            return new SagaListing(
                    reads.stream()
                            .flatMap(read -> await(read).stream())
                            .filter(saga -> !unfinishedOnly || !saga.state().hasEnded())
                            .map(SagaStatus::summary)
                            .toList(),
                    next);
        });
    }

    /// Adds to `ids`, and returns the rest of the first key that it has left out.
    private static Bytes scan(
            Table table,
            Bytes index,
            Bytes from,
            Optional<String> owner,
            int limit,
            List<String> ids) {
        int skipped = 0;
        Bytes more = Bytes.EMPTY;
        do {
            CapstanClient.Page page =
                    table.page(
                            index.concat(from), index.prefixEnd(), ROWS_PER_REQUEST, more, NEWEST);
            for (Row row : page.rows()) {
                if (ids.size() == limit || skipped == MAX_SKIPPED)
                    return row.key().slice(index.length(), row.key().length());
                if (owner.map(row.value().utf8()::equals).orElse(true))
                    ids.add(SagaKeys.idOf(row.key()));
                else skipped++;
            }
            more = page.more();
        } while (!more.isEmpty());
        return Bytes.EMPTY;
    }

    /// A lease is also missing if the saga has just ended or moved. Then its record has changed.
    private static CompletionStage<Optional<SagaStatus>> read(Table table, String id) {
        return record(table, id)
                .thenCompose(found -> {
                    if (found.isEmpty() || !found.get().needsRunner())
                        return CompletableFuture.completedStage(found);
                    return table.getAsync(SagaStore.leaseKey(found.get()), NEWEST)
                            .thenCompose(lease ->
                                    lease.isPresent()
                                            ? CompletableFuture.completedStage(found)
                                            : restoredIfUnchanged(table, found.get()));
                })
                .thenApply(record -> record.map(SagaRecord::status));
    }

    private static CompletionStage<Optional<SagaRecord>> restoredIfUnchanged(
            Table table, SagaRecord before) {
        return record(table, before.id())
                .thenApply(found -> found.map(now -> now.equals(before) ? now.restored() : now));
    }

    private static CompletionStage<Optional<SagaRecord>> record(Table table, String id) {
        return table.getAsync(SagaKeys.record(id), NEWEST)
                .thenApply(row -> row.map(Row::value).map(StoredForms.RECORD::decode));
    }

    private static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
    }
}
