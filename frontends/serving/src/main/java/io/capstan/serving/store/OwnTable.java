package io.capstan.serving.store;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Condition;
import io.capstan.core.request.FreeingPuts;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.serving.GatewayNode;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// A table for a gateway's own rows. The first request creates it, so that a new cluster has none
/// in the way of a restore. No key of it may look like a [io.capstan.kernel.program.Deadline]'s.
public record OwnTable(GatewayNode node, String name, int shards) {
    /// Whether this node knows of it.
    public boolean exists() {
        return node.view().table(name).isPresent();
    }

    public Promise<TableEntry> entry() {
        return node.view().table(name).map(Promise::of).orElseGet(this::ensure);
    }

    /// Unlike [#entry], it asks the cluster even if this node knows of the table.
    public Promise<TableEntry> ensure() {
        var options = new TreeMap<String, String>();
        options.put("partitioning", "prefix");
        options.put("shards", Integer.toString(shards));
        return node.cluster().ensureTable(name, options);
    }

    public Promise<Result> submit(Consistency level, Operation operation) {
        return entry().then(table -> node.cluster().submit(table.id(), level, operation))
                .map(Outcome.Done::result);
    }

    public Promise<Optional<Row>> get(Bytes key) {
        return entry().then(table -> node.cluster().get(table.id(), Consistency.LINEARIZABLE, key));
    }

    /// The row may be old. It needs a leader only if the nearest replica has none.
    public Promise<Optional<Row>> getNearby(Bytes key) {
        return entry().then(table -> node.cluster().get(table.id(), Consistency.EVENTUAL, key))
                .then(found -> found.isPresent() ? Promise.of(found) : get(key));
    }

    boolean isCutOffFrom(Bytes key) {
        return node.view()
                .table(name)
                .filter(table -> node.view().isCutOffFrom(table.id(), key))
                .isPresent();
    }

    /// Tells whether the conditions held.
    public Promise<Boolean> write(List<Condition> conditions, List<Mutation> mutations) {
        return entry().then(table -> node.cluster().write(table.id(), conditions, mutations));
    }

    /// A full disk takes it, as a step of dropping something or as a small note.
    public Promise<Boolean> writeEvenIfFull(List<Condition> conditions, List<Mutation> mutations) {
        return write(conditions, mutations.stream().map(this::freeing).toList());
    }

    private Mutation freeing(Mutation change) {
        return change instanceof Mutation.Put put && node.view().allows(Feature.FREEING_PUTS)
                ? FreeingPuts.declare(put)
                : change;
    }
}
