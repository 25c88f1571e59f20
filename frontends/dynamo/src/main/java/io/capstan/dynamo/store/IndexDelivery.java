package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.dynamo.program.QueuePrograms;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.kernel.program.Partitions;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Moves queued changes into global indexes, as [QueuePrograms] describes. This node works on a
/// slot with one round at a time, so concurrent writes share rounds.
public final class IndexDelivery {
    /// How long an answer waits for the indexes to follow its write. Then it leaves without them.
    static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /// The most callers that wait for a slot's next round. Others do not wait.
    private static final int MAX_WAITERS = 10_000;

    private record Source(TableId table, Bytes slot) {}

    private final Storage storage;

    /// For each slot with a round under way, those who wait for the next.
    private final Map<Source, List<Promise<Nothing>>> waiting = new LinkedHashMap<>();

    public IndexDelivery(GatewayNode node) {
        this.storage = new Storage(node.cluster(), node.loop());
    }

    /// Ends when the indexes have all changes that the slot had queued before this call.
    Promise<Nothing> drain(Table table, Bytes slot) {
        Source source = new Source(table.entry().id(), slot.compact());
        Promise<Nothing> drained = new Promise<>();
        List<Promise<Nothing>> next = waiting.get(source);
        if (next == null) run(table, source, List.of(drained));
        else if (next.size() < MAX_WAITERS) next.add(drained);
        else drained.fail(Storage.unavailable("the indexes lag behind"));
        return drained;
    }

    Promise<Nothing> follow(Table table, Bytes rowKey) {
        return storage.bestEffort(
                drain(table, Partitions.prefixOf(rowKey)), MAX_WAIT, Nothing.NOTHING);
    }

    private void run(Table table, Source source, List<Promise<Nothing>> waiters) {
        List<Promise<Nothing>> next = new ArrayList<>();
        waiting.put(source, next);
        Runnable proceed =
                () -> {
                    if (next.isEmpty()) waiting.remove(source);
                    else run(table, source, next);
                };
        Promise.until(() -> deliverPage(table, source.slot(), waiters))
                .whenDone(
                        _ -> proceed.run(),
                        failure -> {
                            proceed.run();
                            waiters.forEach(each -> each.fail(failure));
                        });
    }

    private Promise<Boolean> deliverPage(Table table, Bytes slot, List<Promise<Nothing>> waiters) {
        WriteRules rules = table.rules();
        return storage.call(table, QueuePrograms.read(rules, slot))
                .then(page ->
                        Promise.all(
                                        QueuePrograms.apply(rules, slot, page.changes()),
                                        call -> storage.call(table, call))
                                .then(_ -> {
                                    if (page.isComplete())
                                        waiters.forEach(each -> each.complete(Nothing.NOTHING));
                                    if (page.changes().isEmpty()) return Promise.of(true);
                                    return storage.call(
                                                    table,
                                                    QueuePrograms.trim(
                                                            rules,
                                                            slot,
                                                            page.changes().getLast().number()))
                                            .map(_ -> page.isComplete());
                                }));
    }
}
