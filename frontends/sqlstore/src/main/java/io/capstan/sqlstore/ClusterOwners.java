package io.capstan.sqlstore;

import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.Debit;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.store.ReadLevel;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// The replicas of one table of [ClusterCells], each by itself.
record ClusterOwners(ClusterCells cells, Keyspaces keyspaces, Table table) implements KvOwners {
    /// A commit has time to try another owner after one that is silent.
    private static final Duration DEBIT_DEADLINE = Duration.ofMillis(1_500);

    @Override
    public Members recent() {
        return known().members();
    }

    private KnownOwners.Known known() {
        return keyspaces.call(() -> keyspaces.owners.recent(table));
    }

    @Override
    public Members newest() {
        return keyspaces.call(() -> keyspaces.owners.newest(table)).members();
    }

    @Override
    public Answer read(Bytes key) {
        KnownOwners.Known known = known();
        Outcome.Done done =
                cells.ask(table, List.of(new Query.Get(List.of(key))), ReadLevel.of(null))
                        .getFirst();
        List<String> holders =
                done.evidence().answered().stream()
                        .map(node -> known.nodeNames().getOrDefault(node, ""))
                        .toList();
        Owner nearest =
                Collections.max(
                        known.members().of(key),
                        Comparator.<Owner, Boolean>comparing(
                                        owner -> holders.contains(owner.node()))
                                .thenComparing(
                                        owner -> owner.node().equals(keyspaces.owners.ownNode)));
        Bytes row = LevelReads.value(done);
        return new Answer(row == null ? Cells.NONE : Cells.decode(row), nearest);
    }

    @Override
    public boolean debit(Bytes key, Owner owner, Cell amount, BigInteger limit) {
        var put =
                new CellRequests.ShardRows(
                        table.withDeadline(DEBIT_DEADLINE),
                        List.of(new Mutation.Put(key, Cells.of(amount).encode())));
        boolean[] isDebited = {false};
        cells.withoutEffect(() ->
                isDebited[0] =
                        StepWaiter.join(
                                                put.send(
                                                        same -> same,
                                                        new Debit(owner.replica(), limit)
                                                                .context()))
                                        .result()
                                instanceof Result.Written);
        return isDebited[0];
    }
}
