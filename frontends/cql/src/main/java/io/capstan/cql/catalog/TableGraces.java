package io.capstan.cql.catalog;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.core.catalog.DeletionGrace;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Mutation;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.schema.TableOption;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tells the replicas each table's `gc_grace_seconds`, as a [DeletionGrace]. The stored schema
/// decides, also after a crash, a restore or an upgrade.
final class TableGraces {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// Further ones wait for the next round.
    private static final int MAX_CHANGES = 100;

    private final GatewayNode node;
    private final SchemaFollower follower;
    private boolean isWriting;

    TableGraces(GatewayNode node, SchemaFollower follower) {
        this.node = node;
        this.follower = follower;
    }

    /// Writes what differs from the newest schema, and then runs `lookAgain`.
    void correct(Runnable lookAgain) {
        if (isWriting || !node.view().allows(Feature.DELETION_GRACE)) return;
        // Reading the schema would create its table, which stands in the way of a restore.
        if (!follower.table.exists() || changes().isEmpty()) return;
        isWriting = true;
        follower.refresh()
                .map(_ -> changes())
                .then(changes ->
                        changes.isEmpty()
                                ? Promise.of(true)
                                : node.cluster().write(TableId.SYSTEM, List.of(), changes))
                .always(() ->
                        node.loop()
                                .schedule(
                                        RETRY_DELAY,
                                        () -> {
                                            isWriting = false;
                                            lookAgain.run();
                                        }))
                .whenDone(_ -> {}, RequestFailure.class, _ -> {});
    }

    /// Indexes need none, because their rows are checked against the table.
    private List<Mutation> changes() {
        SortedMap<String, Long> wanted = new TreeMap<>();
        for (Keyspace keyspace : follower.storedKeyspaces())
            for (Table table : keyspace.tables().values())
                wanted.put(
                        table.storage(),
                        (long) TableOption.GC_GRACE_SECONDS.number(table.options()));
        return DeletionGrace.changes(node.view().deletionGraces(), wanted).stream()
                .limit(MAX_CHANGES)
                .toList();
    }
}
