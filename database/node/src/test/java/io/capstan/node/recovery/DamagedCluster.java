package io.capstan.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.handshake.StartOptions;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestFolder;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A simulated cluster that loses its majority and is recovered.
final class DamagedCluster {
    final TestCluster world;
    final TestClient client;

    DamagedCluster(int nodes) {
        this(TestCluster.atNewestVersion(nodes));
    }

    DamagedCluster(TestCluster world) {
        this.world = world;
        client = world.client();
    }

    TestNode n1() {
        return world.node("n1");
    }

    TableId create(String name, String options) {
        SortedMap<String, String> pairs = new TreeMap<>();
        for (String pair : ("shards=1 " + options).split(" ", -1))
            pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        TableId table =
                client.createTable(n1(), name, Protocols.REGISTRY.parse(pairs).orElseThrow());
        run(1);
        return table;
    }

    void run(int seconds) {
        world.run(Duration.ofSeconds(seconds));
    }

    void put(TableId table, String value, String... keys) {
        for (String key : keys)
            assertThat(client.put(n1(), table, key, value)).isInstanceOf(Outcome.Done.class);
    }

    List<String> get(TableId table, String... keys) {
        return Stream.of(keys).map(key -> client.get(n1(), table, key)).toList();
    }

    void administer(AdminOperation operation) {
        assertThat(client.administer(n1(), ShardId.NONE, operation))
                .isInstanceOf(Outcome.Done.class);
    }

    Catalog catalog() {
        Query all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, Bytes.EMPTY);
        Catalog catalog = new Catalog();
        for (Row row :
                TestClient.rows(
                        client.ask(
                                n1(),
                                client.request(
                                        TableId.SYSTEM, Consistency.LINEARIZABLE, _ -> all))))
            catalog.update(row.key(), Optional.of(row.value()), 1);
        return catalog;
    }

    List<ShardDescriptor> shards(TableId table) {
        return List.copyOf(catalog().shardsOf(table).values());
    }

    void await(String what, Predicate<Catalog> condition) {
        for (int tries = 0; !condition.test(catalog()); tries++) {
            assertThat(tries)
                    .as(() -> what + ": " + catalog().shards() + world.describe())
                    .isLessThan(120);
            world.run(Duration.ofMillis(500));
        }
    }

    void split(TableId table, String key) {
        administer(new AdminOperation.SplitTable(table, Bytes.utf8(key)));
        await(
                "the split",
                catalog ->
                        catalog.shardsOf(table).containsKey(Bytes.utf8(key))
                                && Jobs.unfinished(catalog).isEmpty());
    }

    void killAll() {
        world.run(Duration.ofMillis(300));
        killAllAtOnce();
    }

    void killAllAtOnce() {
        for (TestNode node : world.nodes()) world.kill(node.name);
    }

    TestFolder folder(String name) {
        return new TestFolder(world.node(name));
    }

    Recovery plan(String... survivors) {
        return new Recovery(Stream.of(survivors).map(this::folder).toList(), new TreeMap<>());
    }

    /// Each survivor on its own machine.
    PlanSummary recover(String... survivors) {
        SortedMap<String, Bytes> files = new TreeMap<>();
        if (survivors.length > 1)
            for (String name : survivors) files.put(name, Recovery.collect(folder(name)));
        List<PlanSummary> plans = new ArrayList<>();
        for (String name : survivors) {
            Recovery recovery = new Recovery(List.of(folder(name)), files);
            plans.add(recovery.summary());
            recovery.apply();
            world.kill(name);
        }
        assertThat(plans).containsOnly(plans.getFirst());
        start(survivors);
        for (String name : survivors) assertThat(world.node(name).failures).isEmpty();
        return plans.getFirst();
    }

    void start(String... names) {
        for (String name : names) world.start(name);
        run(5);
    }

    void join(String... names) {
        for (String name : names)
            world.machine(name).startOptions =
                    new StartOptions(List.of(n1().address), false, false);
        start(names);
    }
}
