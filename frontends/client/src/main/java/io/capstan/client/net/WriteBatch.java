package io.capstan.client.net;

import io.capstan.client.transaction.SmallBatch;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/// Puts and deletes in any tables and shards that take effect together, or not at all. A batch
/// reads nothing, so it cannot conflict. Its deadline starts at its commit.
public final class WriteBatch {
    private record TableWrite(Table table, Mutation write) {}

    private final Transactions transactions;
    private final List<TableWrite> writes = new ArrayList<>();

    private CommitProtocol protocol = CommitProtocol.TWO_PHASE;
    private boolean isProtocolChosen;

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

    /// See [Transaction#useCommitProtocol].
    public WriteBatch useCommitProtocol(CommitProtocol chosen) {
        protocol = Objects.requireNonNull(chosen, "the commit protocol is null");
        isProtocolChosen = true;
        return this;
    }

    /// Returns the commit timestamp.
    public HybridTime commit() {
        if (!writes.isEmpty()) transactions.requireMayWait();
        return CapstanClient.await(commitAsync());
    }

    public CompletionStage<HybridTime> commitAsync() {
        List<TableWrite> all = List.copyOf(writes);
        if (all.isEmpty()) return commitAsTransaction(all, TransactionOptions.DEFAULT);
        TableEntry table = all.getFirst().table().entry();
        List<Mutation> rows = new ArrayList<>(all.size());
        for (TableWrite each : all) {
            if (!each.table().entry().equals(table))
                return commitAsTransaction(all, TransactionOptions.DEFAULT);
            rows.add(each.table().addExpiry(each.write()));
        }
        if (!SmallBatch.accepts(table, rows))
            return commitAsTransaction(all, TransactionOptions.DEFAULT);
        return transactions.ifUnderstood(
                protocol,
                () ->
                        transactions.commitSmallBatch(
                                table,
                                rows,
                                protocol,
                                isProtocolChosen
                                        ? CommitShortcuts.NONE
                                        : transactions.defaultShortcuts(),
                                options -> commitAsTransaction(all, options)));
    }

    private CompletionStage<HybridTime> commitAsTransaction(
            List<TableWrite> all, TransactionOptions options) {
        return transactions.retrying(
                transactions.begin(options),
                transaction -> {
                    for (TableWrite each : all) transaction.write(each.table(), each.write());
                    if (isProtocolChosen) transaction.useCommitProtocol(protocol);
                    return transaction.commitAsync();
                });
    }
}
