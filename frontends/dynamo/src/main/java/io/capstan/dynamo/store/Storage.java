package io.capstan.dynamo.store;

import io.capstan.client.ClientRequest;
import io.capstan.client.Promise;
import io.capstan.client.RequestFailure;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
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
import io.capstan.dynamo.program.SlotCall;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Sends requests to the cluster, and turns outcomes that are not done into errors of the API. Only
/// an unknown write becomes status 500.
public record Storage(Cluster cluster, GatewayLoop loop, RequestMemory memory) {
    static final List<Consistency> LATEST = List.of(Consistency.LINEARIZABLE);

    Storage(Cluster cluster, GatewayLoop loop) {
        this(cluster, loop, RequestMemory.uncounted());
    }

    Promise<Result> submit(TableId table, List<Consistency> levels, Operation operation) {
        var request =
                new ClientRequest(
                        table,
                        ShardId.NONE,
                        levels,
                        operation,
                        TraceContext.NONE,
                        Cluster.DEADLINE);
        Promise<Result> result = cluster.submit(request).map(Outcome.Done::result);
        return operation instanceof Query ? reading(result) : writing(result);
    }

    static <T> Promise<T> writing(Promise<T> request) {
        return request.recover(RequestFailure.class, why -> Promise.failed(error(why.outcome())));
    }

    private static <T> Promise<T> reading(Promise<T> request) {
        return request.recover(
                RequestFailure.class,
                why -> {
                    throw why.outcome() instanceof Outcome.Unknown unknown
                            ? unavailable(unknown.reason())
                            : error(why.outcome());
                });
    }

    Promise<Optional<Row>> get(TableId table, List<Consistency> levels, Bytes key) {
        return submit(table, levels, Requests.get(key))
                .map(result -> ((Result.Rows) result).rows().stream().findFirst());
    }

    /// Writes if the key still has this row, and tells whether it had.
    Promise<Boolean> replace(TableId table, Optional<Row> expected, Mutation write) {
        Condition unchanged =
                expected.isPresent()
                        ? new Condition.ValueIs(write.key(), expected.get().value())
                        : new Condition.Absent(write.key());
        return submit(table, LATEST, Requests.operation(List.of(unchanged), List.of(write)))
                .map(result -> !(result instanceof Result.ConditionFailed));
    }

    Promise<Bytes> output(TableId table, List<Consistency> levels, Operation program) {
        return submit(table, levels, program)
                .map(result -> {
                    if (result instanceof Result.ProgramOutput(Bytes output)) return output;
                    throw error(new Outcome.Unknown("its answer was lost"));
                });
    }

    <T> Promise<Optional<T>> tryCall(Table table, List<Consistency> levels, SlotCall<T> call) {
        Operation program =
                call.writes()
                        ? new Command.Program(Requests.UNNUMBERED, call.call())
                        : new Query.Program(call.call(), 0);
        return output(table.entry().id(), levels, program).map(call::result);
    }

    public <T> Promise<T> call(Table table, SlotCall<T> call) {
        return tryCall(table, LATEST, call).map(result -> result.orElseThrow(Storage::notFound));
    }

    /// A replica that lags may not have the table's rules yet, so only the latest state can say
    /// that it is gone.
    <T> Promise<T> read(Table table, boolean isConsistent, SlotCall<T> call) {
        return tryCall(table, table.levels(isConsistent), call)
                .then(result -> result.map(Promise::of).orElseGet(() -> call(table, call)));
    }

    /// Waits for work that others finish if it fails or takes longer.
    <T> Promise<T> bestEffort(Promise<T> work, Duration limit, T otherwise) {
        Promise<T> result = new Promise<>();
        Runnable cancel = loop.schedule(limit, () -> result.complete(otherwise));
        Consumer<T> end =
                value -> {
                    cancel.run();
                    result.complete(value);
                };
        work.whenDone(
                end,
                failure -> {
                    reportIfDefect(failure);
                    end.accept(otherwise);
                });
        return result;
    }

    void reportIfDefect(RuntimeException failure) {
        if (!(failure instanceof ApiException)) loop.reportDefect(failure);
    }

    public static ApiException notFound() {
        return new ApiException(ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found");
    }

    public static ApiException unavailable(String reason) {
        return new ApiException(
                ErrorType.SERVICE_UNAVAILABLE, "The request had no effect: " + reason);
    }

    public static ApiException error(NodeOutcome outcome) {
        return switch (outcome) {
            case Outcome.Unknown(String reason) ->
                    new ApiException(
                            ErrorType.INTERNAL,
                            "The request may or may not take effect: " + reason);
            case Refusal refused ->
                    refusal(refused.code(), refused.code() + ": " + refused.message());
            case Outcome.Redirected _ -> unavailable("the shard has no leader");
            case Outcome.Done _ -> throw new IllegalArgumentException("no failure: " + outcome);
        };
    }

    private static ApiException refusal(ErrorCode code, String message) {
        return switch (code.category()) {
            case NO_MAJORITY, REPLICA_UNAVAILABLE, UNAVAILABLE, TIMED_OUT, INTERRUPTED ->
                    unavailable(message);
            case OVERLOADED -> new ApiException(ErrorType.THROTTLING, message);
            case NO_SPACE -> new ApiException(ErrorType.LIMIT_EXCEEDED, message);
            case CONFLICT ->
                    new ApiException(
                            ErrorType.TRANSACTION_CONFLICT, "Transaction is ongoing for the item");
            case MISSING_TABLE -> notFound();
            case DENIED -> new ApiException(ErrorType.ACCESS_DENIED, message);
            case TOO_LARGE, INVALID -> ApiException.validation(message);
        };
    }
}
