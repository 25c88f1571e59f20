package io.capstan.dynamo.store;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.dynamo.program.ReadProgram;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.SecondaryIndex;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueCodec;
import io.capstan.json.Json;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.serving.cluster.BackgroundJobs;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.SortedMap;
import java.util.TreeMap;

/// Counts the items and bytes of a table and its indexes for `DescribeTable`. Like DynamoDB, it
/// does so about every six hours.
public final class ItemCounts {
    /// The setting with the counts: `Items` and `Bytes` by index id, with 0 for the table, and the
    /// `Millis` when they were taken.
    public static final String SETTING = "Counts";

    private static final Duration PERIOD = Duration.ofHours(6);
    private static final int PAGE_BYTES = 256 << 10;

    private final Catalog catalog;
    private final Items items;
    private final BackgroundJobs jobs;
    private boolean isCounting;

    ItemCounts(BackgroundJobs jobs, Catalog catalog, Items items) {
        this.jobs = jobs;
        this.catalog = catalog;
        this.items = items;
    }

    /// Counts one table at a time.
    void refreshIfDue(Table table) {
        long now = items.storage().loop().wallMillis();
        long last =
                table.definition().settings().get(SETTING) instanceof Json.Obj counts
                                && counts.get("Millis") instanceof Json.Num(String millis)
                        ? Long.parseLong(millis)
                        : table.definition().createdMillis();
        if (isCounting || now - last < PERIOD.toMillis()) return;
        isCounting = true;
        jobs.request(
                LeasedKind.STATISTICS,
                "count the items of DynamoDB tables",
                job ->
                        count(table, job)
                                .then(counts -> store(table, counts.put("Millis", now)))
                                .always(() -> isCounting = false)
                                .map(_ -> true)
                                .recover(ApiException.class, _ -> Promise.of(true)));
    }

    private Promise<?> store(Table table, Json.Obj counts) {
        long incarnation = table.rules().incarnation();
        return catalog.change(
                table.name(),
                found ->
                        found.map(each ->
                                each.rules().incarnation() == incarnation
                                        ? each.withSetting(SETTING, counts)
                                        : each));
    }

    private Promise<Json.Obj> count(Table table, BackgroundJob job) {
        WriteRules rules = table.rules();
        SortedMap<Integer, LongSummaryStatistics> sizes = new TreeMap<>();
        KeyRange all = RowKeys.segment(rules.slots(), 0, 0, 1);
        Bytes[] from = {all.from()};
        return Promise.until(() ->
                        job.batch(() ->
                                        items.page(
                                                table,
                                                new ReadProgram.Range(
                                                        0,
                                                        from[0],
                                                        all.until(),
                                                        false,
                                                        ReadProgram.Range.MAX_ROWS,
                                                        PAGE_BYTES),
                                                false))
                                .map(page -> {
                                    for (Bytes row : page.rows()) {
                                        Item item = ValueCodec.decode(row);
                                        sizes.computeIfAbsent(0, _ -> new LongSummaryStatistics())
                                                .accept(item.itemSize());
                                        for (SecondaryIndex index : rules.indexes())
                                            if (index.key().fits(item))
                                                sizes.computeIfAbsent(
                                                                index.id(),
                                                                _ -> new LongSummaryStatistics())
                                                        .accept(
                                                                index.project(item, rules.key())
                                                                        .itemSize());
                                    }
                                    job.advance(page.rows().size());
                                    from[0] = page.rest();
                                    return page.rest().isEmpty();
                                }))
                .map(_ -> {
                    Json.Obj counts = new Json.Obj();
                    sizes.forEach((id, size) ->
                            counts.put(
                                    id.toString(),
                                    new Json.Obj()
                                            .put("Items", size.getCount())
                                            .put("Bytes", size.getSum())));
                    return counts;
                });
    }
}
