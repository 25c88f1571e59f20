package io.capstan.cql.store;

import static io.capstan.cql.store.Stores.partition;
import static io.capstan.cql.store.Stores.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplayTest {
    @Test
    void aStoredWriteWaitsUntilItsRowHasRoom() {
        Stores stores = new Stores(1);
        StoredTable table = stores.create("cql.k.t", false);
        GatewayNode node = stores.cluster.gateways().node(1);
        var log =
                new BatchTable(
                        new TableRequests(
                                node, node.cluster(), new LiveReplicas(node.view()), 1 << 20));
        for (int column = 1; column <= 4; column++) {
            List<RowWrite> writes =
                    RowWrite.of(
                            List.of(
                                    set(table, "full", "", column, "x".repeat(1_000_000), 1),
                                    set(table, "other", "", column, "y", 1)));
            stores.await(log.postpone(writes, StoreOutcome.Step.BATCH));
            stores.cluster.runFor(Duration.ofMillis(10));
        }
        stores.cluster.runFor(Duration.ofSeconds(12));
        assertThat(stores.stored(1, BatchTable.TABLE)).hasSize(1);

        stores.write(1, Level.ONE, set(table, "full", "", 1, "small", 2));
        stores.cluster.runFor(Duration.ofSeconds(6));
        assertThat(stores.stored(1, BatchTable.TABLE)).isEmpty();
        for (String key : List.of("full", "other"))
            assertThat(stores.read(1, Level.ONE, partition(table, key)).getFirst().contains(" 4="))
                    .isTrue();
    }
}
