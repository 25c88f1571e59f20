package io.capstan.cql.system;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.cql.catalog.SchemaFollower;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Keys;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.schema.TableOption;
import io.capstan.cql.statement.Execution;
import io.capstan.cql.store.Level;
import io.capstan.cql.store.LiveRow;
import io.capstan.cql.store.RowQuery;
import io.capstan.cql.store.RowVisitor;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.Uuids;
import io.capstan.serving.access.RemoteClient;
import io.capstan.serving.cluster.ClusterNode;
import io.capstan.serving.cluster.ClusterView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Computes the rows of one system table, and reads them as the store would.
public final class SystemRows implements Execution.Reader {
    /// Drivers choose their queries and features by it.
    public static final String RELEASE = "5.0.0";

    public static final String CQL_VERSION = "3.4.7";
    static final String CLUSTER_NAME = "Capstan";

    private final Table table;
    private final SchemaFollower follower;
    private final ClusterView view;
    private final RemoteClient client;
    private final SizeEstimates estimates;

    public SystemRows(
            Table table,
            SchemaFollower follower,
            ClusterView view,
            RemoteClient client,
            SizeEstimates estimates) {
        this.estimates = estimates;
        this.table = table;
        this.follower = follower;
        this.view = view;
        this.client = client;
    }

    @Override
    public Promise<Nothing> read(
            RowQuery query, Level level, int expectedRows, RowVisitor visitor) {
        Bytes onlyPartition = query instanceof RowQuery.Partition one ? one.partitionKey() : null;
        if (!table.name().endsWith("_estimates")) return visit(query, rows(onlyPartition), visitor);
        List<Table> tables =
                follower.schema().keyspaces().values().stream()
                        .filter(keyspace -> !SystemKeyspaces.isReserved(keyspace.name()))
                        .filter(keyspace ->
                                onlyPartition == null
                                        || onlyPartition.utf8().equals(keyspace.name()))
                        .flatMap(keyspace -> keyspace.tables().values().stream())
                        .toList();
        var rows = new EstimateRows(table, self(), Peer.all(view), estimates);
        return rows.of(
                        tables,
                        row -> includes(query, row.partitionKey(), row.toLiveRow().clustering()))
                .then(found -> visit(query, found, visitor));
    }

    private static Promise<Nothing> visit(
            RowQuery query, List<SystemRow> rows, RowVisitor visitor) {
        var partitions =
                new TreeMap<Bytes, NavigableMap<Bytes, LiveRow>>(
                        Comparator.comparingLong(Keys::token)
                                .thenComparing(Comparator.naturalOrder()));
        for (SystemRow row : rows) {
            LiveRow live = row.toLiveRow();
            if (includes(query, row.partitionKey(), live.clustering()))
                partitions
                        .computeIfAbsent(row.partitionKey(), _ -> new TreeMap<>())
                        .put(live.clustering(), live);
        }
        show(partitions, query instanceof RowQuery.Partition one && one.reversed(), visitor);
        return Promise.done();
    }

    private static void show(
            SortedMap<Bytes, NavigableMap<Bytes, LiveRow>> partitions,
            boolean reversed,
            RowVisitor visitor) {
        for (var partition : partitions.entrySet()) {
            for (LiveRow row :
                    (reversed ? partition.getValue().descendingMap() : partition.getValue())
                            .values()) {
                RowVisitor.Next next = visitor.visit(partition.getKey(), LiveRow.NONE, row);
                if (next == RowVisitor.Next.STOP) return;
                if (next == RowVisitor.Next.PARTITION) break;
            }
        }
    }

    private static boolean includes(RowQuery query, Bytes key, Bytes clustering) {
        if (query instanceof RowQuery.Partition one) {
            if (!one.partitionKey().equals(key)
                    || (one.after() != null
                            && (one.reversed()
                                    ? clustering.compareTo(one.after()) >= 0
                                    : clustering.compareTo(one.after()) <= 0))) return false;
            return one.slices().stream()
                    .anyMatch(slice ->
                            slice.from().compareTo(clustering) <= 0
                                    && (slice.until().isEmpty()
                                            || clustering.compareTo(slice.until()) < 0));
        }
        var range = (RowQuery.Tokens) query;
        long token = Keys.token(key);
        RowQuery.Position after = range.after();
        if (token < range.first() || token > range.last()) return false;
        if (after == null || !after.partitionKey().equals(key))
            return after == null || token > Keys.token(after.partitionKey());
        return after.clustering() != null && clustering.compareTo(after.clustering()) > 0;
    }

    private List<SystemRow> rows(@Nullable Bytes onlyPartition) {
        if (table.name().equals("local")) return List.of(local());
        if (table.name().startsWith("peers")) {
            return Peer.all(view).stream()
                    .filter(peer -> !peer.node().id().equals(view.self()))
                    .map(peer -> node(peer, follower.announcedBy(peer.node().id())))
                    .toList();
        }
        var rows = new ArrayList<SystemRow>();
        for (Keyspace keyspace : follower.schema().keyspaces().values()) {
            boolean listedHere =
                    keyspace.name().equals("system_virtual_schema")
                            == table.keyspace().equals("system_virtual_schema");
            if (listedHere
                    && (onlyPartition == null || onlyPartition.utf8().equals(keyspace.name())))
                describe(keyspace, rows);
        }
        return rows;
    }

