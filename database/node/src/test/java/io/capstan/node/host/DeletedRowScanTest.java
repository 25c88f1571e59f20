package io.capstan.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.node.harness.TestClient;
import io.capstan.node.harness.TestCluster;
import io.capstan.node.harness.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Scans of a leaderless table that is used as a queue, while a replica is away and deletions
/// cannot be dropped. The work is counted in pages and in rows of the stores visited.
@Tag("slow")
class DeletedRowScanTest {
    private static final int ROWS = 6_000;
    private static final int PER_REQUEST = 100;

    private final TestCluster world = new TestCluster(3);
    private final TestClient client = world.client();

    private TableId createTable(String partitioning) {
        world.awaitCatalog();
        TablePolicy policy =
                PolicyOptions.parse(
                                Map.of(
                                        "replication", "quorum",
                                        "conflict", "lww",
                                        "read_quorum", "majority",
                                        "write_quorum", "majority",
                                        "partitioning", partitioning,
                                        "shards", "1"))
                        .orElseThrow();
        return client.createTable(world.node("n1"), "jobs", policy);
    }

    private static Bytes key(int number) {
        return Bytes.utf8(String.format("job%06d", number));
    }

    private void write(
            TestNode at, TableId table, int from, int until, IntFunction<Mutation> change) {
        for (int first = from; first < until; first += PER_REQUEST) {
            List<Mutation> part = new ArrayList<>();
            for (int i = first; i < Math.min(until, first + PER_REQUEST); i++)
                part.add(change.apply(i));
            NodeOutcome outcome =
                    client.ask(
                            at,
                            client.request(
                                    table,
                                    Consistency.EVENTUAL,
                                    tag -> new Command.ConditionalWrite(tag, List.of(), part)));
            assertThat(outcome).isInstanceOf(Outcome.Done.class);
        }
    }

    private void put(TableId table, int from, int until) {
        write(world.node("n1"), table, from, until, i -> new Mutation.Put(key(i), Bytes.utf8("v")));
    }

    private void delete(TableId table, int from, int until) {
        write(world.node("n1"), table, from, until, i -> new Mutation.Delete(key(i)));
    }

    private Result.Rows page(TestNode at, TableId table, int limit, Bytes after) {
        NodeOutcome outcome =
                client.ask(
                        at,
                        client.request(
                                table,
                                Consistency.EVENTUAL,
                                _ -> new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, limit, after)));
        return (Result.Rows) ((Outcome.Done) outcome).result();
    }

    private List<Bytes> scan(TestNode at, TableId table, int limit) {
        List<Bytes> found = new ArrayList<>();
        Bytes after = Bytes.EMPTY;
        do {
            Result.Rows page = page(at, table, limit, after);
            page.rows().forEach(row -> found.add(row.key()));
            after = page.continuation();
        } while (!after.isEmpty());
        return found;
    }

    private long visited() {
        return world.nodes().stream().mapToLong(node -> node.store.visited()).sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"range", "hash"})
    void oneRequestFindsTheFirstRowBehindManyDeletedOnes(String partitioning) {
        TableId table = createTable(partitioning);
        put(table, 0, ROWS);
        world.isolate("n3", true);
        delete(table, 0, ROWS - 1);
        world.run(Duration.ofSeconds(2));
        long before = visited();
        Result.Rows first = page(world.node("n1"), table, 1, Bytes.EMPTY);
        assertThat(first.rows())
                .singleElement()
                .satisfies(row -> assertThat(row.key()).isEqualTo(key(ROWS - 1)));
        assertThat(visited() - before).isLessThan(ROWS / 2);
        delete(table, ROWS - 1, ROWS);
        Result.Rows none = page(world.node("n2"), table, 1, Bytes.EMPTY);
        assertThat(none.rows()).isEmpty();
        assertThat(none.continuation()).isEqualTo(Bytes.EMPTY);
    }

    /// The replica that was away still has every row, and lacks every deletion.
    @Test
    void aReplicaThatMissedTheDeletionsBringsNothingBack() {
        TableId table = createTable("range");
        put(table, 0, ROWS);
        world.isolate("n3", true);
        delete(table, 0, ROWS - 2);
        world.isolate("n3", false);
        for (TestNode node : world.nodes())
            assertThat(scan(node, table, 10))
                    .as(node.name)
                    .containsExactly(key(ROWS - 2), key(ROWS - 1));
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 2L * Integer.getInteger("capstan.rounds", 1));
    }

    /// One replica after the other is away and misses writes; every majority knows them all.
    @ParameterizedTest
    @MethodSource("seeds")
    void scansReturnExactlyTheAcknowledgedRows(long seed) {
        Randomness random = new Randomness(seed);
        TableId table = createTable(random.nextBoolean() ? "range" : "hash");
        TreeSet<Bytes> expected = new TreeSet<>();
        int away = 1;
        for (int step = 0; step < 80; step++) {
            if (random.chance(0.1)) {
                world.isolate("n" + away, false);
                world.run(Duration.ofSeconds(4));
                away = 1 + random.below(3);
                world.isolate("n" + away, true);
            } else if (random.chance(0.2)) {
                world.isolate("n" + away, false);
                world.run(Duration.ofMillis(random.below(500)));
            }
            TestNode node = world.node("n" + (1 + away % 3));
            int first = random.below(1_000);
            if (random.chance(0.6)) {
                int end = first + 1 + random.below(300);
                write(node, table, first, end, i -> new Mutation.Delete(key(i)));
                for (int i = first; i < end; i++) expected.remove(key(i));
            } else {
                int end = first + 1 + random.below(20);
                write(node, table, first, end, i -> new Mutation.Put(key(i), Bytes.utf8("v")));
                for (int i = first; i < end; i++) expected.add(key(i));
            }
            TestNode reader = world.node("n" + (1 + (away + random.below(2)) % 3));
            assertThat(scan(reader, table, 1 + random.below(30)))
                    .as("step %s at %s", step, reader.name)
                    .containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
