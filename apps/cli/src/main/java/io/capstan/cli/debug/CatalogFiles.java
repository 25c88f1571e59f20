package io.capstan.cli.debug;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.StatisticsReader;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Localities;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.ClusterStatistics;
import io.capstan.core.statistics.ShardStatistics;
import io.capstan.json.JsonObject;
import io.capstan.sqlstore.SqlKeyNames;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Adds the catalog to a bundle. The bounds of shards and the entries of directories are keys, and
/// the sentences of jobs can quote them, so all these stay out.
record CatalogFiles(CapstanClient client, Bundle bundle) {
    void collect() {
        ClusterCatalog catalog = client.catalog(ReadOptions.at(Consistency.EVENTUAL));
        try {
            Localities localities = Localities.in(catalog.rows(Localities.PREFIX));
            add(
                    "nodes",
                    catalog.nodes(),
                    node ->
                            new JsonObject()
                                    .put("id", node.id())
                                    .put("name", node.name())
                                    .put("address", node.address())
                                    .put("locality", localities.of(node.id())));
            ClusterSettings settings = ClusterJobs.settings(catalog);
            add(
                    "settings",
                    ClusterSetting.all(),
                    setting ->
                            new JsonObject()
                                    .put("name", setting.settingName())
                                    .put("value", settings.text(setting)));
            add("jobs", ClusterJobs.all(catalog), CatalogFiles::job);
            List<TableEntry> tables = catalog.tables();
            add(
                    "tables",
                    tables,
                    table ->
                            new JsonObject()
                                    .put("id", table.id())
                                    .put("name", table.name())
                                    .put("policy", table.policy()));
            addShards(
                    catalog.shards(),
                    tables.stream()
                            .collect(
                                    Collectors.toMap(
                                            TableEntry::id,
                                            TableEntry::name,
                                            (first, _) -> first)));
        } catch (CapstanException failure) {
            bundle.lacks(
                    "the catalog is incomplete: "
                            + failure.code().map(ErrorCode::toString).orElse("no answer"));
        }
    }

    private void addShards(List<ShardDescriptor> shards, Map<TableId, String> tables) {
        ClusterStatistics statistics = statistics();
        SqlKeyNames names = SqlKeyNames.of(client);
        add(
                "shards",
                shards.stream()
                        .sorted(
                                Comparator.comparing(ShardDescriptor::table)
                                        .thenComparing(shard -> shard.range().from()))
                        .toList(),
                shard ->
                        shard(shard, statistics.shard(shard))
                                .put(
                                        "sql_content",
                                        names.contentOf(
                                                tables.getOrDefault(shard.table(), ""), shard)));
    }

    private ClusterStatistics statistics() {
        try {
            return StatisticsReader.of(client).cluster(false);
        } catch (CapstanException _) {
            bundle.lacks("the sizes and loads of shards are unknown");
            return ClusterStatistics.UNKNOWN;
        }
    }

    private static JsonObject shard(ShardDescriptor shard, Optional<ShardStatistics> figures) {
        return new JsonObject()
                .put("shard", shard.shard())
                .put("table", shard.table())
                .put("epoch", shard.epoch())
                .put("members", shard.members())
                .put("configuration", shard.configuration())
                .put("bytes", figures.map(ShardStatistics::bytes))
                .put("requests_per_second", figures.map(its -> its.load().perSecond()));
    }

    private static JsonObject job(Job job) {
        return new JsonObject()
                .put("id", job.id())
                .put("kind", job.kind())
                .put("shards", job.shards())
                .put("state", job.state())
                .put("automatic", job.automatic())
                .put("needs_decision", job.needsDecision())
                .put("step", job.step())
                .put("done", job.done())
                .put("total", job.total())
                .put("started_ms", job.started().millis())
                .put("updated_ms", job.updated().millis());
    }

    private <T> void add(String name, List<T> items, Function<T, JsonObject> json) {
        bundle.add(
                "cluster/" + name + ".jsonl",
                items.stream().map(item -> json.apply(item) + "\n").collect(Collectors.joining()));
    }
}