    private Peer self() {
        ClusterNode self =
                view.nodes().stream()
                        .filter(node -> node.id().equals(view.self()))
                        .findFirst()
                        .orElseThrow();
        Peer.Address address =
                self.address(GatewayKind.CQL)
                        .map(Peer.Address::parse)
                        .or(() -> Optional.ofNullable(Peer.Address.parse(client.localAddress())))
                        .orElse(new Peer.Address(Numbers.ofInt(0), 0));
        return Peer.of(self, address);
    }

    private SystemRow local() {
        Peer peer = self();
        return node(peer, follower.schema().version())
                .with("key", "local")
                .with("bootstrapped", "COMPLETED")
                .with("cluster_name", CLUSTER_NAME)
                .with("cql_version", CQL_VERSION)
                .with("native_protocol_version", "4")
                .with("partitioner", "org.apache.cassandra.dht.Murmur3Partitioner")
                .with("gossip_generation", 0)
                .with("rpc_port", peer.client().port())
                .with("broadcast_address", peer.internal().ip())
                .with("broadcast_port", peer.internal().port())
                .with("listen_address", peer.internal().ip())
                .with("listen_port", peer.internal().port());
    }

    private SystemRow node(Peer peer, long schemaVersion) {
        return new SystemRow(table)
                .with("peer", peer.internal().ip())
                .with("peer_port", peer.internal().port())
                .with("rpc_address", peer.client().ip())
                .with("native_address", peer.client().ip())
                .with("native_port", peer.client().port())
                .with("data_center", Peer.dataCenter(peer.node()))
                .with("rack", peer.rack())
                .with("host_id", peer.hostId(view.clusterId()))
                .with("release_version", RELEASE)
                .with("tokens", peer.tokens())
                .with("schema_version", Uuids.random(view.clusterId().value(), schemaVersion << 2));
    }

    private void describe(Keyspace keyspace, List<SystemRow> rows) {
        if (table.name().equals("keyspaces"))
            rows.add(
                    in(keyspace)
                            .with("durable_writes", keyspace.durableWrites())
                            .with("replication", keyspace.replication()));
        if (table.name().equals("types")) {
            keyspace.types()
                    .forEach((name, type) ->
                            rows.add(
                                    in(keyspace)
                                            .with("type_name", name)
                                            .with("field_names", type.names())
                                            .with("field_types", type.fields())));
        }
        for (Table each : keyspace.tables().values()) {
            Supplier<SystemRow> row = () -> in(keyspace).with("table_name", each.name());
            switch (table.name()) {
                case "tables" -> rows.add(options(row.get(), each));
                case "columns" ->
                        each.columns().forEach(column -> rows.add(column(row.get(), column)));
                case "dropped_columns" ->
                        each.dropped()
                                .forEach(column ->
                                        rows.add(
                                                column(row.get(), column).with("dropped_time", 0)));
                case "indexes" ->
                        each.indexes().forEach(index -> rows.add(index(row.get(), each, index)));
                case "IndexInfo" ->
                        each.indexes().stream()
                                .filter(Index::built)
                                .forEach(index ->
                                        rows.add(
                                                row.get()
                                                        .with("table_name", keyspace.name())
                                                        .with("index_name", index.name())));
                default -> {}
            }
        }
    }

    private SystemRow in(Keyspace keyspace) {
        return new SystemRow(table).with("keyspace_name", keyspace.name());
    }

    private static SystemRow options(SystemRow row, Table described) {
        for (TableOption option : TableOption.values()) {
            boolean onlyIfGiven =
                    EnumSet.of(
                                    TableOption.CDC,
                                    TableOption.MEMTABLE,
                                    TableOption.ALLOW_AUTO_SNAPSHOT,
                                    TableOption.INCREMENTAL_BACKUPS)
                            .contains(option);
            if (onlyIfGiven && !described.options().containsKey(option.toString())) continue;
            row.with(
                    option.toString(),
                    option.scalar() == null
                            ? option.entries(described.options())
                            : option.text(described.options()));
        }
        return row.with("id", described.id())
                .with(
                        "flags",
                        described.hasCounters()
                                ? List.of("compound", "counter")
                                : List.of("compound"))
                .with("read_repair_chance", 0)
                .with("dclocal_read_repair_chance", 0);
    }

    private static SystemRow column(SystemRow row, Column column) {
        return row.with("column_name", column.name())
                .with("column_name_bytes", Bytes.utf8(column.name()))
                .with("kind", column.role().name().toLowerCase(Locale.ROOT))
                .with(
                        "clustering_order",
                        !column.isClustering() ? "none" : column.descending() ? "desc" : "asc")
                .with("position", column.position())
                .with("type", column.type());
    }

    private static SystemRow index(SystemRow row, Table indexed, Index index) {
        var options = new TreeMap<>(Collections.singletonMap("target", index.target(indexed)));
        if (index.attached()) options.put("class_name", index.attachedAs());
        return row.with("index_name", index.name())
                .with("kind", index.attached() ? "CUSTOM" : "COMPOSITES")
                .with("options", options);
    }
}
