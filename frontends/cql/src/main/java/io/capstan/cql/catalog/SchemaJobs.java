package io.capstan.cql.catalog;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.core.Bytes;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.store.RowStore;
import io.capstan.cql.store.StoreFailure;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.BackgroundJob;
import io.capstan.serving.cluster.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What follows a change of the schema: drops the tables that it no longer names or has never come
/// to name, declares their replicas, and fills new indexes. The living CQL node with the least id
/// requests the jobs, so another goes on if that one dies. All jobs may run twice.
public final class SchemaJobs {

    /// A change that has not claimed its new tables by then loses them, and must begin again.
    private static final Duration CLAIM_WAIT = Duration.ofMinutes(1);

    private final GatewayNode node;
    private final SchemaFollower follower;
    private final SchemaWriter writer;
    private final RowStore store;
    private final KeyspaceReplicas replicas;
    private final TableGraces graces;
    private final Set<String> awaitingClaim = new TreeSet<>();

    public SchemaJobs(
            GatewayNode node,
            SchemaFollower follower,
            SchemaWriter writer,
            RowStore store,
            KeyspaceReplicas replicas) {
        this.replicas = replicas;
        this.node = node;
        this.follower = follower;
        this.writer = writer;
        this.store = store;
        graces = new TableGraces(node, follower);
    }

    public void start() {
        follower.onChange(this::look);
        node.view().onChange(this::look);
    }

    private void look() {
        if (!node.isFirstGateway() || isRestoring()) return;
        replicas.correct(this::look);
        graces.correct(this::look);
        for (String table : follower.unclaimed())
            if (awaitingClaim.add(table))
                node.loop().schedule(CLAIM_WAIT, () -> discardIfUnclaimed(table));
        if (!follower.garbage().isEmpty())
            request(LeasedKind.CLEANUP, "drop the tables that CQL no longer uses", this::drop);
        if (follower.distrustsIndexes() || indexes().anyMatch(each -> !each.index.built()))
            request(LeasedKind.INDEX, "build the new indexes of CQL", this::build);
    }

    private void request(LeasedKind kind, String description, BackgroundJob.Work work) {
        node.jobs()
                .request(
                        kind,
                        description,
                        job ->
                                work.run(job)
                                        .recover(RequestFailure.class, _ -> Promise.of(false))
                                        .recover(StoreFailure.class, _ -> Promise.of(false))
                                        .recover(CqlException.class, _ -> Promise.of(false)));
    }

    /// Until a restore has ended, the schema does not describe the tables.
    private boolean isRestoring() {
        return follower.restoreMark().equals(RestoreMark.BEGUN);
    }

    private record TableIndex(Table table, Index index) {}

    private Stream<TableIndex> indexes() {
        return follower.schema().keyspaces().values().stream()
                .flatMap(keyspace -> keyspace.tables().values().stream())
                .flatMap(table -> table.indexes().stream().map(its -> new TableIndex(table, its)));
    }

    private void discardIfUnclaimed(String table) {
        if (!follower.unclaimed().contains(table)) {
            awaitingClaim.remove(table);
            return;
        }
        follower.table
                .writeEvenIfFull(
                        List.of(new Condition.Exists(SchemaRows.unclaimed(table))),
                        List.of(
                                new Mutation.Delete(SchemaRows.unclaimed(table)),
                                new Mutation.Put(SchemaRows.garbage(table), Bytes.EMPTY)))
                .always(() -> awaitingClaim.remove(table))
                .always(this::look);
    }

    private Promise<Boolean> drop(BackgroundJob job) {
        if (follower.garbage().isEmpty()) return Promise.of(true);
        if (isRestoring() || !writer.isAnnounced(follower.schema().version(), ClusterNode::isAlive))
            return Promise.of(false);
        String table = follower.garbage().getFirst();
        List<Mutation> forget = List.of(new Mutation.Delete(SchemaRows.garbage(table)));
        job.show(table);
        return store.drop(table)
                .then(_ -> follower.table.writeEvenIfFull(List.of(), forget))
                .then(_ -> follower.refresh())
                .map(_ -> {
                    job.advance(1);
                    return follower.garbage().isEmpty();
                });
    }

    private Promise<Boolean> build(BackgroundJob job) {
        TableIndex next =
                indexes()
                        .filter(each -> !each.index.built() || follower.distrustsIndexes())
                        .findFirst()
                        .orElse(null);
        // A node that does not know the index would write rows without entries, even a dead one
        // that returns. A restore sets the version back, so a higher one proves nothing.
        Optional<ClusterNode> behind =
                writer.gateways()
                        .filter(each ->
                                follower.announcedBy(each.id()) != follower.schema().version())
                        .findFirst();
        if (next != null)
            job.show(
                    next.table.keyspace()
                            + "."
                            + next.index.name()
                            + behind.map(its -> " waits for node " + its.name()).orElse(""));
        if (isRestoring() || behind.isPresent()) return Promise.of(next == null);
        if (follower.distrustsIndexes())
            return new IndexRenewal(node, follower, writer).run().map(_ -> false);
        if (next == null) return Promise.of(true);
        return store.buildIndex(Storage.of(next.table), Storage.of(next.table, next.index), job)
                .then(_ -> writer.submit(schema -> markBuilt(schema, next.table, next.index)))
                .map(_ -> false);
    }

    private static @Nullable SchemaChange markBuilt(Schema schema, Table built, Index index) {
        Keyspace keyspace = schema.keyspace(built.keyspace());
        Table table = keyspace == null ? null : keyspace.tables().get(built.name());
        if (keyspace == null
                || table == null
                || !table.id().equals(built.id())
                || !table.indexes().contains(index)) return null;
        return SchemaChange.updated(
                keyspace,
                table.withIndexes(
                        table.indexes().stream()
                                .map(each -> each.equals(index) ? index.asBuilt() : each)
                                .toList()));
    }
}
