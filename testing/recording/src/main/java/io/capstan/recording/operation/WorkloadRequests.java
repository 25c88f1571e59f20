package io.capstan.recording.operation;

import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.request.FeedPage;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// Converts a client's operation to a request, and applies the outcome of the request to the
/// operation.
public final class WorkloadRequests {
    private WorkloadRequests() {}

    /// The request, without a context.
    public static Operation toRequest(ClientOperation operation) {
        return toRequest(operation, Bytes.EMPTY);
    }

    /// The request. `context`: what a write had seen, for tables that keep siblings.
    public static Operation toRequest(ClientOperation operation, Bytes context) {
        Bytes key = Bytes.utf8(operation.key());
        return switch (operation.kind()) {
            case GET -> Requests.get(key);
            case PUT -> Requests.put(key, Bytes.utf8(operation.value().orElseThrow()), context);
            case DELETE -> Requests.delete(key, context);
            case CAS ->
                    Requests.compareAndSet(
                            key,
                            operation.expected().map(Bytes::utf8),
                            Bytes.utf8(operation.value().orElseThrow()));
        };
    }

    /// Applies the outcome to the operation. Returns the reason if it did not succeed, otherwise an
    /// empty string.
    public static String applyOutcome(ClientOperation operation, NodeOutcome outcome, long nanos) {
        if (outcome instanceof Refusal refused) operation.refusedWith(refused.code());
        return switch (outcome) {
            case Outcome.Done done -> done(operation, done.result(), done.stamp(), nanos);
            case Refusal(var code, String message, var _) ->
                    withoutResult(
                            operation,
                            ClientOperation.Result.REFUSED,
                            nanos,
                            code + ": " + message);
            case Outcome.Redirected redirected ->
                    withoutResult(
                            operation,
                            ClientOperation.Result.REFUSED,
                            nanos,
                            redirected.toString());
            case Outcome.Unknown(String reason) ->
                    withoutResult(operation, ClientOperation.Result.UNKNOWN, nanos, reason);
        };
    }

    private static String done(
            ClientOperation operation, Result result, HybridTime stamp, long nanos) {
        switch (result) {
            case Result.Written _, Result.WrittenByRetry _ ->
                    operation.complete(ClientOperation.Result.OK, Optional.empty(), stamp, nanos);
            case TransactionResult other ->
                    throw Invariant.violation("%s answers a plain request", other);
            case Result.ConditionFailed(var _, List<Row> actual) ->
                    operation.complete(
                            ClientOperation.Result.MISMATCH, value(actual), HybridTime.ZERO, nanos);
            case Result.Rows(List<Row> rows, var _, var _) -> {
                operation.complete(ClientOperation.Result.OK, value(rows), version(rows), nanos);
                operation.readValues(rows.stream().map(row -> row.value().utf8()).toList());
            }
            case Result.NewestTimestamp _,
                    Result.RowsDigest _,
                    FeedPage _,
                    Result.ProgramOutput _,
                    Result.OutputLost _,
                    Result.AdminCompleted _ -> {
                return withoutResult(
                        operation,
                        ClientOperation.Result.REFUSED,
                        nanos,
                        "the response has the wrong type");
            }
        }
        return "";
    }

    private static String withoutResult(
            ClientOperation operation, ClientOperation.Result result, long nanos, String why) {
        operation.complete(result, nanos);
        return why;
    }

    private static Optional<String> value(List<Row> rows) {
        return rows.isEmpty() ? Optional.empty() : Optional.of(rows.getFirst().value().utf8());
    }

    private static HybridTime version(List<Row> rows) {
        return rows.isEmpty() ? HybridTime.ZERO : rows.getFirst().version();
    }
}
