package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// A writer for each [BoxTable], which goes from node to node. Any failure leaves the outcome of
/// its write open.
final class BoxWriters {
    private static final int WRITES_PER_NODE = LiveFixture.scaled(5, 20);

    record Box(BoxTable table, String id) {}

    private final AtomicInteger lastId = new AtomicInteger();
    private final Set<Box> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<Load> writers;

    BoxWriters(LiveFixture test) {
        try (Gateways ports = new Gateways(test.n1)) {
            BoxTable.createAll(ports);
        }
        writers =
                Stream.of(BoxTable.values())
                        .map(table ->
                                test.repeat(
                                        0,
                                        _ ->
                                                within(
                                                        300,
                                                        () ->
                                                                writeSome(
                                                                        table,
                                                                        test.cluster.members()))))
                        .toList();
    }

    private void writeSome(BoxTable table, List<ClusterNode> nodes) {
        try (Gateways ports =
                new Gateways(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())))) {
            for (int i = 0; i < WRITES_PER_NODE; i++) {
                int id = lastId.incrementAndGet();
                table.put(ports, id);
                acknowledged.add(new Box(table, Integer.toString(id)));
                LiveFixture.letPass(LiveFixture.scaled(400, 50));
            }
        }
    }

    void awaitWritesOfAll() {
        Set<Box> before = acknowledged();
        for (BoxTable table : BoxTable.values())
            within(
                    90,
                    () ->
                            assertThat(idsOf(table, acknowledged).size())
                                    .as("writes of %s", table)
                                    .isGreaterThanOrEqualTo(
                                            idsOf(table, before).size() + WRITES_PER_NODE));
    }

    Set<Box> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    void stop() {
        writers.forEach(Load::close);
        writers.forEach(Load::stop);
    }

    /// The tables and their indexes have these boxes, and take one more.
    void assertStored(Set<Box> boxes, ClusterNode node) {
        try (Gateways ports = new Gateways(node)) {
            for (BoxTable table : BoxTable.values()) {
                for (List<String> listing : table.listings(ports))
                    assertThat(idsOf(table, boxes))
                            .as(table.name())
                            .isNotEmpty()
                            .allMatch(Set.copyOf(listing)::contains);
                table.put(ports, lastId.incrementAndGet());
            }
        }
    }

    private static List<String> idsOf(BoxTable table, Set<Box> boxes) {
        return boxes.stream().filter(box -> box.table() == table).map(Box::id).toList();
    }
}
