package io.capstan.sqlstore;

import io.capstan.client.Requests;
import io.capstan.client.net.ClientRuntime;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.shard.KeyRange;
import io.capstan.placement.ShardRanges;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Sends requests to tables of cells side by side, and waits for them. On the event loop a call
/// ends with a [Suspension], and finds its answers here when it is made again.
final class CellRequests {
    /// The most requests in flight. Further ones wait for all of these.
    private static final int MAX_IN_FLIGHT = 32;

    /// The most rows of one request, and their bytes unless there is only one.
    private static final int MAX_ROWS = 256;

    private static final int MAX_BYTES = 256 << 10;

    /// What one request takes: rows of one shard.
    record ShardRows(Table table, List<Mutation.Put> rows) {
        CompletionStage<Outcome.Done> send(UnaryOperator<Table> options, Bytes context) {
            return options.apply(table).command(command(rows, context));
        }
    }

    private final ClientRuntime runtime;
    private final LoopWaits loop;
    private final WaitLimit limit;
    private @Nullable Object suspendedCall;
    private List<CompletableFuture<Outcome.Done>> sent = List.of();

    CellRequests(ClientRuntime runtime, LoopWaits loop, WaitLimit limit) {
        this.runtime = runtime;
        this.loop = loop;
        this.limit = limit;
    }

    static Command command(List<Mutation.Put> rows, Bytes context) {
        return Requests.operation(
                List.of(),
                rows.stream()
                        .<Mutation>map(row -> new Mutation.Put(row.key(), row.value(), context))
                        .toList());
    }

    /// Tables of cells keep the shards with which they were created. A single row's shard is not
    /// looked up.
    static List<ShardRows> byShard(Table table, List<Mutation.Put> rows) {
        if (rows.isEmpty()) return List.of();
        if (rows.size() == 1) return List.of(new ShardRows(table, rows));
        NavigableMap<Bytes, List<Mutation.Put>> shards = new TreeMap<>();
        for (KeyRange range : ShardRanges.evenly(table.policy().shards()))
            shards.put(range.from(), new ArrayList<>());
        for (Mutation.Put row : rows) shards.floorEntry(row.key()).getValue().add(row);
        return shards.values().stream()
                .flatMap(all -> inGroups(all, CellRequests::sizeOf).stream())
                .map(group -> new ShardRows(table, group))
                .toList();
    }

    static Bytes shardStart(Table table, Bytes key) {
        return ShardRanges.evenly(table.policy().shards()).stream()
                .filter(range -> range.contains(key))
                .findFirst()
                .orElseThrow()
                .from();
    }

    static int sizeOf(Mutation.Put row) {
        return row.key().length() + row.value().length();
    }

    /// Divides the items by the limits of a request.
    static <T> List<List<T>> inGroups(List<T> items, ToIntFunction<T> size) {
        List<List<T>> groups = new ArrayList<>();
        int bytes = 0;
        for (T item : items) {
            bytes += size.applyAsInt(item);
            if (groups.isEmpty() || groups.getLast().size() == MAX_ROWS || bytes > MAX_BYTES) {
                groups.add(new ArrayList<>());
                bytes = size.applyAsInt(item);
            }
            groups.getLast().add(item);
        }
        return groups;
    }

    /// For requests without a visible effect, which the statement may abandon. Equal `call`s make
    /// equal requests.
    <T> List<Outcome.Done> ask(
            Object call, List<T> items, Function<T, CompletionStage<Outcome.Done>> send) {
        return run(call, items, send, true);
    }

    /// For requests whose outcome must be reported.
    <T> List<Outcome.Done> write(
            Object call, List<T> items, Function<T, CompletionStage<Outcome.Done>> send) {
        return run(call, items, send, false);
    }

    private <T> List<Outcome.Done> run(
            Object call,
            List<T> items,
            Function<T, CompletionStage<Outcome.Done>> send,
            boolean mayAbandon) {
        if (loop.isOnLoop() && (!limit.maySuspend() || items.size() > MAX_IN_FLIGHT))
            throw Suspension.NEEDS_THREAD;
        List<Outcome.Done> answers = new ArrayList<>(items.size());
        for (int from = 0; from < items.size(); from += MAX_IN_FLIGHT) {
            if (!call.equals(suspendedCall))
                sent =
                        items.subList(from, Math.min(items.size(), from + MAX_IN_FLIGHT)).stream()
                                .map(item -> send.apply(item).toCompletableFuture())
                                .toList();
            suspendedCall = call;
            if (loop.isOnLoop()) suspendUnlessAnswered(mayAbandon);
            suspendedCall = null;
            for (var request : sent) {
                while (mayAbandon
                        && !request.isDone()
                        && !StepWaiter.endsWithin(request, StepWaiter.CHECK_MILLIS)) limit.check();
                answers.add(StepWaiter.join(request));
            }
        }
        return answers;
    }

    /// Only threads handle failures, and long waits that may be cancelled.
    private void suspendUnlessAnswered(boolean mayAbandon) {
        for (var request : sent.reversed()) {
            if (!request.isDone()) throw loop.until(request, _ -> mayAbandon);
            if (request.isCompletedExceptionally()) throw Suspension.NEEDS_THREAD;
        }
    }

    void forgetSuspended() {
        suspendedCall = null;
    }

    /// Waits for the event, but not much longer than [StepWaiter#CHECK_MILLIS].
    void awaitBriefly(CompletableFuture<?> event) {
        if (event.isDone()) return;
        if (loop.isOnLoop())
            throw limit.maySuspend() ? loop.until(event, _ -> true) : Suspension.NEEDS_THREAD;
        if (!StepWaiter.endsWithin(event, StepWaiter.CHECK_MILLIS)) limit.check();
    }

    void sleep(Duration time) {
        if (loop.isOnLoop()) throw Suspension.NEEDS_THREAD;
        limit.check();
        runtime.sleep(time);
    }

    /// Sends one after the other, in the background, until one fails.
    void sendAndForget(List<ShardRows> writes) {
        if (writes.isEmpty()) return;
        var _ =
                writes.getFirst()
                        .send(table -> table, Bytes.EMPTY)
                        .thenRun(() -> sendAndForget(writes.subList(1, writes.size())));
    }
}
