package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.UpdateRetries;
import io.capstan.core.field.Fields;
import io.capstan.core.format.Feature;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import java.util.function.Predicate;

/// Translates requests from and to the form of the releases before 0.5, which has no fields. There
/// the number of [UpdateRetries] follows the mark in the context of each update. [ReleasedSteps]
/// translates those of commits.
public final class ReleasedRequests {
    private ReleasedRequests() {}

    /// The request as all nodes of a cluster at this version can read it.
    public static Request toSend(Request request, long version) {
        if (version >= Feature.STORED_FIELDS.since()) return request;
        Request released = ReleasedSteps.toSend(request, version);
        return version >= Feature.TAGGED_FIELDS.since() ? released : withoutFields(released);
    }

    private static Request withoutFields(Request request) {
        Request plain = request.fields().isEmpty() ? request : request.withFields(Fields.NONE);
        if (request.operation() instanceof ServiceCall call)
            return plain.withOperation(ReleasedServiceCalls.toPublic(call));
        return request.operation() instanceof Command.ConditionalWrite write
                        && UpdateRetries.hasUpdate(write)
                ? plain.withOperation(
                        withContext(
                                write,
                                UpdateRetries::isUpdate,
                                context(UpdateRetries.lastRetried(request))))
                : plain;
    }

    /// The node's own form of a request of any release.
    public static Request received(Request request) {
        if (request.operation() instanceof AdminOperation.SagaRequest call)
            return request.withOperation(ReleasedServiceCalls.toOwn(call))
                    .with(Request.WANTS_REFUSAL_AS_ROW, true);
        if (!(request.operation() instanceof Command.ConditionalWrite write))
            return ReleasedSteps.received(request);
        long lastRetried = -1;
        for (Mutation each : write.mutations())
            if (hasNumber(each)) lastRetried = Math.max(lastRetried, number(each));
        return lastRetried < 0
                ? request
                : request.withOperation(
                                withContext(write, ReleasedRequests::hasNumber, UpdateRetries.MARK))
                        .with(Request.LAST_RETRIED_UPDATE, lastRetried);
    }

    public static Bytes context(long lastRetried) {
        return UpdateRetries.MARK.concat(Bytes.ofLong(lastRetried));
    }

    private static boolean hasNumber(Mutation write) {
        return write instanceof Mutation.Put
                && write.context().length() == UpdateRetries.MARK.length() + Long.BYTES
                && write.context().startsWith(UpdateRetries.MARK);
    }

    private static long number(Mutation update) {
        long told = update.context().longAt(UpdateRetries.MARK.length());
        return told < 0 ? UpdateRetries.UNKNOWN : told;
    }

    private static Command withContext(
            Command.ConditionalWrite write, Predicate<Mutation> isUpdate, Bytes context) {
        return new Command.ConditionalWrite(
                write.tag(),
                write.conditions(),
                write.mutations().stream()
                        .map(each ->
                                each instanceof Mutation.Put put && isUpdate.test(put)
                                        ? new Mutation.Put(
                                                put.key(), put.value(), context, put.expiry())
                                        : each)
                        .toList());
    }
}
