package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.program.QueuePrograms;
import io.capstan.dynamo.program.RulePrograms;
import io.capstan.dynamo.table.IndexRebuild;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.TableDefinition.State;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.kernel.program.Partitions;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/// Does the work that a table's definition still needs: creates or drops its Capstan table, gives
/// its slots new rules, fills and deletes indexes.
///
/// Every step can be repeated, and several nodes may do it at once. So whichever node finds an
/// unfinished definition finishes it.
public final class TableChanges {
    /// The most slots that are filled at a time.
    private static final int FILL_LANES = 4;

    private static final Duration RETIRE_WAIT = Duration.ofSeconds(2);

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
            case CREATING -> create(definition);
            case DELETING -> delete(definition);
            case ACTIVE ->
                    catalog.entryOf(definition.name())
                            .then(entry -> {
                                Table table =
                                        new Table(definition, entry.orElseThrow(Storage::notFound));
                                if (!definition.isInstalled())
                                    return install(table)
                                            .then(isOwn -> {
                                                if (!isOwn) throw Storage.notFound();
                                                return record(
                                                        definition,
                                                        now ->
                                                                now.with(
                                                                        now.progress()
                                                                                .withInstalled(
                                                                                        definition
                                                                                                .rules()
                                                                                                .revision())));
                                            });
                                if (!definition.progress().changesIndex())
                                    return record(definition, IndexRebuild::next);
                                return definition.progress().dropping().isEmpty()
                                        ? fill(table)
                                        : dropIndex(
                                                table, definition.progress().dropping().getFirst());
                            });
        };
    }

    /// A policy that the cluster refuses ends the creation.
    private Promise<Optional<TableDefinition>> create(TableDefinition definition) {
        return catalog.ensureTable(
                        TableDefinition.storageName(definition.name()),
                        PolicyTags.options(definition.tags()))
                .then(_ -> catalog.entryOf(definition.name()))
                .then(entry ->
                        activate(
                                new Table(
                                        definition,
                                        entry.orElseThrow(() ->
                                                Storage.unavailable(
                                                        "the table is being dropped")))))
                .recover(
                        ApiException.class,
                        error -> {
                            if (error.type() != ErrorType.VALIDATION) throw error;
                            return record(definition, now -> now.with(State.DELETING))
                                    .then(now ->
                                            now.filter(each -> each.state() == State.DELETING)
                                                    .map(this::delete)
                                                    .orElse(Promise.of(now)))
                                    .map(_ -> {
                                        throw error;
                                    });
                        });
    }

    /// A slow node may have left rows of a former table under this name. That table is dropped,
    /// never used.
    private Promise<Optional<TableDefinition>> activate(Table table) {
        TableDefinition definition = table.definition();
        if (definition.rules().hasDerivedRows()) table.require("An index or a stream");
        return install(table)
                .then(isOwn ->
                        isOwn
                                ? record(
                                        definition,
                                        now ->
                                                now.with(State.ACTIVE)
                                                        .with(
                                                                now.progress()
                                                                        .withInstalled(
                                                                                definition
                                                                                        .rules()
                                                                                        .revision())))
                                : dropIfUnchanged(table)
                                        .then(isDropped ->
                                                isDropped
                                                        ? create(definition)
                                                        : catalog.find(definition.name())));
    }

    /// False if a slot belongs to another incarnation. The last slot is first, so that two
    /// incarnations cannot share a table.
    private Promise<Boolean> install(Table table) {
        if (!table.runsPrograms()) return Promise.of(true);
        List<Bytes> slots = table.rules().slots().prefixes();
        return install(table, slots.getLast())
                .then(isOwn ->
                        isOwn
                                ? Promise.all(
                                                slots.subList(0, slots.size() - 1),
                                                slot -> install(table, slot))
                                        .map(results -> !results.contains(false))
                                : Promise.of(false));
    }

    private Promise<Boolean> install(Table table, Bytes slot) {
        return storage.tryCall(table, Storage.LATEST, RulePrograms.install(table.rules(), slot))
                .then(isInstalled ->
                        isInstalled.orElse(true)
                                ? Promise.of(isInstalled.isPresent())
                                : install(table, slot));
    }

    private Promise<Optional<TableDefinition>> delete(TableDefinition definition) {
        return catalog.entryOf(definition.name())
                .then(entry ->
                        entry.map(found -> new Table(definition, found))
                                .map(table -> retire(table).then(_ -> dropIfUnchanged(table)))
                                .orElse(Promise.of(true)))
                .then(_ ->
                        catalog.change(
                                definition.name(),
                                now -> now.filter(each -> !isSameStage(each, definition))));
    }

    /// A table whose shards have no quorum must be deletable too.
    private Promise<?> retire(Table table) {
        if (!table.runsPrograms()) return Promise.done();
        return storage.bestEffort(
                Promise.all(
                        table.rules().slots().prefixes(),
                        slot ->
                                storage.tryCall(
                                        table,
                                        Storage.LATEST,
                                        RulePrograms.retire(table.rules(), slot))),
                RETIRE_WAIT,
                List.of());
    }

    /// The definition is read after the entry was, so the entry cannot be that of a later table
    /// with this name.
    private Promise<Boolean> dropIfUnchanged(Table table) {
        return catalog.find(table.name())
                .then(now -> {
                    if (now.isEmpty() || !isSameStage(now.get(), table.definition()))
                        return Promise.of(false);
                    return storage.cluster()
                            .dropTable(table.entry())
                            .map(_ -> true)
                            .recover(
                                    RequestFailure.class,
                                    why -> {
                                        if (why.is(ErrorCode.UNKNOWN_TABLE))
                                            return Promise.of(true);
                                        throw Storage.error(why.outcome());
                                    });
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
                        record(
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
                        record(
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

    /// Notes a finished step, unless the table has been replaced or has changed its state
    /// meanwhile.
    private Promise<Optional<TableDefinition>> record(
            TableDefinition definition, UnaryOperator<TableDefinition> change) {
        return catalog.change(
                definition.name(),
                found -> found.map(now -> isSameStage(now, definition) ? change.apply(now) : now));
    }

    private static boolean isSameStage(TableDefinition one, TableDefinition other) {
        return one.rules().incarnation() == other.rules().incarnation()
                && one.state() == other.state();
    }
}
