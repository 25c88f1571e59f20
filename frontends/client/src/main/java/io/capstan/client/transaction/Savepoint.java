package io.capstan.client.transaction;

import io.capstan.core.request.ErrorCode;

/// A point in a transaction to which its writes can be rolled back, any number of times.
public final class Savepoint {
    private final int mark;
    private final Object lastWrite;
    private final long number;

    Savepoint(TransactionBuffer buffer) {
        mark = buffer.mark();
        lastWrite = buffer.writeBefore(mark);
        number = buffer.numbers.first + mark;
    }

    @SuppressWarnings("ReferenceEquality") // an equal write is not the same one
    void restore(TransactionBuffer buffer) {
        if (number < buffer.numbers.first) {
            buffer.undoTo(0);
            buffer.numbers.undoStagedFrom(number);
            buffer.showHidden();
            return;
        }
        if (buffer.writeBefore(mark) != lastWrite)
            throw new TransactionFailure(
                    ErrorCode.MALFORMED,
                    "the savepoint belongs to another transaction, or was undone by a rollback to an earlier one");
        buffer.undoTo(mark);
    }
}
