package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.field.Fields;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.OutcomeCodec;
import java.util.List;
import java.util.Optional;

/// A [ServiceCall] as releases before 0.5 know it. Each is a saga's request; that of a standing job
/// begins with a byte that no saga's has. A final refusal is a row with an empty key.
public final class ReleasedServiceCalls {
    private static final Bytes JOB = Bytes.wrap(new byte[] {(byte) 0xff});

    private ReleasedServiceCalls() {}

    public static AdminOperation.SagaRequest toPublic(ServiceCall call) {
        return new AdminOperation.SagaRequest(
                switch (call.service()) {
                    case SAGAS -> call.body();
                    case STANDING_JOBS -> JOB.concat(call.body());
                });
    }

    public static boolean isOfJob(AdminOperation.SagaRequest request) {
        return request.body().startsWith(JOB);
    }

    /// Other operations stay as they are.
    public static NodeOperation toOwn(Operation operation) {
        if (!(operation instanceof AdminOperation.SagaRequest request)) return operation;
        Bytes body = request.body();
        return isOfJob(request)
                ? new ServiceCall(
                        ServiceCall.Service.STANDING_JOBS, body.slice(JOB.length(), body.length()))
                : new ServiceCall(ServiceCall.Service.SAGAS, body);
    }

    /// The outcome in the form that the request's sender expects.
    public static NodeOutcome toSend(Request request, NodeOutcome outcome) {
        if (!(outcome instanceof Refusal refusal)
                || !refusal.isFinal()
                || !request.fields().has(Request.WANTS_REFUSAL_AS_ROW)) return outcome;
        Row row =
                new Row(
                        Bytes.EMPTY,
                        OutcomeCodec.INSTANCE.encode(refusal.withFields(Fields.NONE)),
                        HybridTime.ZERO);
        return new Outcome.Done(
                new Result.Rows(List.of(row), Bytes.EMPTY),
                ShardId.SYSTEM,
                ReadPosition.atIndex(0, HybridTime.ZERO),
                HybridTime.ZERO);
    }

    /// The refusal that the rows of an answer stand for, if any.
    public static Optional<NodeOutcome> refusalIn(Result.Rows answer) {
        return answer.rows().stream()
                .filter(row -> row.key().isEmpty())
                .findFirst()
                .map(row ->
                        NodeOutcome.mapRefusal(
                                OutcomeCodec.INSTANCE.decode(row.value()),
                                RefusalWords::withFields));
    }
}
