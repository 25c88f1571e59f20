package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.cell.Debit;
import io.capstan.kernel.cell.LostReplicaRows;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.sql.store.KvOwners;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// What one process has read of the members of shards, for [ClusterOwners]. Many threads call it at
/// once.
final class KnownOwners {
    private static final Duration MAX_AGE = Duration.ofSeconds(1);
    private static final Duration REFRESH_DEADLINE = Duration.ofMillis(300);

    /// With more tables the process forgets all.
    private static final int MAX_TABLES = 4_096;

    record Known(KvOwners.Members members, Map<NodeId, String> nodeNames, long readNanos) {}

    final String ownNode;
    private final CapstanClient client;
    private final long clusterId;
    private final Map<TableId, Known> byTable = new ConcurrentHashMap<>();

    KnownOwners(CapstanClient client, String ownNode, long clusterId) {
        this.client = client;
        this.ownNode = ownNode;
        this.clusterId = clusterId;
    }

    Known recent(Table table) {
        Known known = byTable.get(table.id());
        if (known == null)
            return read(table, ReadOptions.at(Consistency.EVENTUAL)).orElseGet(() -> newest(table));
        long nanos = client.runtime().monotonicNanos();
        // One caller reads again, and the others go on meanwhile.
        if (nanos - known.readNanos < MAX_AGE.toNanos()
                || !byTable.replace(
                        table.id(), known, new Known(known.members, known.nodeNames, nanos)))
            return known;
        try {
            return read(table, ReadOptions.at(Consistency.EVENTUAL).withDeadline(REFRESH_DEADLINE))
                    .orElse(known);
        } catch (CapstanException _) {
            return known;
        }
    }

    Known newest(Table table) {
        return read(table, ReadOptions.at(Consistency.LINEARIZABLE))
                .orElseThrow(() -> Keyspaces.replaced(table.name()));
    }

    /// It reads the losses last, so they include every replica that the shards have lost. Empty if
    /// it finds no shard.
    private Optional<Known> read(Table table, ReadOptions options) {
        ClusterCatalog catalog = client.catalog(options);
        Map<NodeId, String> names = new TreeMap<>();
        catalog.nodes().forEach(node -> names.put(node.id(), node.name()));
        WireWriter origin = new WireWriter().i64(clusterId).i64(table.id().value());
        catalog.rows(CatalogKeys.RECOVERED).values().forEach(origin::raw);
        Bytes history = halfHash(origin.take());
        NavigableMap<Bytes, List<KvOwners.Owner>> byShard = new TreeMap<>();
        for (ShardDescriptor shard : catalog.shards())
            if (shard.table().equals(table.id()))
                byShard.put(shard.range().from(), ownersOf(shard, history, names));
        if (byShard.isEmpty()) return Optional.empty();
        List<Bytes> lost =
                catalog.rows(LostReplicaRows.PREFIX).keySet().stream()
                        .map(key -> history.concat(halfHash(key)))
                        .toList();
        var known =
                new Known(
                        new KvOwners.Members(byShard, history, lost),
                        names,
                        client.runtime().monotonicNanos());
        if (byTable.size() >= MAX_TABLES) byTable.clear();
        byTable.put(table.id(), known);
        return Optional.of(known);
    }

    private static List<KvOwners.Owner> ownersOf(
            ShardDescriptor shard, Bytes history, Map<NodeId, String> names) {
        return shard.members().stream()
                .filter(member ->
                        MembershipTransition.caughtUpReplicas(shard).contains(member.replica()))
                .map(member ->
                        new KvOwners.Owner(
                                history.concat(
                                        halfHash(
                                                LostReplicaRows.key(
                                                        shard.shard(), member.replica()))),
                                names.getOrDefault(member.node(), member.node().toString()),
                                member.replica()))
                .toList();
    }

    private static Bytes halfHash(Bytes any) {
        return Bytes.ofLong(KeyHash.of(any)).slice(0, Debit.ACCOUNT_BYTES / 2);
    }
}
