package io.capstan.redis.cluster;

import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.core.request.Command;
import io.capstan.core.request.Operation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.kernel.program.RangePrograms;
import io.capstan.redis.program.Batch;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Limits;
import io.capstan.redis.store.RowKeys;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.OwnTable;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This node's way to the table of one numbered database. The first command creates the table, so
/// that a cluster which is about to be restored has none.
public final class DatabaseTable {
    /// The settings are read anew after so long, and not for each call.
    private static final long LIMITS_AGE_NANOS = 1_000_000_000;

    private final GatewayNode node;
    private final int number;
    private final String name;
    private @Nullable Promise<TableEntry> creation;
    private @Nullable Limits usualLimits;
    private long limitsReadNanos;
    private Supplier<Promise<?>> preparation = Promise::done;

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

    /// The commands that make this node create the table wait for `step`.
    public void afterCreation(Supplier<Promise<?>> step) {
        preparation = step;
    }

    Promise<TableEntry> ensure() {
        Optional<TableEntry> known = entry();
        if (known.isPresent()) return Promise.of(known.get());
        if (creation == null)
            creation =
                    new OwnTable(node, name, 1)
                            .ensure()
                            .then(table -> preparation.get().map(_ -> table))
                            .always(() -> creation = null);
        return Objects.requireNonNull(creation);
    }

    /// Whether calls carry their [Limits].
    public boolean hasLimits() {
        return node.view().allows(Feature.LONG_PROGRAMS);
    }

    /// About what one replica's rows take; 0 if the cluster cannot tell.
    public Promise<Long> usedBytes() {
        Optional<TableEntry> table = entry();
        if (table.isEmpty() || !hasLimits()) return Promise.of(0L);
        return node.cluster()
                .submit(
                        table.get().id(),
                        Consistency.EVENTUAL,
                        new Query.Program(
                                new ProgramCall(RangePrograms.SIZE, RowKeys.ALL, Bytes.EMPTY)))
                .map(done ->
                        done.result() instanceof Result.ProgramOutput(Bytes size) && !size.isEmpty()
                                ? size.longAt(0)
                                : 0L)
                .recover(RequestFailure.class, _ -> Promise.of(0L));
    }

    Limits limits(boolean isLong, boolean isFull) {
        long now = node.loop().monotonicNanos();
        if (isLong || isFull)
            return Limits.of(node.view().settings(), node.memory().limitBytes(), isLong, isFull);
        if (usualLimits == null || now - limitsReadNanos > LIMITS_AGE_NANOS) {
            usualLimits =
                    Limits.of(node.view().settings(), node.memory().limitBytes(), false, false);
            limitsReadNanos = now;
        }
        return usualLimits;
    }

    static long roomBytes(TableEntry table) {
        return memoryOf(table).map(MemoryOptions::pendingBytes).orElse(0L);
    }

    static Consistency levelOf(Batch batch) {
        return batch.mode() == Database.Mode.STALE_QUERY
                ? Consistency.EVENTUAL
                : Consistency.LINEARIZABLE;
    }

    static Operation operationOf(Batch batch) {
        return batch.mode() == Database.Mode.COMMAND
                ? new Command.Program(Requests.UNNUMBERED, batch.call())
                : new Query.Program(batch.call());
    }
}
