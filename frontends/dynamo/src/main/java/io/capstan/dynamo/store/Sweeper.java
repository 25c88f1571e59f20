package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.format.Feature;
import io.capstan.dynamo.program.QueuePrograms;
import io.capstan.dynamo.program.SlotCall;
import io.capstan.dynamo.program.WriteProgram;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.value.ApiException;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finishes what a gateway left when it died, and delivers the changes that expiry has queued: it
/// looks at all tables every few seconds.
///
/// The first live node with this gateway does it. If two believe to be that, they only repeat work.
public final class Sweeper {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /// A table whose shards do not answer holds up the others no longer than this.
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /// Keeps a sweep of many tables from taking a node's time.
    private static final Duration TABLE_PAUSE = Duration.ofMillis(10);

    private final GatewayNode node;
    private final Catalog catalog;
    private final TableChanges changes;
    private final IndexDelivery delivery;
    private final Storage storage;
    private final ItemCounts counts;
    private final Set<String> running = new TreeSet<>();
    private Runnable cancel = () -> {};
    private boolean isStopped;

    public Sweeper(
            GatewayNode node, Catalog catalog, TableChanges changes, IndexDelivery delivery) {
        this.node = node;
        this.catalog = catalog;
        this.changes = changes;
        this.delivery = delivery;
        this.storage = new Storage(node.background(), node.loop());
        this.counts = new ItemCounts(catalog, new Items(storage, delivery));
    }

    public void start() {
        if (isStopped) return;
        cancel =
                node.loop()
                        .schedule(
                                PERIOD,
                                () ->
                                        sweep().whenDone(
                                                        _ -> start(),
                                                        failure -> {
                                                            storage.reportIfDefect(failure);
                                                            start();
                                                        }));
    }

    public void stop() {
        isStopped = true;
        cancel.run();
    }

    private boolean isResponsible() {
        return node.view().nodes().stream()
                .filter(each -> each.isAlive() && each.address(node.kind()).isPresent())
                .findFirst()
                .map(first -> first.id().equals(node.view().self()))
                .orElse(true);
    }

    private Promise<Nothing> sweep() {
        if (!catalog.exists() || !isResponsible()) return Promise.done();
        Deque<Table> tables = new ArrayDeque<>();
        return catalog.visit(
                        "",
                        false,
                        definition -> {
                            if (!definition.isSettled()) changes.finish(definition.name());
                            TableEntry entry =
                                    node.view()
                                            .table(TableDefinition.storageName(definition.name()))
                                            .orElse(null);
                            if (entry == null || definition.state() != TableDefinition.State.ACTIVE)
                                return true;
                            counts.refreshIfDue(new Table(definition, entry));
                            if (definition.rules().hasDerivedRows())
                                tables.add(new Table(definition, entry));
                            return true;
                        })
                .then(_ ->
                        Promise.until(() ->
                                tables.isEmpty()
                                        ? Promise.of(true)
                                        : storage.loop()
                                                .pause(TABLE_PAUSE)
                                                .then(_ ->
                                                        storage.bestEffort(
                                                                sweep(tables.remove()),
                                                                MAX_WAIT,
                                                                false))));
    }

    private Promise<Boolean> sweep(Table table) {
        if (!running.add(table.name())) return Promise.of(false);
        return Promise.all(
                        table.rules().slots().prefixes(),
                        slot -> sweep(table, slot).recover(ApiException.class, _ -> Promise.done()))
                .always(() -> running.remove(table.name()))
                .map(_ -> false);
    }

    /// Any replica may say whether there is work: the next sweep finds what it did not know yet.
    private Promise<Nothing> sweep(Table table, Bytes slot) {
        return storage.read(table, false, QueuePrograms.read(table.rules(), slot))
                .then(page -> {
                    if (!page.hasPending())
                        return page.changes().isEmpty()
                                ? Promise.done()
                                : delivery.drain(table, slot);
                    SlotCall<?> numbering =
                            node.view().allows(Feature.BOUNDED_STEPS)
                                    ? WriteProgram.numberWithinLimit(table.rules(), slot)
                                    : WriteProgram.numberPending(table.rules(), slot, List.of());
                    return storage.call(table, numbering)
                            .then(_ -> delivery.drain(table, slot))
                            .then(_ -> sweep(table, slot));
                });
    }
}
