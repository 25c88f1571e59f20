package io.capstan.checker.linearizability;

import io.capstan.checker.history.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the operations of a history, numbered from 0, do to an object when they run one at a time.
///
/// @param <S> the immutable state of the object; equal states allow the same results from then on
public interface SequentialModel<S> {
    S initial();

    /// The state after an operation; null if its result is impossible in this state.
    @Nullable S apply(S state, int operation);

    /// Whether the operation never changes the state.
    boolean isRead(int operation);

    /// Equal for operations that do the same in every state. Not asked of reads.
    Value effect(int operation);

    /// The operation in words: `write 3`.
    String describe(int operation);

    /// The state that an order of writes led to, in words: `the value is 3`.
    String describeState(S state, List<Integer> order);

    /// Whether the operation is possible in every state.
    default boolean isBlindWrite(int operation) {
        return false;
    }

    /// Whether the operation is a blind write that leads to the same state from every state.
    default boolean overwrites(int operation) {
        return false;
    }

    /// False if only blind writes are possible from this state on, until one overwrites it.
    default boolean isObservable(S state) {
        return true;
    }

    /// The heap that a state needs beyond a small object.
    default long heapBytes(S state) {
        return 0;
    }
}
