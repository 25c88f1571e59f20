package io.capstan.serving.cluster;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Requests;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.WireReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Requests to the cluster. Each promise ends on the loop, and never before the call has returned.
/// After a refusal or an unknown outcome it fails with a [RequestFailure]; safe retries have
/// happened before.
///
/// Requests in flight at the same time have no order, even on one row. A gateway that owes its
/// client an order waits for the first outcome.
public interface Cluster {
    /// The refusal of a request that does not fit into the node's memory budget at present.
    Refusal NO_MEMORY =
            new Refusal(
                    ErrorCode.OVERLOADED,
                    "the node has no memory for this request now; retry later, ask for less at once, or raise the setting memory_budget");

    /// The deadline of the calls that take none.
    Duration DEADLINE = Duration.ofSeconds(10);

    /// [#NO_MEMORY] never leaves its node, so it is known by its identity.
    @SuppressWarnings("ReferenceEquality")
    static boolean lacksMemory(NodeOutcome outcome) {
        return outcome == NO_MEMORY;
    }

    /// Any request, also one for a shard program or with a number of replicas.
    Promise<Outcome.Done> submit(ClientRequest request);

    /// Runs `program` and commits. After a conflict it runs it again, until the deadline of the
    /// options. A program that must not write returns before it has buffered anything.
    <T> Promise<T> transact(
            TransactionOptions options, Function<TransactionCore, Promise<T>> program);

    /// Creates a table with the options of `capstan table create`, unless one has this name.
    /// Without `replicas` it gets as many as the cluster can hold, up to three. It ends once this
    /// node's [ClusterView] has the table. A gateway's tables need `partitioning=prefix`; if
    /// another kind has the name, that is refused.
    Promise<TableEntry> ensureTable(String name, Map<String, String> options);

    /// The latest entry of a table, which this node's view may not have yet.
    default Promise<Optional<TableEntry>> findTable(String name) {
        return get(TableId.SYSTEM, Consistency.LINEARIZABLE, CatalogKeys.table(name))
                .map(found ->
                        found.map(
                                row -> TableEntryCodec.INSTANCE.read(new WireReader(row.value()))));
    }

    /// Drops the table if its name still belongs to its id. One that is no gateway's counts as
    /// unknown.
    Promise<Outcome.Done> dropTable(TableEntry table);

    default Promise<Outcome.Done> administer(AdminOperation.ClusterAdminOperation operation) {
        return submit(TableId.SYSTEM, Consistency.LINEARIZABLE, operation);
    }

    /// A command ignores the level. Build operations with [io.capstan.client.Requests].
    default Promise<Outcome.Done> submit(TableId table, Consistency level, Operation operation) {
        return submit(
                new ClientRequest(
                        table,
                        ShardId.NONE,
                        List.of(level),
                        operation,
                        TraceContext.NONE,
                        DEADLINE));
    }

    default Promise<Optional<Row>> get(TableId table, Consistency level, Bytes key) {
        return submit(table, level, Requests.get(key))
                .map(done -> ((Result.Rows) done.result()).rows().stream().findFirst());
    }

    default Promise<Result.Rows> scan(TableId table, Consistency level, Query.Scan page) {
        return submit(table, level, page).map(done -> (Result.Rows) done.result());
    }

    /// Tells whether the conditions held. All keys are in one shard.
    default Promise<Boolean> write(
            TableId table, List<Condition> conditions, List<Mutation> mutations) {
        return submit(table, Consistency.LINEARIZABLE, Requests.operation(conditions, mutations))
                .map(done -> !(done.result() instanceof Result.ConditionFailed));
    }
}
