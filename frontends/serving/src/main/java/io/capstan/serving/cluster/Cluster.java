package io.capstan.serving.cluster;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.Requests;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/// Requests to the cluster. Each callback runs exactly once, on the loop, and never before the call
/// has returned. An outcome is done, refused or unknown; safe retries have happened before.
///
/// Requests in flight at the same time have no order, even on one row. A gateway that owes its
/// client an order waits for the first outcome.
public interface Cluster {
    /// The refusal of a request that does not fit into the node's memory budget at present.
    Outcome.Refused NO_MEMORY =
            new Outcome.Refused(
                    ErrorCode.OVERLOADED,
                    "the node has no memory for this request now; retry later, ask for less at once, or raise the setting memory_budget");

    /// The deadline of the calls that take none.
    Duration DEADLINE = Duration.ofSeconds(10);

    /// Any request, also one for a shard program or with a number of replicas.
    void submit(ClientRequest request, Consumer<Outcome> then);

    /// Runs `program` and commits. After a conflict it runs it again, until the deadline of the
    /// options. `failed` gets a refusal, or the unknown outcome of the commit. A program that must
    /// not write returns before it has buffered anything.
    <T> void transact(
            TransactionOptions options,
            Function<TransactionCore, Promise<T>> program,
            Consumer<T> committed,
            Consumer<Outcome> failed);

    /// Creates a table with the options of `capstan table create`, unless one has this name.
    /// Without `replicas` it gets as many as the cluster can hold, up to three. `ready` runs once
    /// this node's [ClusterView] has the table. A gateway's tables need `partitioning=prefix`; if
    /// another kind has the name, that is refused.
    void ensureTable(
            String name,
            Map<String, String> options,
            Consumer<TableEntry> ready,
            Consumer<Outcome> failed);

    /// The options of a table for a gateway's own rows. No key of it may look like a
    /// [io.capstan.kernel.program.Deadline]'s.
    static SortedMap<String, String> ownTableOptions(int shards) {
        SortedMap<String, String> options = new TreeMap<>();
        options.put("partitioning", "prefix");
        options.put("shards", Integer.toString(shards));
        return options;
    }

    /// Drops the table if its name still belongs to its id. One that is no gateway's counts as
    /// unknown.
    void dropTable(TableEntry table, Consumer<Outcome> then);

    default void administer(
            AdminOperation.ClusterAdminOperation operation, Consumer<Outcome> then) {
        submit(TableId.SYSTEM, Consistency.LINEARIZABLE, operation, then);
    }

    /// A command ignores the level. Build operations with [io.capstan.client.Requests].
    default void submit(
            TableId table, Consistency level, Operation operation, Consumer<Outcome> then) {
        submit(
                new ClientRequest(
                        table,
                        ShardId.NONE,
                        List.of(level),
                        operation,
                        TraceContext.NONE,
                        DEADLINE),
                then);
    }

    /// The result is `Result.Rows`.
    default void get(TableId table, Consistency level, Bytes key, Consumer<Outcome> then) {
        submit(table, level, Requests.get(key), then);
    }

    /// The result is `Result.Rows`.
    default void scan(TableId table, Consistency level, Query.Scan page, Consumer<Outcome> then) {
        submit(table, level, page, then);
    }

    /// All keys are in one shard. The result is `Result.Written` or `Result.ConditionFailed`.
    default void write(
            TableId table,
            List<Condition> conditions,
            List<Mutation> mutations,
            Consumer<Outcome> then) {
        submit(table, Consistency.LINEARIZABLE, Requests.operation(conditions, mutations), then);
    }
}
