package io.capstan.cql.catalog;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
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
import io.capstan.kernel.cell.RestoreMark;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.ClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What follows a change of the schema: drops the tables that it no longer names or has never come
/// to name, declares their replicas, and fills new indexes. The living CQL node with the least id
/// does it, so another goes on if that one dies. All jobs may run twice.
public final class SchemaJobs {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /// A change that has not claimed its new tables by then loses them, and must begin again.
    private static final Duration CLAIM_WAIT = Duration.ofMinutes(1);

    private final GatewayNode node;
    private final SchemaFollower follower;
    private final SchemaWriter writer;
    private final RowStore store;
    private final KeyspaceReplicas replicas;
    private final Set<String> awaitingClaim = new TreeSet<>();
    private boolean dropping;
    private boolean building;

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
    }

    public void start() {
        follower.onChange(this::look);
        node.view().onChange(this::look);
    }

    private void look() {
        var first = writer.gateways().filter(ClusterNode::isAlive).findFirst();
        if (first.isPresent() && !first.get().id().equals(node.view().self())) return;
        // Until a restore has ended, the schema does not describe the tables.
        if (follower.restoreMark().equals(RestoreMark.BEGUN)) return;
        replicas.correct(this::look);
        for (String table : follower.unclaimed())
            if (awaitingClaim.add(table))
                node.loop().schedule(CLAIM_WAIT, () -> discardIfUnclaimed(table));
        if (!writer.isAnnounced(follower.schema().version(), ClusterNode::isAlive)) return;
        if (!dropping && !follower.garbage().isEmpty()) drop(follower.garbage().getFirst());
        // A node that does not know the index would write rows without entries, even a dead one
        // that returns.
        if (building || !isSchemaOfAllNodes()) return;
        if (follower.distrustsIndexes()) {
            building = true;
            lookAfter(new IndexRenewal(node, follower, writer).run(), () -> building = false);
            return;
        }
        for (Keyspace keyspace : follower.schema().keyspaces().values()) {
            for (Table table : keyspace.tables().values()) {
                for (Index index : table.indexes())
                    if (!index.built() && !building) build(table, index);
            }
        }
    }

    /// A restore sets the version back, so a higher one proves nothing.
    private boolean isSchemaOfAllNodes() {
        return writer.gateways()
                .allMatch(each -> follower.announcedBy(each.id()) == follower.schema().version());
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
                .always(() -> lookAgain(false, () -> awaitingClaim.remove(table)));
    }

    private void drop(String table) {
        dropping = true;
        List<Mutation> forget = List.of(new Mutation.Delete(SchemaRows.garbage(table)));
        lookAfter(
                store.drop(table)
                        .then(_ -> follower.table.writeEvenIfFull(List.of(), forget))
                        .then(_ -> follower.refresh()),
                () -> dropping = false);
    }

    private void build(Table table, Index index) {
        building = true;
        lookAfter(
                store.buildIndex(Storage.of(table), Storage.of(table, index))
                        .then(_ -> writer.submit(schema -> markBuilt(schema, table, index))),
                () -> building = false);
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

    private void lookAfter(Promise<?> work, Runnable free) {
        work.whenDone(
                _ -> lookAgain(true, free),
                why -> {
                    if (!(why instanceof RequestFailure
                            || why instanceof StoreFailure
                            || why instanceof CqlException)) node.loop().reportDefect(why);
                    lookAgain(false, free);
                });
    }

    private void lookAgain(boolean atOnce, Runnable free) {
        node.loop()
                .schedule(
                        atOnce ? Duration.ZERO : RETRY_DELAY,
                        () -> {
                            free.run();
                            look();
                        });
    }
}
