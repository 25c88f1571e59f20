package io.capstan.transaction.coordinator;

import io.capstan.core.id.TableId;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Starts the [rounds][FreshTimeRound] that find a time for snapshots. Requests for the same tables
/// share the next round, so that a database with many shards costs a bounded rate of questions.
///
/// Invariant: a request is answered only by a round that began after it arrived.
final class FreshTimes {
    /// After a round, the next one for its tables waits a millisecond for so many shards.
    private static final int SHARDS_PER_MILLI = 16;

    private final ShardCalls calls;
    private final ShardDirectory directory;

    /// The tables whose rounds pause, and the requests for their next round.
    private final Map<List<String>, List<Request>> waiting = new LinkedHashMap<>();

    FreshTimes(ShardCalls calls, ShardDirectory directory) {
        this.calls = calls;
        this.directory = directory;
    }

    void find(Request request, List<String> names) {
        List<Request> next = waiting.get(names);
        if (next == null) startRound(names, List.of(request));
        else next.add(request);
    }

    private void startRound(List<String> names, List<Request> requests) {
        List<TableId> tables = new ArrayList<>();
        for (String name : names)
            directory.tableNamed(name).ifPresentOrElse(tables::add, directory::refresh);
        var result = new TransactionResult.FreshTime(tables, List.of());
        Consumer<HybridTime> answer =
                time ->
                        requests.forEach(request ->
                                calls.reply(request, ShardCalls.withoutPosition(result, time)));
        if (!directory.hasFreshSnapshots()) {
            answer.accept(HybridTime.ZERO);
            return;
        }
        new FreshTimeRound(calls, directory, answer).start(tables);
        int shards = tables.stream().mapToInt(table -> directory.shardsOf(table).size()).sum();
        if (shards >= SHARDS_PER_MILLI) pause(names, shards / SHARDS_PER_MILLI);
    }

    private void pause(List<String> names, long millis) {
        List<Request> next = new ArrayList<>();
        waiting.put(names, next);
        calls.after(
                millis,
                () -> {
                    waiting.remove(names);
                    if (!next.isEmpty()) startRound(names, next);
                });
    }
}
