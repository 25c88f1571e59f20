package io.capstan.cql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.protocol.Frame;
import io.capstan.sim.gateway.GatewayCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What Cassandra's tools rely on, and a recorded answer cannot show.
class ToolSupportTest {
    private final GatewayCluster cluster = TestClient.cluster("", "");
    private final TestClient client = new TestClient(cluster, 1);

    ToolSupportTest() {
        client.run(
                "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy'}",
                "CREATE TABLE k.t (p int PRIMARY KEY, v text, w int)");
    }

    private void batch(String kind, IntStream keys, int length) {
        client.run(
                keys.mapToObj(key ->
                                "INSERT INTO k.t (p, v) VALUES ("
                                        + key
                                        + ", '"
                                        + "x".repeat(length)
                                        + "');")
                        .collect(
                                Collectors.joining(
                                        "", "BEGIN " + kind + " BATCH ", "APPLY BATCH")));
    }

    private long sumOverNodes(String aggregate) {
        String query =
                aggregate
                        + " AS n FROM system.size_estimates WHERE keyspace_name = 'k' AND table_name = 't'";
        return Stream.of(client, new TestClient(cluster, 2))
                .mapToLong(each ->
                        Long.parseLong(each.select(query).getFirst().replaceAll("[^0-9]", "")))
                .sum();
    }

    @Test
    @Tag("slow")
    void theNodesEstimatesAddUpToTheTable() {
        assertThat(sumOverNodes("sum(partitions_count)")).isZero();
        batch("UNLOGGED", IntStream.range(0, 7), 500);
        assertThat(sumOverNodes("sum(partitions_count)")).isEqualTo(7);
        batch("UNLOGGED", IntStream.range(0, 600), 500);
        cluster.runFor(Duration.ofSeconds(61));
        assertThat(sumOverNodes("sum(partitions_count)")).isBetween(500L, 700L);
        assertThat(sumOverNodes("max(mean_partition_size)") / 2).isBetween(500L, 700L);
    }

    @Test
    void onlyABatchOverSeveralPartitionsIsWarnedAbout() {
        batch("", IntStream.of(1, 1), 3000);
        batch("", IntStream.range(0, 11), 1);
        assertThat(client.warnings).isEmpty();
        batch("", IntStream.of(1, 2), 3000);
        batch("UNLOGGED", IntStream.range(0, 11), 1);
        assertThat(client.warnings)
                .satisfiesExactly(
                        large -> assertThat(large).startsWith("Batch for [k.t] is of size"),
                        wide ->
                                assertThat(wide)
                                        .startsWith("Unlogged batch covering 11 partitions"));
    }

    @Test
    void unusualSpellingsOfCompactionValuesStayAccepted() {
        for (String option :
                List.of(
                        "'bucket_low': '0.5f'",
                        "'bucket_low': '-1'",
                        "'bucket_high': ' 1.5'",
                        "'compaction_window_unit': 'days'"))
            client.run(
                    "ALTER TABLE k.t WITH compaction = {'class': 'TimeWindowCompactionStrategy', "
                            + option
                            + "}");
    }

    @Test
    void aDescriptionWithInternalsRecreatesTheDroppedColumns() {
        client.run("ALTER TABLE k.t DROP (v, w)", "ALTER TABLE k.t ADD v text");
        BodyReader in =
                client.call(Frame.QUERY, TestClient.query("DESCRIBE TABLE k.t WITH INTERNALS"));
        for (int i = 0; i < 3; i++) in.int32();
        for (int i = 0; i < 2; i++) in.string();
        for (int i = 0; i < 4; i++) {
            in.string();
            in.int16();
        }
        in.int32();
        for (int i = 0; i < 3; i++) in.longString();
        client.run("DROP TABLE k.t");
        client.run(in.longString().split(";\n", -1));
        String ofTable = " WHERE keyspace_name = 'k'";
        assertThat(client.select("column_name AS c FROM system_schema.columns" + ofTable))
                .containsExactly("{c: p}", "{c: v}");
        assertThat(client.select("column_name AS c FROM system_schema.dropped_columns" + ofTable))
                .containsExactly("{c: v}", "{c: w}");
    }
}
