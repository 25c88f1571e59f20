package io.capstan.cli.table;

import io.capstan.client.net.CapstanClient;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// What the drop of a table can cost other tables: a shard that is down cannot pass on the commits
/// that it has decided.
record DropRisk(CapstanClient client, String name) {
    private static final long PATIENCE_MILLIS = 2_500;

    Optional<String> warning() {
        List<TableEntry> transactional =
                client.tables().stream()
                        .filter(table ->
                                !table.id().equals(TableId.SYSTEM)
                                        && table.policy().has(Trait.TRANSACTIONS))
                        .toList();
        if (transactional.size() < 2) return Optional.empty();
        return transactional.stream()
                .filter(table -> table.name().equals(name) && hasSilentShard(table.id()))
                .findAny()
                .map(_ ->
                        "a shard of "
                                + name
                                + " does not answer. If it has decided a commit that has not reached another table yet, the drop can discard the part in that table");
    }

    private boolean hasSilentShard(TableId table) {
        List<CompletableFuture<Boolean>> answers =
                client.shards().stream()
                        .filter(shard -> shard.table().equals(table))
                        .map(this::answers)
                        .toList();
        return !answers.stream().allMatch(CompletableFuture::join);
    }

    private CompletableFuture<Boolean> answers(ShardDescriptor shard) {
        return client.send(
                        shard.table(),
                        shard.shard(),
                        Consistency.LINEARIZABLE,
                        new TransactionQuery.ListActivity())
                .thenApply(result ->
                        result.outcome() instanceof Outcome.Done
                                || (result.outcome() instanceof Refusal refused
                                        && refused.code() == ErrorCode.PERMISSION_DENIED))
                .toCompletableFuture()
                .completeOnTimeout(false, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
