package io.capstan.cql.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.cell.Cell;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.http.HttpExchange;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Row stores on the nodes of a simulated cluster, with calls that wait.
final class Stores {
    final GatewayCluster cluster;

    private record StoreGateway(ClusterRowStore store) implements Gateway.OverHttp {
        @Override
        public void start() {
            store.start();
        }

        @Override
        public void handle(HttpExchange exchange) {
            exchange.abort();
        }
    }

    Stores(int nodes) {
        this(nodes, _ -> {});
    }

    Stores(int nodes, Consumer<World> prepare) {
        cluster =
                new GatewayCluster(
                        nodes,
                        GatewayKind.CQL,
                        node -> new StoreGateway(new ClusterRowStore(node)),
                        prepare);
    }

    RowStore at(int place) {
        return ((StoreGateway) cluster.gateways().gateway(place).orElseThrow()).store();
    }

    StoreOutcome await(Promise<?> call) {
        return cluster.await(StoreFailure.outcomeOf(call));
    }

    StoredTable create(String name, boolean clustered, StoredIndex... indexes) {
        for (StoredIndex index : indexes) create(index.name(), true);
        assertEquals(StoreOutcome.DONE, await(at(1).create(name, DeclaredReplicas.of(3))));
        return new StoredTable(name, clustered, List.of(indexes));
    }

    StoreOutcome tryWrite(int place, Level level, PartitionUpdate... updates) {
        return await(at(place).write(List.of(updates), true, level));
    }

    void write(int place, Level level, PartitionUpdate... updates) {
        assertEquals(StoreOutcome.DONE, tryWrite(place, level, updates));
    }

    /// Lines such as `p/c s=static 1=value`.
    List<String> read(int place, Level level, RowQuery query) {
        List<String> lines = new ArrayList<>();
        RowVisitor all =
                (key, statics, row) -> {
                    lines.add(line(key, statics, row));
                    return RowVisitor.Next.ROW;
                };
        assertEquals(StoreOutcome.DONE, await(at(place).read(query, level, 2, all)));
        return lines;
    }

    static String line(Bytes key, LiveRow statics, @Nullable LiveRow row) {
        StringBuilder line = new StringBuilder(key.utf8());
        if (row != null) line.append('/').append(row.clustering().utf8());
        for (Cell cell : statics.cells().all()) line.append(" s=").append(cell.value());
        if (row != null)
            for (Cell cell : row.cells().all())
                line.append(' ').append(cell.column()).append('=').append(cell.value());
        return line.toString();
    }

    /// Cuts the nodes off from the others, and waits until all have noticed.
    void isolate(Integer... places) {
        for (SimNode other : cluster.world().nodes())
            for (int place : places) {
                if (List.of(places).contains(other.place())) continue;
                cluster.world().network().cut(place, other.place(), FaultKind.PARTITION);
                cluster.world().network().cut(other.place(), place, FaultKind.PARTITION);
            }
        cluster.runFor(Duration.ofSeconds(30));
    }

    void heal() {
        cluster.world().network().heal();
        cluster.runFor(Duration.ofSeconds(30));
    }

    /// The rows that one replica stores, deleted ones included.
    List<Row> stored(int place, String name) {
        GatewayNode node = cluster.gateways().node(place);
        var request =
                new ClientRequest(
                        node.view().table(name).orElseThrow().id(),
                        ShardId.NONE,
                        List.of(Consistency.EVENTUAL),
                        ReplicaCount.ONE,
                        new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 1000, Bytes.EMPTY),
                        TraceContext.NONE,
                        Duration.ofSeconds(5));
        NodeOutcome outcome =
                cluster.await(RequestFailure.outcomeOf(node.cluster().submit(request)));
        return TableRequests.rowsOf((Outcome.Done) outcome).rows();
    }

    static PartitionUpdate set(
            StoredTable table,
            String key,
            String clustering,
            int column,
            String value,
            long timestamp) {
        return new PartitionUpdate(table, Bytes.utf8(key))
                .add(
                        Bytes.utf8(clustering),
                        Cell.value(column, Bytes.EMPTY, Bytes.utf8(value), timestamp));
    }

    static RowQuery.Partition partition(StoredTable table, String key) {
        return new RowQuery.Partition(table, Bytes.utf8(key), List.of(Slice.ALL), false, null);
    }

    static RowQuery.Tokens all(StoredTable table) {
        return new RowQuery.Tokens(table, Long.MIN_VALUE, Long.MAX_VALUE, null);
    }
}
