package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import java.util.ArrayList;
import java.util.List;

/// What a client tells with every [CrdtUpdate]: the number of its last update that may have reached
/// two coordinators. Its later ones have reached only one, so rows need not remember them
/// ([RecentUpdates]).
///
/// The number travels as the context of the put. That context also tells an update from a value,
/// and makes every table without `conflict=crdt` refuse it.
public final class UpdateRetries {
    /// Any earlier request may have been retried, and so may this one.
    static final long UNKNOWN = Long.MAX_VALUE;

    /// No context of a read begins with it.
    private static final Bytes MARKER = Bytes.wrap(new byte[] {(byte) 0xC1});

    private UpdateRetries() {}

    static Bytes context(long lastRetried) {
        return MARKER.concat(Bytes.ofLong(lastRetried));
    }

    static boolean isUpdate(Mutation write) {
        return write instanceof Mutation.Put
                && write.context().length() == MARKER.length() + Long.BYTES
                && write.context().startsWith(MARKER);
    }

    static long lastRetried(Mutation write) {
        long told = isUpdate(write) ? write.context().longAt(MARKER.length()) : UNKNOWN;
        return told < 0 ? UNKNOWN : told;
    }

    public static boolean hasUpdate(Operation operation) {
        if (operation instanceof Command.ConditionalWrite write)
            for (Mutation each : write.mutations()) if (isUpdate(each)) return true;
        return false;
    }

    /// The operation as it is sent. All earlier commands on its rows must be over.
    public static Operation withLastRetried(Operation operation, long number) {
        if (!(operation instanceof Command.ConditionalWrite write) || !hasUpdate(write))
            return operation;
        List<Mutation> told = new ArrayList<>();
        for (Mutation each : write.mutations())
            told.add(
                    each instanceof Mutation.Put put && isUpdate(put)
                            ? new Mutation.Put(
                                    put.key(), put.value(), context(number), put.expiry())
                            : each);
        return new Command.ConditionalWrite(write.tag(), write.conditions(), told);
    }
}
