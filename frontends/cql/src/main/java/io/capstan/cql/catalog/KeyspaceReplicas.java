package io.capstan.cql.catalog;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Locality;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.store.RowStore;
import io.capstan.cql.store.StoreFailure;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.ClusterNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Declares the replication of each keyspace for the tables that hold its rows, and tells where
/// they do not have it yet.
///
/// The stored schema decides, so a crash during `ALTER KEYSPACE`, a restore and an upgrade all end
/// alike. Only a table that an operator has altered keeps its own number, until the next `ALTER
/// KEYSPACE`.
public final class KeyspaceReplicas {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private record Declaration(String table, DeclaredReplicas replicas) {}

    private final GatewayNode node;
    private final SchemaFollower follower;
    private final RowStore store;
    private final SortedMap<String, Optional<String>> warnings = new TreeMap<>();
    private boolean declaring;

    public KeyspaceReplicas(GatewayNode node, SchemaFollower follower, RowStore store) {
        this.node = node;
        this.follower = follower;
        this.store = store;
        follower.onChange(warnings::clear);
        node.view().onChange(warnings::clear);
    }

    /// Declares what is missing, by the newest schema, and then runs `lookAgain`.
    void correct(Runnable lookAgain) {
        if (declaring || !node.view().allows(Feature.DECLARED_REPLICAS) || missing().isEmpty())
            return;
        declaring = true;
        Runnable end =
                () ->
                        node.loop()
                                .schedule(
                                        RETRY_DELAY,
                                        () -> {
                                            declaring = false;
                                            lookAgain.run();
                                        });
        StoreFailure.outcomeOf(follower.refresh().then(_ -> declare(missing())))
                .always(end)
                .whenDone(_ -> {}, RequestFailure.class, _ -> {});
    }

    /// After `ALTER KEYSPACE`. A failure counts only where [#correct] would not make up for it.
    public Promise<Nothing> declare(String keyspace) {
        return follower.refresh()
                .then(_ -> {
                    List<Declaration> all = declarations(follower.schema().keyspace(keyspace));
                    boolean isRetried =
                            node.view().allows(Feature.DECLARED_REPLICAS)
                                    && all.stream().noneMatch(this::isOverridden);
                    return isRetried
                            ? declare(all).recover(StoreFailure.class, _ -> Promise.done())
                            : declare(all);
                })
                .recover(RequestFailure.class, _ -> Promise.done());
    }

    /// Goes on after a failure, and ends with the last one.
    private Promise<Nothing> declare(List<Declaration> all) {
        List<StoreFailure> failures = new ArrayList<>();
        return Promise.forEach(
                        all,
                        each ->
                                store.alter(each.table, each.replicas)
                                        .recover(
                                                StoreFailure.class,
                                                failure -> {
                                                    failures.add(failure);
                                                    return Promise.done();
                                                }))
                .then(_ ->
                        failures.isEmpty() ? Promise.done() : Promise.failed(failures.getLast()));
    }

    private List<Declaration> missing() {
        return follower.schema().keyspaces().values().stream()
                .flatMap(keyspace -> declarations(keyspace).stream())
                .filter(each ->
                        !stored(each).equals(Optional.of(each.replicas)) && !isOverridden(each))
                .map(this::withoutLoss)
                .toList();
    }

    /// A table from before declarations keeps its replicas until the next `ALTER KEYSPACE`. Its
    /// keyspace may name fewer without anyone's wish: an alteration without a factor has stored 1.
    private Declaration withoutLoss(Declaration wanted) {
        int present = node.view().table(wanted.table).orElseThrow().policy().replicas();
        List<Locality> nodes = node.view().nodes().stream().map(ClusterNode::locality).toList();
        if (stored(wanted).isPresent() || wanted.replicas.among(nodes).heldBy(nodes) >= present)
            return wanted;
        return new Declaration(
                wanted.table,
                new DeclaredReplicas(present, new TreeMap<>(), DeclaredReplicas.Origin.ALTERATION));
    }

    private boolean isOverridden(Declaration declaration) {
        return stored(declaration)
                .filter(its -> its.origin() == DeclaredReplicas.Origin.ALTERATION)
                .isPresent();
    }

    private Optional<DeclaredReplicas> stored(Declaration declaration) {
        return node.view()
                .table(declaration.table)
                .flatMap(table -> node.view().declaredReplicas(table.id()));
    }

    private List<Declaration> declarations(@Nullable Keyspace keyspace) {
        if (keyspace == null) return List.of();
        return Storage.names(keyspace).stream()
                .filter(table -> node.view().table(table).isPresent())
                .map(table -> new Declaration(table, Storage.replication(keyspace)))
                .toList();
    }

    /// Empty if the keyspace has the replicas that it names, or does not exist.
    public Optional<String> warning(String name) {
        Keyspace keyspace = follower.schema().keyspace(name);
        if (keyspace == null) return Optional.empty();
        return warnings.computeIfAbsent(
                name,
                _ ->
                        difference(keyspace)
                                .map(text ->
                                        "Keyspace "
                                                + name
                                                + " is declared with "
                                                + text
                                                + ". Consistency levels count only the present replicas; "
                                                + (node.view().allows(Feature.DECLARED_REPLICAS)
                                                        ? "see capstan status"
                                                        : "upgrade all nodes, then run: capstan upgrade finish")));
    }

    private Optional<String> difference(Keyspace keyspace) {
        DeclaredReplicas declared = Storage.replication(keyspace);
        SortedMap<NodeId, Locality> nodes = new TreeMap<>();
        for (ClusterNode each : node.view().nodes()) nodes.put(each.id(), each.locality());
        int possible = declared.heldBy(List.copyOf(nodes.values()));
        List<ShardDescriptor> shards =
                Storage.names(keyspace).stream()
                        .flatMap(table -> node.view().table(table).stream())
                        .flatMap(table -> node.view().shards(table.id()).stream())
                        .toList();
        if (shards.isEmpty() && possible < declared.total())
            return Optional.of(declared + ", but there are nodes for " + possible);
        return declared.difference(shards, new Localities(nodes));
    }
}
