package io.capstan.redis.cluster;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.request.Command;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.redis.program.Batch;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.store.Database;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.session.User;
import io.capstan.serving.store.OwnTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// This node's way to the table of one numbered database. The first command creates the table, so
/// that a cluster which is about to be restored has none.
public final class DatabaseTable {
    private final GatewayNode node;
    private final int number;
    private final String name;
    private @Nullable Promise<TableEntry> creation;

    DatabaseTable(GatewayNode node, int number) {
        this.node = node;
        this.number = number;
        name = "redis." + number;
    }

    public int number() {
        return number;
    }

    public String name() {
        return name;
    }

    /// Empty unless this node knows of the table.
    public Optional<TableEntry> entry() {
        return node.view().table(name);
    }

    /// Also true for a table that this node does not know yet. It fails with a [RedisError].
    public Promise<Boolean> isCreated() {
        if (entry().isPresent()) return Promise.of(true);
        return node.cluster()
                .findTable(name)
                .map(found -> found.flatMap(TableEntry::gateway).isPresent())
                .recover(
                        RequestFailure.class,
                        why ->
                                Promise.failed(
                                        new RedisError(Errors.of(why.outcome(), false).text())));
    }

    /// Empty for a table on disk.
    public Optional<MemoryOptions> memory() {
        return entry().flatMap(DatabaseTable::memoryOf);
    }

    private static Optional<MemoryOptions> memoryOf(TableEntry table) {
        return Optional.of(table.policy())
                .filter(policy -> policy.has(Trait.IN_MEMORY))
                .map(MemoryOptions::of);
    }

    Promise<TableEntry> ensure() {
        Optional<TableEntry> known = entry();
        if (known.isPresent()) return Promise.of(known.get());
        if (creation == null)
            creation = new OwnTable(node, name, 1).ensure().always(() -> creation = null);
        return Objects.requireNonNull(creation);
    }

    Promise<Outcome.Done> run(
            TableEntry table, User user, Database.Mode mode, boolean freesSpace, List<Unit> units) {
        long roomBytes = memoryOf(table).map(MemoryOptions::pendingBytes).orElse(0L);
        ProgramCall call = new Batch(mode, freesSpace, number, roomBytes, units).call();
        return node.cluster(user)
                .submit(
                        table.id(),
                        mode == Database.Mode.STALE_QUERY
                                ? Consistency.EVENTUAL
                                : Consistency.LINEARIZABLE,
                        mode == Database.Mode.COMMAND
                                ? new Command.Program(Requests.UNNUMBERED, call)
                                : new Query.Program(call));
    }
}
