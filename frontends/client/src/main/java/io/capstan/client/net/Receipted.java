package io.capstan.client.net;

import io.capstan.client.Wish;
import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// The name that [TableWithReceipts] had at first; programs that use it go on working.
///
/// @deprecated use [TableWithReceipts]
@Deprecated
public final class Receipted {
    private final TableWithReceipts table;

    Receipted(TableWithReceipts table) {
        this.table = table;
    }

    public Answer<Optional<Row>> get(Bytes key, Wish readOptions) {
        return Answer.of(table.get(key, readOptions.toReadOptions()));
    }

    public CompletionStage<Answer<Optional<Row>>> getAsync(Bytes key, Wish readOptions) {
        return table.getAsync(key, readOptions.toReadOptions()).thenApply(Answer::of);
    }

    public Answer<Siblings> siblings(Bytes key, Wish readOptions) {
        return Answer.of(table.siblings(key, readOptions.toReadOptions()));
    }

    public CompletionStage<Answer<Siblings>> siblingsAsync(Bytes key, Wish readOptions) {
        return table.siblingsAsync(key, readOptions.toReadOptions()).thenApply(Answer::of);
    }

    public Answer<CapstanClient.Page> page(
            Bytes from, Bytes until, int limit, Bytes after, Wish readOptions) {
        return Answer.of(table.page(from, until, limit, after, readOptions.toReadOptions()));
    }

    public CompletionStage<Answer<CapstanClient.Page>> pageAsync(
            Bytes from, Bytes until, int limit, Bytes after, Wish readOptions) {
        return table.pageAsync(from, until, limit, after, readOptions.toReadOptions())
                .thenApply(Answer::of);
    }

    public Answer<Outcome.Done> put(Bytes key, Bytes value) {
        return Answer.of(table.put(key, value));
    }

    public Answer<Outcome.Done> delete(Bytes key) {
        return Answer.of(table.delete(key));
    }

    public Answer<Outcome.Done> put(Bytes key, Bytes value, Bytes context) {
        return Answer.of(table.put(key, value, context));
    }

    public Answer<Outcome.Done> delete(Bytes key, Bytes context) {
        return Answer.of(table.delete(key, context));
    }

    public Answer<Boolean> compareAndSet(Bytes key, Optional<Bytes> expected, Bytes value) {
        return Answer.of(table.compareAndSet(key, expected, value));
    }

    public CompletionStage<Answer<Boolean>> compareAndSetAsync(
            Bytes key, Optional<Bytes> expected, Bytes value) {
        return table.compareAndSetAsync(key, expected, value).thenApply(Answer::of);
    }

    public CompletionStage<Answer<Outcome.Done>> command(Command command) {
        return table.command(command).thenApply(Answer::of);
    }
}
