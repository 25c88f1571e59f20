package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Request;

/// What a client tells with every [CrdtUpdate]: the number of its last update that may have reached
/// two coordinators. Its later ones have reached only one, so rows need not remember them
/// ([RecentUpdates]).
///
/// The number is the field [Request#LAST_RETRIED_UPDATE].
public final class UpdateRetries {
    /// Any earlier request may have been retried, and so may this one.
    public static final long UNKNOWN = Long.MAX_VALUE;

    /// The context of a put whose value is an update. No read has it, so every table without
    /// `conflict=crdt` refuses the put.
    public static final Bytes MARK = Bytes.wrap(new byte[] {(byte) 0xC1});

    private UpdateRetries() {}

    public static boolean isUpdate(Mutation write) {
        return write instanceof Mutation.Put && write.context().equals(MARK);
    }

    public static long lastRetried(Request request) {
        return request.fields().get(Request.LAST_RETRIED_UPDATE).orElse(UNKNOWN);
    }

    public static boolean hasUpdate(NodeOperation operation) {
        if (operation instanceof Command.ConditionalWrite write)
            for (Mutation each : write.mutations()) if (isUpdate(each)) return true;
        return false;
    }

    /// The request as it is sent. All earlier commands on its rows must be over.
    public static Request withLastRetried(Request request, long number) {
        return hasUpdate(request.operation())
                ? request.with(Request.LAST_RETRIED_UPDATE, number)
                : request;
    }
}
