package io.capstan.verify.live;

import io.capstan.client.ClientOptions;
import io.capstan.client.ReplicaComparator;
import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ReplicaComparison;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.ShardDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Waits until all replicas of a table hold the same rows; compares them like `capstan shard
/// verify`.
final class ReplicaEquality {
    private static final long PAUSE_MILLIS = 200;

    /// A replica that is not blocked answers much sooner.
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final List<Address> contacts;
    private final TableId table;

    ReplicaEquality(List<Address> contacts, TableId table) {
        this.contacts = contacts;
        this.table = table;
    }

    /// Empty if the replicas became equal within this time; otherwise the last difference found.
    Optional<String> await(Duration time) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        long end = System.nanoTime() + time.toNanos();
        try (CapstanClient client = new CapstanClient(contacts, ClientOptions.DEFAULT, DEADLINE)) {
            while (true) {
                Optional<String> difference = difference(client);
                if (difference.isEmpty()) return difference;
                if (System.nanoTime() > end)
                    return Optional.of(
                            "The replicas still differ after "
                                    + time.toSeconds()
                                    + " s without writes or faults.\n"
                                    + difference.get());
                if (never.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) return difference;
            }
        }
    }

    private Optional<String> difference(CapstanClient client) {
        try {
            Map<NodeId, String> names = new TreeMap<>();
            for (NodeEntry node : client.nodes()) names.put(node.id(), node.name());
            for (ShardDescriptor shard : client.shards()) {
                if (!shard.table().equals(table)) continue;
                ReplicaComparator.ComparisonResult verdict =
                        ReplicaComparison.compare(
                                client, shard, id -> names.getOrDefault(id, id.toString()));
                if (!(verdict instanceof ReplicaComparator.ComparisonResult.Equal))
                    return Optional.of("Shard " + shard.shard() + ": " + words(verdict));
            }
            return Optional.empty();
        } catch (CapstanException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static String words(ReplicaComparator.ComparisonResult verdict) {
        return switch (verdict) {
            case ReplicaComparator.ComparisonResult.Equal _ -> "all are equal.";
            case ReplicaComparator.ComparisonResult.Different(long equal, var _, var found) ->
                    found.keySet() + " differ in a row after " + equal + " equal ones.";
            case ReplicaComparator.ComparisonResult.Unknown(var silent) ->
                    "no answer from " + silent + ".";
        };
    }
}
