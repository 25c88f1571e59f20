package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.QuorumSizes;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.KeyRange;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads a table so that no acknowledged write is missing. Its pages are no single point in time.
///
/// A table without linearizable reads is read from all replicas, because a request may have written
/// to only one. Once that fails, it is read from enough replicas to meet every write quorum. If its
/// requests cannot choose replicas, the reader waits, and then accepts rows that are as stale.
public final class CurrentRows {
    /// What replicas can prove, with the errors of clocks.
    private static final Duration STALENESS = Duration.ofSeconds(2);

    private final CapstanClient client;
    private final ReadOptions level;
    private final Table enoughReplicas;
    private final boolean isStale;
    private @Nullable Table allReplicas;

    public CurrentRows(CapstanClient client, Table table) {
        this.client = client;
        TablePolicy policy = table.policy();
        isStale = isStale(policy);
        if (isStale || policy.has(Trait.LINEARIZABLE)) {
            level = ReadOptions.at(isStale ? staleLevel(policy) : Consistency.LINEARIZABLE);
            enoughReplicas = table;
            return;
        }
        int holders = new QuorumSizes(policy).guaranteedHolders();
        level = ReadOptions.at(policy.floor().orElse(Consistency.EVENTUAL));
        enoughReplicas = table.withReplicas(ReplicaCount.exactly(policy.replicas() - holders + 1));
        allReplicas = table.withReplicas(ReplicaCount.ALL);
    }

    private static boolean isStale(TablePolicy policy) {
        return !policy.has(Trait.LINEARIZABLE) && !policy.has(Trait.REQUEST_QUORUMS);
    }

    /// A session's level says nothing about the writes of other sessions.
    static boolean mayLackWrites(TablePolicy policy) {
        return isStale(policy) && !(staleLevel(policy) instanceof Consistency.Bounded);
    }

    private static Consistency staleLevel(TablePolicy policy) {
        Consistency bounded = new Consistency.Bounded(STALENESS);
        return policy.floor().filter(least -> !bounded.isAtLeast(least)).orElse(bounded);
    }

    public RowCursor read() {
        return read(KeyRange.ALL);
    }

    /// The rows after one routing key, up to and including another. An empty one is no bound.
    public RowCursor readBetween(Bytes after, Bytes last) {
        return read(new KeyRange(following(after), following(last)));
    }

    private static Bytes following(Bytes bound) {
        return bound.isEmpty() ? bound : bound.concat(Bytes.wrap(new byte[1]));
    }

    RowCursor read(KeyRange range) {
        if (isStale) client.runtime().sleep(STALENESS);
        return new TableCursor(
                        enoughReplicas.name(),
                        enoughReplicas.policy(),
                        range,
                        after ->
                                ask(table ->
                                        table.page(
                                                Bytes.EMPTY,
                                                Bytes.EMPTY,
                                                TableCursor.PAGE_ROWS,
                                                after,
                                                level)))
                .withExclusivePages();
    }

    /// The context with which a write replaces all siblings of the key.
    Bytes context(Bytes key) {
        return ask(table -> table.siblings(key, level)).context();
    }

    private <T> T ask(Function<Table, T> read) {
        try {
            if (allReplicas != null) return read.apply(allReplicas);
        } catch (CapstanException _) {
            allReplicas = null;
        }
        return BlockingRequests.read(() -> read.apply(enoughReplicas));
    }
}
