package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;

/// Puts that are a part of freeing space, such as the rows of a schema that drop a table. A full
/// disk takes them like deletions, so they must be small and few.
///
/// The declaration is the put's context, which tables with a log do not use otherwise. So it
/// reaches every shard of a transaction, and changes nothing when it is applied.
@Internal
public final class FreeingPuts {
    /// No context of a read, a CRDT or cells is equal to it.
    private static final Bytes CONTEXT = Bytes.wrap(new byte[] {(byte) 0xCF});

    private FreeingPuts() {}

    /// Outside a transaction this needs [io.capstan.core.format.Feature#FREEING_PUTS].
    public static Mutation.Put declare(Mutation.Put put) {
        return new Mutation.Put(put.key(), put.value(), CONTEXT, put.expiry());
    }

    public static boolean isDeclared(Mutation write) {
        return write.context().equals(CONTEXT);
    }

    /// Whether the command only deletes, apart from such puts.
    public static boolean freeSpace(Command command) {
        return command.onlyDeletes()
                || (!command.writes().isEmpty()
                        && command.writes().stream()
                                .allMatch(write ->
                                        write instanceof Mutation.Delete || isDeclared(write)));
    }
}
