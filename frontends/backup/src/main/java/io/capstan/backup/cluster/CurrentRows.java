package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.ReplicaCount;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads a table so that no acknowledged write is missing. Its pages are no single point in time.
///
/// A table without linearizable reads is read from all replicas, because a request may have written
/// to only one. Once that fails, it is read from enough replicas to meet every write quorum.
public final class CurrentRows {
    private final ReadOptions level;
    private final Table enoughReplicas;
    private @Nullable Table allReplicas;

    public CurrentRows(Table table) {
        TablePolicy policy = table.policy();
        QuorumPolicy quorum = policy.quorum().orElse(null);
        if (quorum == null
                || quorum.conditional()
                || policy.consistency().equals(Consistency.LINEARIZABLE)) {
            level = ReadOptions.at(Consistency.LINEARIZABLE);
            enoughReplicas = table;
            return;
        }
        int holders = quorum.sloppy() ? 1 : quorum.writeQuorum().resolve(policy.replicas());
        level = ReadOptions.at(policy.floor().orElse(Consistency.EVENTUAL));
        enoughReplicas = table.withReplicas(ReplicaCount.exactly(policy.replicas() - holders + 1));
        allReplicas = table.withReplicas(ReplicaCount.ALL);
    }

    public RowCursor read() {
        return new TableCursor(
                enoughReplicas.name(),
                enoughReplicas.policy(),
                after ->
                        ask(table ->
                                table.page(
                                        Bytes.EMPTY,
                                        Bytes.EMPTY,
                                        TableCursor.PAGE_ROWS,
                                        after,
                                        level)));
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
