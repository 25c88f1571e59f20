package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.program.QueuePrograms;
import io.capstan.dynamo.program.RulePrograms;
import io.capstan.dynamo.table.IndexRebuild;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.Definition.State;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Does the work that a table's definition still needs: creates or drops its Capstan table, gives
/// its slots new rules, fills and deletes indexes.
///
/// Every step can be repeated, and several nodes may do it at once. So whichever node finds an
/// unfinished definition finishes it.
public final class TableChanges {
    /// The most slots that are filled at a time.
    private static final int FILL_LANES = 4;

    private final Catalog catalog;
    private final IndexDelivery delivery;
    private final Storage storage;
    private final Storage background;
    private final Set<String> running = new TreeSet<>();

    public TableChanges(GatewayNode node, Catalog catalog, IndexDelivery delivery) {
        this.catalog = catalog;
        this.delivery = delivery;
        this.storage = new Storage(node.cluster(), node.loop());
        this.background = new Storage(node.background(), node.loop());
    }

    /// Does the part that takes only a moment, and starts the rest.
    public Promise<Nothing> begin(TableDefinition definition) {
        if (definition.isSettled()) return Promise.done();
        boolean isShort = definition.state() != State.ACTIVE || !definition.isInstalled();
        return (isShort ? step(definition) : Promise.of(Optional.of(definition)))
                .map(next -> {
                    if (next.filter(each -> !each.isSettled()).isPresent())
                        finish(definition.name());
                    return Nothing.NOTHING;
                });
    }

    void finish(String name) {
        if (!running.add(name)) return;
        Promise.until(() ->
                        catalog.find(name)
                                .then(found ->
                                        found.isEmpty() || found.get().isSettled()
                                                ? Promise.of(true)
                                                : step(found.get()).map(_ -> false)))
                .always(() -> running.remove(name))
                .whenDone(_ -> {}, storage::reportIfDefect);
    }

    private Promise<Optional<TableDefinition>> step(TableDefinition definition) {
        return switch (definition.state()) {
            case CREATING, DELETING -> catalog.settle(definition);
            case ACTIVE ->
                    catalog.entryOf(definition.name())
                            .then(entry -> {
                                Table table =
                                        new Table(definition, entry.orElseThrow(Storage::notFound));
                                if (!definition.isInstalled()) return install(table);
                                if (!definition.progress().changesIndex())
                                    return catalog.record(definition, IndexRebuild::next);
                                return definition.progress().dropping().isEmpty()
                                        ? fill(table)
                                        : dropIndex(
                                                table, definition.progress().dropping().getFirst());
                            });
        };
    }

    private Promise<Optional<TableDefinition>> install(Table table) {
        long revision = table.rules().revision();
        return catalog.install(table)
                .then(isOwn -> {
                    if (!isOwn) throw Storage.notFound();
                    return catalog.record(table.definition(), now -> now.withInstalled(revision));
                });
    }

    private Promise<Optional<TableDefinition>> fill(Table table) {
        TableDefinition.Progress progress = table.definition().progress();
        Iterator<Bytes> slots = table.rules().slots().prefixes().iterator();
        return Promise.all(
                        Collections.nCopies(FILL_LANES, slots),
                        rest ->
                                Promise.until(() ->
                                        rest.hasNext()
                                                ? fill(table, rest.next()).map(_ -> false)
                                                : Promise.of(true)))
                .then(_ ->
                        catalog.record(
                                table.definition(),
                                now ->
                                        now.progress().fillRevision() == progress.fillRevision()
                                                ? now.with(now.progress().withFill(0, 0))
                                                : now));
    }

    private Promise<Nothing> fill(Table table, Bytes slot) {
        TableDefinition.Progress progress = table.definition().progress();
        return Promise.until(() ->
                background
                        .call(
                                table,
                                RulePrograms.fill(
                                        table.rules(),
                                        slot,
                                        progress.fillRevision(),
                                        progress.fillingIndex()))
                        .then(isFilled ->
                                progress.fillingIndex() == 0
                                        ? Promise.of(isFilled)
                                        : delivery.drain(table, slot).map(_ -> isFilled)));
    }

    private Promise<Optional<TableDefinition>> dropIndex(Table table, SecondaryIndex index) {
        return Promise.all(
                        table.rules().slots().prefixes(),
                        slot -> {
                            Bytes entries = slot.concat(RowKeys.space(index.id()));
                            return deleteRange(table, new KeyRange(entries, entries.prefixEnd()));
                        })
                .then(_ ->
                        catalog.record(
                                table.definition(),
                                now ->
                                        now.with(
                                                now.progress()
                                                        .withDropping(
                                                                now.progress().dropping().stream()
                                                                        .filter(each ->
                                                                                each.id()
                                                                                        != index
                                                                                                .id())
                                                                        .toList()))));
    }

    /// The read before it checks the incarnation, which a deletion of a range does not know.
    private Promise<Nothing> deleteRange(Table table, KeyRange range) {
        KeyRange[] rest = {range};
        return background
                .call(table, QueuePrograms.read(table.rules(), Partitions.prefixOf(range.from())))
                .then(_ ->
                        Promise.until(() ->
                                background
                                        .output(
                                                table.entry().id(),
                                                Storage.LATEST,
                                                new Command.Program(
                                                        Requests.UNNUMBERED,
                                                        RangePrograms.delete(rest[0])))
                                        .map(output -> {
                                            Optional<KeyRange> left =
                                                    RangePrograms.Progress.decode(output)
                                                            .rest(range);
                                            rest[0] = left.orElse(range);
                                            return left.isEmpty();
                                        })));
    }
}
