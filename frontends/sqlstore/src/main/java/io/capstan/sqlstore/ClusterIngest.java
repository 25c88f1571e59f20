package io.capstan.sqlstore;

import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Trait;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Command;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.List;

/// A load that reaches the shards in blocks.
final class ClusterIngest implements KvIngest {

    /// A load is expensive to repeat, so a block waits longer than other writes for a new leader or
    /// a store that is behind.
    private static final Duration BLOCK_DEADLINE = Duration.ofMinutes(1);

    private final Keyspaces keyspaces;
    private final BlockWriter blocks;
    private final boolean hasTtl;

    /// With an `expiry` of zero, each block expires by its deadline.
    ClusterIngest(
            CapstanClient client,
            Keyspaces keyspaces,
            String keyspace,
            WaitLimit limit,
            HybridTime expiry,
            boolean allowsLongBlocks) {
        this.keyspaces = keyspaces;
        Table found = keyspaces.call(() -> keyspaces.table(keyspace));
        Table table =
                found.policy().has(Trait.ONE_ORDER)
                        ? found.withDeadline(BLOCK_DEADLINE)
                        : found.withReplicas(ReplicaCount.ALL);
        hasTtl = table.policy().quorum().filter(its -> !its.ttl().isZero()).isPresent();
        boolean hasTransactions = table.policy().has(Trait.TRANSACTIONS);
        var tag = new RequestTag(Requests.UNNUMBERED.id(), 0, expiry);
        blocks =
                new BlockWriter(
                        client,
                        table,
                        block ->
                                table.command(
                                        hasTransactions
                                                ? new Command.EvaluatedWrite(tag, block)
                                                : Requests.operation(List.of(), block)),
                        limit::check);
        if (hasTransactions && allowsLongBlocks) blocks.useLongBlocks();
    }

    @Override
    public void delete(Bytes key) {
        run(() -> blocks.add(new Mutation.Delete(key)));
    }

    @Override
    public void put(Bytes key, Bytes value) {
        run(() -> blocks.add(new Mutation.Put(key, value)));
    }

    @Override
    public void put(Bytes key, Bytes value, Expiry expiry) {
        Expiry kept = expiry instanceof Expiry.None ? new Expiry.At(HybridTime.MAX) : expiry;
        run(() ->
                blocks.add(new Mutation.Put(key, value, Bytes.EMPTY, hasTtl ? kept : Expiry.NONE)));
    }

    @Override
    public void putAll(List<KvPage.Entry> rows) {
        run(() -> rows.forEach(row -> blocks.add(new Mutation.Put(row.key(), row.value()))));
    }

    @Override
    public void flush() {
        run(blocks::flush);
    }

    /// The outcome of a block may be unknown, but that of the user's transaction is not: it fails.
    private void run(Runnable step) {
        keyspaces.run(() -> {
            try {
                step.run();
            } catch (CapstanException failure) {
                if (!failure.isUnknown()) throw failure;
                throw new KvException(
                        KvException.Kind.UNAVAILABLE,
                        "a shard has not acknowledged rows of the load in time; run the"
                                + " transaction again");
            }
        });
    }
}
