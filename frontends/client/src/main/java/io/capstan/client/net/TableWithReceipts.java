package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// The same table, but every answer comes with its [Receipt].
public final class TableWithReceipts {
    private final Table table;

    TableWithReceipts(Table table) {
        this.table = table;
    }

    public Response<Optional<Row>> get(Bytes key, ReadOptions options) {
        return CapstanClient.await(getAsync(key, options));
    }

    public CompletionStage<Response<Optional<Row>>> getAsync(Bytes key, ReadOptions options) {
        return table.readWithReceipt(Requests.get(key), options)
                .thenApply(answer -> answer.map(CapstanClient::singleRow));
    }

    /// As [Table#siblings].
    public Response<Siblings> siblings(Bytes key, ReadOptions options) {
        return CapstanClient.await(siblingsAsync(key, options));
    }

    public CompletionStage<Response<Siblings>> siblingsAsync(Bytes key, ReadOptions options) {
        return table.readWithReceipt(Requests.get(key), options)
                .thenApply(answer -> answer.map(done -> new Siblings(CapstanClient.rows(done))));
    }

    /// As [Table#page].
    public Response<CapstanClient.Page> page(
            Bytes from, Bytes until, int limit, Bytes after, ReadOptions options) {
        return CapstanClient.await(pageAsync(from, until, limit, after, options));
    }

    public CompletionStage<Response<CapstanClient.Page>> pageAsync(
            Bytes from, Bytes until, int limit, Bytes after, ReadOptions options) {
        return table.readWithReceipt(CapstanClient.scan(from, until, limit, after), options)
                .thenApply(answer -> answer.map(CapstanClient::page));
    }

    public Response<Outcome.Done> put(Bytes key, Bytes value) {
        return table.awaitWrite(() -> command(Requests.put(key, value)));
    }

    public Response<Outcome.Done> delete(Bytes key) {
        return table.awaitWrite(() -> command(Requests.delete(key)));
    }

    /// As [Table#put(Bytes, Bytes, Bytes)].
    public Response<Outcome.Done> put(Bytes key, Bytes value, Bytes context) {
        return table.awaitWrite(() -> command(Requests.put(key, value, context)));
    }

    /// As [Table#delete(Bytes, Bytes)].
    public Response<Outcome.Done> delete(Bytes key, Bytes context) {
        return table.awaitWrite(() -> command(Requests.delete(key, context)));
    }

    /// As [Table#compareAndSet].
    public Response<Boolean> compareAndSet(Bytes key, Optional<Bytes> expected, Bytes value) {
        return table.awaitWrite(() -> compareAndSetAsync(key, expected, value));
    }

    public CompletionStage<Response<Boolean>> compareAndSetAsync(
            Bytes key, Optional<Bytes> expected, Bytes value) {
        return command(Requests.compareAndSet(key, expected, value))
                .thenApply(answer -> answer.map(done -> done.result() instanceof Result.Written));
    }

    /// Any command; its keys must lie in one shard.
    public CompletionStage<Response<Outcome.Done>> command(Command command) {
        return table.commandWithReceipt(command);
    }
}
