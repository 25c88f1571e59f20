package io.capstan.checker.counter;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.OperationSpan;
import io.capstan.checker.history.RecordedOperation;
import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.SequentialModel;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The additions that may have taken effect and the successful reads of a counter, by invocation.
/// No sum of additions overflows.
///
/// @param amounts by operation: what it added or read
record CounterModel(Long initial, List<RecordedOperation> operations, List<Long> amounts)
        implements SequentialModel<Long> {

    static CounterModel of(List<RecordedOperation> history, long initial)
            throws MalformedHistoryException {
        List<RecordedOperation> operations = new ArrayList<>();
        List<Long> amounts = new ArrayList<>();
        BigInteger magnitude = BigInteger.valueOf(initial).abs();
        for (RecordedOperation operation : history) {
            boolean reads = reads(operation);
            if (reads && !operation.span().isOk()) continue;
            long amount = reads ? found(operation, initial) : added(operation);
            if (operation.span().isFailed()) continue;
            if (!reads) magnitude = magnitude.add(BigInteger.valueOf(amount).abs());
            if (magnitude.bitLength() >= Long.SIZE)
                throw operation.wrongArgument("an amount that keeps the sum of all within 64 bits");
            operations.add(operation);
            amounts.add(amount);
        }
        return new CounterModel(initial, operations, amounts);
    }

    private static boolean reads(RecordedOperation operation) {
        return operation.function().equals("read") || operation.function().equals("get");
    }

    private static long found(RecordedOperation read, long initial)
            throws MalformedHistoryException {
        if (read.result().isNil()) return initial;
        if (read.result() instanceof Value.IntegerValue(long number)) return number;
        throw read.wrongResult("a whole number of 64 bits");
    }

    private static long added(RecordedOperation addition) throws MalformedHistoryException {
        long sign =
                switch (addition.function()) {
                    case "add", "inc", "incr", "increment" -> 1;
                    case "dec", "decr", "decrement" -> -1;
                    default ->
                            throw addition.unknownFunction("counter", ":add, :inc, :dec and :read");
                };
        if (addition.argument() instanceof Value.IntegerValue(long number)) return sign * number;
        if (addition.argument().isNil() && !addition.function().equals("add")) return sign;
        throw addition.wrongArgument("a whole number of 64 bits");
    }

    OperationSpan span(int operation) {
        return operations.get(operation).span();
    }

    @Override
    public @Nullable Long apply(Long state, int operation) {
        if (!isRead(operation)) return state + amounts.get(operation);
        return state.equals(amounts.get(operation)) ? state : null;
    }

    @Override
    public boolean isRead(int operation) {
        return reads(operations.get(operation));
    }

    @Override
    public Value effect(int operation) {
        return Value.of(amounts.get(operation));
    }

    @Override
    public String describe(int operation) {
        return (isRead(operation) ? "read " : "add ") + amounts.get(operation);
    }

    @Override
    public String describeState(Long state, List<Integer> order) {
        return "the counter is " + state;
    }
}
