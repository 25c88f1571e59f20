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
import io.capstan.dynamo.value.ApiException;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.serving.cluster.BackgroundJobs;
import io.capstan.serving.store.Definition.State;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;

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

    private final Storage background;
    private final BackgroundJobs jobs;

    public TableChanges(GatewayNode node, Catalog catalog, IndexDelivery delivery) {
        this.catalog = catalog;
        this.jobs = node.jobs();
        this.delivery = delivery;

        this.background = new Storage(node.background(), node.loop());
    }

    /// Does the part that takes only a moment, and starts the rest.
    public Promise<Nothing> begin(TableDefinition definition) {
        if (definition.isSettled()) return Promise.done();
        return (isShort(definition) ? shortStep(definition) : Promise.of(Optional.of(definition)))
                .map(next -> {
                    if (next.filter(each -> !each.isSettled()).isPresent())
                        finish(definition.name());
                    return Nothing.NOTHING;
                });
    }

    /// Short steps get a job of their own, which is never listed: a paused index must not keep its
    /// table half created or half deleted.
    void resume(TableDefinition seen) {
        if (isShort(seen))
            jobs.request(
                    LeasedKind.CLEANUP,
                    "settle DynamoDB table " + seen.name(),
                    _ -> settle(seen.name()));
        else finish(seen.name());
    }

    private Promise<Boolean> settle(String name) {
        return catalog.find(name)
                .then(found -> found.map(this::begin).orElseGet(Promise::done))
                .map(_ -> true)
                .recover(ApiException.class, _ -> Promise.of(false));
    }

    private void finish(String name) {
        jobs.request(
                LeasedKind.INDEX,
                "update the indexes of DynamoDB table " + name,
                job ->
                        Promise.until(() -> catalog.find(name).then(found -> step(found, job)))
                                .map(_ -> true)
                                .recover(ApiException.class, _ -> Promise.of(false)));
    }

    private static boolean isShort(TableDefinition definition) {
        return definition.state() != State.ACTIVE || !definition.isInstalled();
    }

    /// Gives whether nothing was left to do.
    private Promise<Boolean> step(Optional<TableDefinition> found, BackgroundJob job) {
        TableDefinition definition = found.orElse(null);
        if (definition == null || definition.isSettled()) return Promise.of(true);
        if (isShort(definition)) return shortStep(definition).map(_ -> false);
        return tableOf(definition).then(table -> changeIndex(table, job)).map(_ -> false);
    }

    private Promise<Optional<TableDefinition>> shortStep(TableDefinition definition) {
        return switch (definition.state()) {
            case CREATING, DELETING -> catalog.settle(definition);
            case ACTIVE -> tableOf(definition).then(this::install);
        };
    }

    private Promise<Table> tableOf(TableDefinition definition) {
        return catalog.entryOf(definition.name())
                .map(entry -> new Table(definition, entry.orElseThrow(Storage::notFound)));
    }

    private Promise<Optional<TableDefinition>> changeIndex(Table table, BackgroundJob job) {
        TableDefinition.Progress progress = table.definition().progress();
        if (!progress.changesIndex()) return catalog.record(table.definition(), IndexRebuild::next);
        job.expect(table.rules().slots().prefixes().size());
        return progress.dropping().isEmpty()
                ? fill(table, job)
                : dropIndex(table, progress.dropping().getFirst(), job);
    }

    private Promise<Optional<TableDefinition>> install(Table table) {
        long revision = table.rules().revision();
        return catalog.install(table)
                .then(isOwn -> {
                    if (!isOwn) throw Storage.notFound();
                    return catalog.record(table.definition(), now -> now.withInstalled(revision));
                });
    }

    private Promise<Optional<TableDefinition>> fill(Table table, BackgroundJob job) {
        TableDefinition.Progress progress = table.definition().progress();
        Iterator<Bytes> slots = table.rules().slots().prefixes().iterator();
        return Promise.all(
                        Collections.nCopies(FILL_LANES, slots),
                        rest ->
                                Promise.until(() ->
                                        rest.hasNext()
                                                ? inBatches(
                                                                job,
                                                                rest.next(),
                                                                slot -> fill(table, slot))
                                                        .map(_ -> false)
                                                : Promise.of(true)))
                .then(_ ->
                        catalog.record(
                                table.definition(),
                                now ->
                                        now.progress().fillRevision() == progress.fillRevision()
                                                ? now.with(now.progress().withFill(0, 0))
                                                : now));
    }

    /// Repeats a step until it says that the slot is done.
    private static Promise<Nothing> inBatches(
            BackgroundJob job, Bytes slot, Function<Bytes, Promise<Boolean>> step) {
        return Promise.until(() -> job.batch(() -> step.apply(slot)))
                .map(done -> {
                    job.advance(1);
                    return done;
                });
    }

    private Promise<Boolean> fill(Table table, Bytes slot) {
        TableDefinition.Progress progress = table.definition().progress();
        int index = progress.fillingIndex();
        return background
                .call(table, RulePrograms.fill(table.rules(), slot, progress.fillRevision(), index))
                .then(isFilled ->
                        index == 0
                                ? Promise.of(isFilled)
                                : delivery.drain(table, slot).map(_ -> isFilled));
    }

    private Promise<Optional<TableDefinition>> dropIndex(
            Table table, SecondaryIndex index, BackgroundJob job) {
        return Promise.all(
                        table.rules().slots().prefixes(),
                        slot -> deleteEntries(table, slot, index, job))
                .then(_ -> catalog.record(table.definition(), now -> withDropped(index, now)));
    }

    private static TableDefinition withDropped(SecondaryIndex index, TableDefinition now) {
        var left = now.progress().dropping().stream().filter(each -> each.id() != index.id());
        return now.with(now.progress().withDropping(left.toList()));
    }

    /// The read before each batch checks the incarnation, which a deletion of a range does not
    /// know.
    private Promise<Nothing> deleteEntries(
            Table table, Bytes slot, SecondaryIndex index, BackgroundJob job) {
        Bytes entries = slot.concat(RowKeys.space(index.id()));
        KeyRange range = new KeyRange(entries, entries.prefixEnd());
        KeyRange[] rest = {range};
        return inBatches(
                job,
                slot,
                _ ->
                        background
                                .call(table, QueuePrograms.read(table.rules(), slot))
                                .then(_ -> deleteSome(table, rest[0]))
                                .map(progress -> {
                                    rest[0] = progress.rest(range).orElse(range);
                                    return progress.rest(range).isEmpty();
                                }));
    }

    private Promise<RangePrograms.Progress> deleteSome(Table table, KeyRange range) {
        var deletion = new Command.Program(Requests.UNNUMBERED, RangePrograms.delete(range));
        return background
                .output(table.entry().id(), Storage.LATEST, deletion)
                .map(RangePrograms.Progress::decode);
    }
}
