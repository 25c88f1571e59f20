package io.capstan.client.net;

import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Puts and deletes in any tables and shards that take effect together, or not at all. A batch
/// reads nothing, so it cannot conflict. Its deadline starts at its commit.
public final class WriteBatch {
    private record TableWrite(Table table, Mutation write) {}

    private final Transactions transactions;
    private final List<TableWrite> writes = new ArrayList<>();

    WriteBatch(Transactions transactions) {
        this.transactions = transactions;
    }

    public WriteBatch put(Table table, Bytes key, Bytes value) {
        writes.add(new TableWrite(table, new Mutation.Put(key, value)));
        return this;
    }

    /// Puts a value that expires `ttl` after the commit.
    public WriteBatch put(Table table, Bytes key, Bytes value, Duration ttl) {
        return put(table.withTtl(ttl), key, value);
    }

    public WriteBatch delete(Table table, Bytes key) {
        writes.add(new TableWrite(table, new Mutation.Delete(key)));
        return this;
    }

    /// Returns the commit timestamp.
    public HybridTime commit() {
        return CapstanClient.await(commitAsync());
    }

    public CompletionStage<HybridTime> commitAsync() {
        List<TableWrite> all = List.copyOf(writes);
        return Transactions.retrying(
                transactions.begin(TransactionOptions.DEFAULT),
                transaction -> {
                    for (TableWrite each : all) transaction.write(each.table(), each.write());
                    return transaction.commitAsync();
                });
    }
}
