package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReplicaEvidence;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The names of the cluster's nodes, for receipts. They are read, from any replica of the system
/// table, when an answer mentions an unknown node. If no replica answers in time, the node's id is
/// shown, and its name is looked up again later.
final class NodeNames {
    private static final ReadOptions LOOKUP_OPTIONS =
            ReadOptions.at(Consistency.EVENTUAL).withDeadline(Duration.ofSeconds(1));

    /// The pause after a look-up that did not find all names.
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    private final CapstanClient client;
    private volatile SortedMap<NodeId, String> known = Collections.emptySortedMap();
    private volatile long pauseUntilNanos;

    NodeNames(CapstanClient client) {
        this.client = client;
        pauseUntilNanos = client.runtime().monotonicNanos();
    }

    /// Completes once the names of the nodes in the evidence are known, or cannot be found.
    CompletionStage<NodeNames> load(ReplicaEvidence evidence) {
        if (isKnown(evidence) || client.runtime().monotonicNanos() - pauseUntilNanos < 0)
            return CompletableFuture.completedStage(this);
        return client.systemTable()
                .pageAsync(
                        CatalogKeys.NODES,
                        CatalogKeys.NODES.prefixEnd(),
                        Query.MAX_ROWS,
                        Bytes.EMPTY,
                        LOOKUP_OPTIONS)
                .handle((page, unused) -> {
                    if (page != null) learn(page);
                    if (!isKnown(evidence))
                        pauseUntilNanos = client.runtime().monotonicNanos() + PAUSE_NANOS;
                    return this;
                });
    }

    private void learn(CapstanClient.Page page) {
        TreeMap<NodeId, String> names = new TreeMap<>();
        for (var row : page.rows()) {
            NodeEntry node = NodeEntryCodec.INSTANCE.decode(row.value());
            names.put(node.id(), node.name());
        }
        known = names;
    }

    private boolean isKnown(ReplicaEvidence evidence) {
        return known.keySet().containsAll(evidence.answered())
                && known.keySet().containsAll(evidence.spares())
                && known.keySet().containsAll(evidence.silent());
    }

    List<String> of(List<NodeId> nodes) {
        return nodes.stream().map(node -> known.getOrDefault(node, node.toString())).toList();
    }
}
