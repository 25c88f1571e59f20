package io.capstan.saga.store;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.saga.wire.SagaRows;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.ErrorCode;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the table of sagas, and creates it for the first one.
public final class SagaTable {
    private static final Duration TRANSACTION_TIME = Duration.ofSeconds(10);

    private final CapstanClient client;
    private volatile @Nullable Table known;
    private volatile boolean isListed;

    public SagaTable(CapstanClient client) {
        this.client = client;
    }

    /// These are the tables in the node's own copy of the catalog now.
    public void tablesChanged(Collection<TableEntry> tables) {
        isListed = tables.stream().anyMatch(table -> table.name().equals(SagaRows.TABLE));
    }

    /// What this node knows without a request; it may lag.
    public boolean seemsToExist() {
        return known != null || isListed;
    }

    public boolean exists() {
        return known != null
                || client.systemTable().get(CatalogKeys.table(SagaRows.TABLE)).isPresent();
    }

    /// It grows to three replicas as nodes join.
    public void createUnlessExists() {
        if (exists()) return;
        int replicas =
                Math.clamp(
                        client.catalog(ReadOptions.DEFAULT).nodesTakingReplicas(),
                        1,
                        TablePolicy.DEFAULT.replicas());
        Map<String, String> options = new TreeMap<>();
        options.put("partitioning", "range");
        options.put("replicas", Integer.toString(replicas));
        var accepted =
                (PolicyCheck.Accepted) DirectoryOptions.parse(options, ProtocolRegistry.BUILT_IN);
        var table = new AdminOperation.CreateTable(SagaRows.TABLE, accepted.policy());
        try {
            if (replicas == TablePolicy.DEFAULT.replicas()) client.createTable(table);
            else new ClusterJobs(client).createGrowing(table);
        } catch (CapstanException failure) {
            if (!exists()) throw failure;
        }
    }

    /// Runs requests to the table. If it was dropped, the next call looks its name up again.
    public <T> T call(Function<Table, T> requests) {
        Table table = known;
        if (table == null) known = table = client.table(SagaRows.TABLE);
        try {
            return requests.apply(table);
        } catch (CapstanException failure) {
            if (failure.is(ErrorCode.UNKNOWN_TABLE)) known = null;
            throw failure;
        }
    }

    <T> T transact(BiFunction<Transaction, Table, T> program) {
        TransactionOptions options = TransactionOptions.DEFAULT.withDeadline(TRANSACTION_TIME);
        return call(table -> client.transact(options, open -> program.apply(open, table)));
    }

    /// Empty until a call has looked the table up.
    Optional<Table> known() {
        return Optional.ofNullable(known);
    }
}
